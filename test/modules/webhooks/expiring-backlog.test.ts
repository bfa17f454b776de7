import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { eventually } from '../../support/eventually.js';
import { labels, LabelledReceiver } from '../../support/labelled-receiver.js';
import { topicState } from '../../support/module-app.js';
import { StoredRows } from './stored-rows.js';
import { testBed, webhookState, WebhooksApp, type TestBed } from './webhooks-app.js';

describe('the events that wait for a receiver that is down', () => {
  let bed: TestBed;
  let rows: StoredRows;
  let receiver: LabelledReceiver;
  let app: WebhooksApp;

  beforeAll(async () => {
    bed = await testBed();
    [rows, receiver] = await Promise.all([StoredRows.open(bed), LabelledReceiver.listen()]);
    receiver.respond(() => ({ status: 503 }));
    app = await WebhooksApp.start(bed);
  });
  afterAll(async () => {
    await app.stop();
    await Promise.all([rows.close(), receiver.close()]);
    await bed.database.drop();
  });

  /** Kafka itself keeps the events, so a slow machine loses none. */
  async function outage(retentionSeconds: number) {
    const topic = await app.createKafkaTopic(1);
    const retry = { maxAttempts: 5, backoffSeconds: [3_600], jitter: 0 };
    const state = webhookState(topic, receiver.receiver.url, { retry });
    const known = topicState(topic.name, topic.id, { uid: state.topicUid, retentionSeconds });
    app.apply(topicsState, known.uid, known);
    app.know(state.uid, state);
    await rows.followed(topic.name, 1);
    await app.publish(topic.name, labels('-', 200));
    await rows.behind(state.uid, 'breaker');
    const saved = () =>
      eventually(
        async () => (await rows.pending(state.uid)).filter(({ hasRecord }) => hasRecord),
        ({ length }) => length >= 200,
      );
    return { topic, state, saved };
  }

  it.concurrent('become dead letters before the retention removes them', async () => {
    const saved = await (await outage(4)).saved();
    expect(saved.at(-2)).toMatchObject({ state: 'dead', error: { code: 'WEBHOOKS.NOT_SENT' } });
  });

  it.concurrent('do so too if the outage has disabled the webhook, which then reads no more', async () => {
    const { topic, state, saved } = await outage(20);
    const since = new Date().toISOString();
    app.know(state.uid, { ...state, status: 'disabled', reason: 'failing', since });
    await eventually(() => Date.now() > Date.parse(since), Boolean);
    await app.publish(topic.name, ['later']);
    await saved();
    await eventually(() => rows.isHalted(state.uid), Boolean);
    expect(await rows.pending(state.uid)).toHaveLength(200);
  });
});

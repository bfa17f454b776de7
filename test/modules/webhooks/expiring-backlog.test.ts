import { jest } from '@jest/globals';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { UnsentLetterStore } from '#modules/webhooks/persistence/unsent-letter.store.js';
import { ExpireUnsentLetters } from '#modules/webhooks/use-cases/expire-unsent-letters.js';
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
  let keepsLetters: { mockRestore(): void };

  beforeAll(async () => {
    bed = await testBed();
    [rows, receiver] = await Promise.all([StoredRows.open(bed), LabelledReceiver.listen()]);
    receiver.respond(() => ({ status: 503 }));
    app = await WebhooksApp.start(bed);
    keepsLetters = jest.spyOn(app.get(UnsentLetterStore), 'topics').mockResolvedValue([]);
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

  it('are saved if the outage has disabled the webhook, which then reads no more', async () => {
    const { topic, state, saved } = await outage(12);
    const since = new Date().toISOString();
    app.know(state.uid, { ...state, status: 'disabled', reason: 'failing', since });
    await eventually(() => Date.now() > Date.parse(since), Boolean);
    await app.publish(topic.name, ['later']);
    await saved();
    await eventually(() => rows.isHalted(state.uid), Boolean);
    expect(await rows.pending(state.uid)).toHaveLength(200);
  });

  it('become dead letters before the retention removes them, and a gap after one more', async () => {
    const { state, saved } = await outage(4);
    const unsent = (await saved()).filter(({ error }) => error?.code === 'WEBHOOKS.NOT_SENT');
    expect(unsent.at(-1)).toMatchObject({ state: 'dead', attempts: 0 });

    keepsLetters.mockRestore();
    await eventually(
      async () => {
        await app.get(ExpireUnsentLetters).execute(new AbortController().signal);
        return rows.pending(state.uid);
      },
      ({ length }) => length === 200 - unsent.length,
    );
    const gaps = await rows.gaps(state.uid);
    expect(gaps.reduce((sum, { from, to }) => sum + to - from, 0)).toBe(unsent.length);
  });
});

import { jest } from '@jest/globals';

import { RangeResendStore, type ClaimedResend } from '#engine/persistence/range-resend.store.js';
import { ResendRange } from '#engine/use-cases/resend-range.js';
import { newOperationId } from '#kits/subscriptions/domain/operation.js';
import { OperationStore } from '#kits/subscriptions/persistence/operations.js';
import { eventually } from '../../support/eventually.js';
import { failing, labels, LabelledReceiver } from '../../support/labelled-receiver.js';
import { untilMatches } from '../../support/until-passes.js';
import { StoredRows } from './stored-rows.js';
import { testBed, webhookState, WebhooksApp, type TestBed } from './webhooks-app.js';

describe('the resend of a range to a webhook', () => {
  let bed: TestBed;
  let app: WebhooksApp;
  let rows: StoredRows;
  let receiver: LabelledReceiver;

  beforeEach(async () => {
    bed = await testBed();
    app = await WebhooksApp.start(bed);
    rows = await StoredRows.open(bed);
    receiver = await LabelledReceiver.listen();
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await app.stop();
    await rows.close();
    await receiver.close();
    await bed.database.drop();
  });

  /** An ordered webhook that has got these events. */
  async function delivered(events: readonly string[], more: object = {}) {
    const topic = await app.createKafkaTopic(1);
    const state = webhookState(topic, receiver.receiver.url, { ordering: 'key', ...more });
    app.know(state.uid, state);
    await rows.followed(topic.name, 1);
    await app.publish(topic.name, events);
    await receiver.takes(events.length);
    await eventually(
      () => rows.floors(topic.name),
      ([row]) => row?.floor === events.length,
    );
    const operationId = newOperationId('webhook');
    const resend = (from: number, to: number, topicId = topic.id) => {
      const ranges = [{ partition: 0, from, to, leaderEpoch: -1 }];
      const facts = { subscribedOnly: false, total: to - from, hasGaps: false };
      const plan = { topic: topic.name, topicId, ranges, ...facts };
      return app.get(ResendRange).start({ subscriptionUid: state.uid, operationId, plan });
    };
    const reaches = (counts: object) =>
      untilMatches(() => app.get(OperationStore).find(operationId), counts);
    return { state, resend, reaches };
  }

  it('goes on after a restart, and ignores a part that comes twice', async () => {
    const { state, resend, reaches } = await delivered(labels('a', 60));
    const store = app.get(RangeResendStore);
    const advance = jest.spyOn(store, 'advance');
    const claim = store.claim.bind(store);
    let first: ClaimedResend | undefined;
    jest.spyOn(store, 'claim').mockImplementation(async () => {
      const claimed = first ? 'waiting' : await claim();
      if (typeof claimed === 'object') first = claimed;
      return claimed;
    });
    await resend(5, 55);
    await reaches({ status: 'running', total: 50, delivered: 16 });
    await store.advance(...advance.mock.calls[0]!);
    await app.stop();
    app = await WebhooksApp.start(bed);
    app.know(state.uid, state);
    await reaches({ status: 'done', total: 50, delivered: 50, failed: 0 });
    expect(receiver.arrived.slice(60)).toEqual(labels('a', 50, 6));
  });

  it('goes on after events that fail, and counts their dead letters', async () => {
    const events = [...labels('a', 20), ...labels('b', 20)];
    const retry = { maxAttempts: 1, backoffSeconds: [1] };
    const { resend, reaches } = await delivered(events, { retry });
    receiver.respond(failing('a3', 'b7'));
    await resend(0, 40);
    await reaches({ status: 'done', total: 40, delivered: 38, failed: 2 });
    expect(receiver.arrived.slice(40).toSorted()).toEqual(events.toSorted());
  });

  it('counts the events that are gone as failed', async () => {
    const { resend, reaches } = await delivered(labels('a', 3));
    const former = await app.createKafkaTopic(1);
    await resend(0, 3, former.id);
    await reaches({ status: 'done', total: 3, delivered: 0, failed: 3 });
    expect(receiver.arrived).toEqual(labels('a', 3));
  });
});

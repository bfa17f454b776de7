import { jest } from '@jest/globals';

import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import type { SeekRequest } from '#kafka/contracts/delivery-requests.js';
import { newOperationId } from '#kits/subscriptions/domain/operation.js';
import { SeekSubscription } from '#kits/subscriptions/use-cases/seek-subscription.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { eventually } from '../../support/eventually.js';
import { failing, labels, latch, LabelledReceiver } from '../../support/labelled-receiver.js';
import { StoredRows } from './stored-rows.js';
import { testBed, webhookState, WebhooksApp, type TestBed } from './webhooks-app.js';

describe('a webhook that is moved to another offset', () => {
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
    await app.stop();
    await rows.close();
    await receiver.close();
    await bed.database.drop();
  });

  const subscribe = async (
    ...[webhook, more]: [Parameters<typeof webhookState>[2]?, Parameters<typeof webhookState>[3]?]
  ): Promise<SubscriptionState> => {
    const topic = await app.createKafkaTopic(1);
    const state = webhookState(topic, receiver.receiver.url, webhook, more);
    app.know(state.uid, state);
    await rows.followed(topic.name, 1);
    return state;
  };
  const seek = async (
    state: SubscriptionState,
    offset: number,
    more: Partial<SeekRequest> = {},
  ) => {
    const { partitions } = await app.get(SeekSubscription).execute({
      subscriptionUid: state.uid,
      operationId: newOperationId('webhook'),
      topicId: state.kafkaTopicId,
      offsets: { 0: offset },
      filterRevision: 1,
      dryRun: false,
      ...more,
    });
    return partitions;
  };
  const floorIs = (topic: string, wanted: number) =>
    eventually(
      () => rows.floors(topic),
      ([row]) => row?.floor === wanted,
    );

  it('gets the events from there on again, with the same ids, and the other webhooks do not', async () => {
    const state = await subscribe({ ordering: 'key' });
    const witness = await LabelledReceiver.listen();
    const topic = { name: state.topic, id: state.kafkaTopicId };
    const other = webhookState(topic, witness.receiver.url);
    app.know(other.uid, other);
    await rows.followed(state.topic, 1, 2);
    await app.publish(state.topic, labels('a', 5));
    await receiver.takes(5);
    await floorIs(state.topic, 5);
    expect(await seek(state, 2, { dryRun: true })).toEqual([{ partition: 0, from: 5, to: 2 }]);
    expect(await seek(state, 2)).toEqual([{ partition: 0, from: 5, to: 2 }]);
    await receiver.takes(8);
    await rows.followed(state.topic, 1, 2);
    await app.publish(state.topic, ['a6']);
    expect(await receiver.takes(9)).toEqual([...labels('a', 5), ...labels('a', 4, 3)]);
    const ids = receiver.attemptsOf('a3').map(({ headers }) => headers['webhook-id']);
    expect(new Set(ids).size).toBe(1);
    expect(await witness.takes(6)).toEqual(labels('a', 6));
    await witness.close();
  });

  it('gets no event before a later offset, and its retries and queued events end', async () => {
    const state = await subscribe({ ordering: 'key' });
    receiver.respond(failing('a1'));
    await app.publish(state.topic, ['a1', 'a2', 'a3', 'b1']);
    await receiver.takes(1);
    await eventually(
      () => rows.pending(state.uid),
      ({ length }) => length === 3,
    );
    await seek(state, 4);
    await eventually(
      () => rows.pending(state.uid),
      ({ length }) => length === 0,
    );
    receiver.respond(failing());
    await app.publish(state.topic, ['a4']);
    expect(await receiver.takes(2)).toEqual(['b1', 'a4']);
  });

  it('gets the events of its dead letters again, whose outcomes replace them, under any owner', async () => {
    const state = await subscribe({ retry: { maxAttempts: 1, backoffSeconds: [], jitter: 0 } });
    receiver.respond(failing('a1', 'a2'));
    await app.publish(state.topic, labels('a', 3));
    await receiver.takes(1);
    await floorIs(state.topic, 3);
    const dead = [{ state: 'dead' }, { state: 'dead' }];
    expect(await rows.pending(state.uid)).toMatchObject(dead);
    receiver.respond(failing('a2'));
    await seek(state, 0);
    await receiver.takes(3);
    await receiver.tried('a2', 2);
    await rows.followed(state.topic, 1);
    await eventually(
      () => rows.pending(state.uid),
      ({ length }) => length === 1,
    );
    expect(await rows.pending(state.uid)).toMatchObject([{ state: 'dead', offset: 1 }]);
    // Otherwise this owner may move before it has stopped, and `a2` fails once more.
    jest.spyOn(app.get(PostgresCheckpointStore), 'seeks').mockResolvedValue([]);
    await seek(state, 0);
    await app.stop();
    app = await WebhooksApp.start(bed);
    receiver.respond(failing());
    app.know(state.uid, state);
    expect((await receiver.takes(6)).slice(3).toSorted()).toEqual(labels('a', 3));
    await rows.followed(state.topic, 1);
    await eventually(
      () => rows.pending(state.uid),
      ({ length }) => length === 0,
    );
  });

  it('first waits for running attempts, so that no key gets two at once', async () => {
    const state = await subscribe({ ordering: 'key' });
    const gate = latch();
    receiver.respond(async (label) => {
      if (label === 'a3') await gate.opened;
      return { status: 200 };
    });
    await app.publish(state.topic, labels('a', 4));
    await receiver.tried('a3', 1);
    await seek(state, 0);
    // The lane has stopped, so this event waits for the seek too.
    await rows.behind(state.uid, 'seek');
    await app.publish(state.topic, ['b1']);
    await floorIs(state.topic, 5);
    gate.open();
    const taken = await receiver.takes(8);
    expect(taken.filter((label) => label !== 'b1')).toEqual([...labels('a', 3), ...labels('a', 4)]);
    expect(receiver.mostAtOnceOfAKey).toBe(1);
  });

  it('moves once, even if the answer of the database is lost', async () => {
    const state = await subscribe({ ordering: 'key' });
    await app.publish(state.topic, labels('a', 3));
    await receiver.takes(3);
    await floorIs(state.topic, 3);
    const store = app.get(PostgresCheckpointStore);
    const move = store.seek.bind(store);
    const lost = jest.spyOn(store, 'seek').mockImplementation(async (...args) => {
      if ((await move(...args)) !== undefined) throw new Error('The connection is lost.');
      return undefined;
    });
    await seek(state, 1);
    await receiver.takes(5);
    await rows.followed(state.topic, 1);
    await app.publish(state.topic, ['a4']);
    expect((await receiver.takes(6)).slice(3)).toEqual(labels('a', 3, 2));
    expect(lost).toHaveBeenCalledTimes(1);
  });

  it('stays paused, and starts there when it is resumed', async () => {
    const state = await subscribe();
    await app.publish(state.topic, labels('a', 2));
    await receiver.takes(2);
    await floorIs(state.topic, 2);
    app.know(state.uid, { ...state, status: 'paused', since: new Date().toISOString() });
    // A busy machine must not use up the time that the request waits for the move.
    Object.assign(app.get(SeekSubscription)['adapter'], { clock: { monotonicMs: () => 0 } });
    await seek(state, 1);
    const partition = { topic: state.topic, partition: 0 };
    expect(await app.get(PostgresCheckpointStore).seeks([partition])).toEqual([]);
    await app.publish(state.topic, ['a3']);
    await floorIs(state.topic, 3);
    expect(receiver.taken).toHaveLength(2);
    app.know(state.uid, { ...state, since: new Date().toISOString() });
    expect((await receiver.takes(4)).slice(2).toSorted()).toEqual(['a2', 'a3']);
  });

  it('does not go back for a filter that its process learns of after the seek', async () => {
    const filter = (number: number, key: string, from: number) => ({
      number,
      from: { 0: from },
      filter: { exact: { partitionkey: key } },
    });
    const state = await subscribe({}, { filters: [filter(1, 'a', 0)] });
    await app.publish(state.topic, ['a1', 'b1', 'b2']);
    await receiver.takes(1);
    await floorIs(state.topic, 3);
    await seek(state, 3, { filterRevision: 2 });
    await rows.behind(state.uid, 'seek');
    app.know(state.uid, { ...state, filters: [filter(1, 'a', 0), filter(2, 'b', 1)] });
    await app.publish(state.topic, ['b3']);
    expect(await receiver.takes(2)).toEqual(['a1', 'b3']);
    await rows.followed(state.topic, 1);
    expect(receiver.taken).toHaveLength(2);
  });
});

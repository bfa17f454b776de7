import { setImmediate as turn } from 'node:timers/promises';

import { TOPIC_ID } from '#engine/runtime/testing/engine-simulation.js';
import { UID } from '#engine/runtime/testing/memory-store.js';
import { LogTopicGone, LogUnavailable } from '#kafka/client/log.errors.js';
import type { Settlement } from '#model/deliveries/lease-shapes.js';
import { eventually } from '../../../../../test/support/eventually.js';
import { eventsOf, runsOf, type LeasedEvent } from './testing/leased-event.js';
import { QueueSimulation } from './testing/queue-simulation.js';

const LEASE_MS = 3_000;
const HOUR_MS = 3_600_000;
const ACK = { verb: 'ack' } as const;
const NAME = { topicId: TOPIC_ID, partition: 0, filterRevision: 1 };
const DOWN = new LogUnavailable('Kafka is down.');

let queue: QueueSimulation;
beforeEach(() => {
  const schedule = { backoffsMs: [0], jitter: 0 };
  const limits = { maxAttempts: 9, concurrency: 100, maxPerSecond: null };
  queue = new QueueSimulation({ ordered: false, schedule, leaseMs: LEASE_MS, ...limits });
});
afterEach(() => queue.kill());

/** Starts a queue that has read a message for each letter, which is its type. */
async function start(types = 'a', delayMs = 0) {
  for (const type of types) queue.publish({ key: undefined, type, delayMs, bytes: 10 });
  await queue.takeOver();
  await queue.owner.subscriber.counts();
  await pass(0);
}
async function pass(ms: number) {
  queue.now += ms;
  queue.owner.subscriber.pump();
  await queue.owner.save();
}
async function crash() {
  await queue.kill();
  await queue.takeOver();
}
const receive = async () =>
  eventsOf(
    await queue.owner.subscriber.receive({
      maxEvents: 9,
      maxBytes: 9_000,
      waitMs: 0,
      leaseMs: null,
    }),
  );
async function nextOffsets(count: number) {
  const leased: LeasedEvent[] = [];
  await eventually(
    async () => leased.push(...(await receive())),
    (length) => length >= count,
  );
  return leased.map(({ offset }) => offset);
}
const settle = async (leased: LeasedEvent[], settlement: Settlement) =>
  (await queue.owner.subscriber.settle(runsOf(leased), settlement)).join();
const cancel = ({ subscriber } = queue.owner) =>
  subscriber.cancellations.apply({ ...NAME, offset: 0 });

/** The messages that a new owner hands out once all leases and delays are over. */
async function remaining() {
  queue.store.outcome = 'stored';
  queue.readError = undefined;
  await crash();
  await pass(2 * HOUR_MS);
  return (await receive()).map(({ offset }) => offset);
}

describe.each([
  ['ready', 0],
  ['delayed', HOUR_MS],
])('the cancellation of a %s message', (_, delayMs) => {
  beforeEach(() => start('a', delayMs));

  it('is not confirmed while the store fails', async () => {
    queue.store.outcome = 'failed';
    expect(await cancel()).toBe('not-saved');
    expect(await remaining()).toEqual([0]);
  });

  it('is not confirmed by a former owner', async () => {
    const former = queue.owner;
    await queue.takeOver();
    const result = await cancel(former);
    await queue.kill(former);
    expect(result).toBe('elsewhere');
    expect(await remaining()).toEqual([0]);
  });
});

describe("a key's next message waits until the end of an earlier one is stored", () => {
  const publish = (key: string, delayMs = 0) =>
    queue.publish({ key, type: 'a', delayMs, bytes: 10 });
  const cancelAt = (offset: number) =>
    queue.owner.subscriber.cancellations.apply({ ...NAME, offset });
  const offsets = async () => (await receive()).map(({ offset }) => offset);
  /** Makes the next checkpoints wait. @returns a function that lets them succeed */
  function holdStore(): () => void {
    const { promise, resolve } = Promise.withResolvers<'stored'>();
    queue.store.outcome = promise;
    return () => resolve('stored');
  }
  beforeEach(() => void Object.assign(queue.policy, { ordered: true }));

  it.each([
    ['a cancellation', ([leased]: LeasedEvent[]) => cancelAt(leased!.offset), 'cancelled'],
    ['a late ack', (leased: LeasedEvent[]) => settle(leased, ACK), 'done'],
  ])('after %s of a retry that has left memory', async (_, end, result) => {
    // The lane keeps the first of the two retries in memory.
    for (const key of ['kept', 'k']) publish(key);
    await start('');
    const leased = await receive();
    await settle(leased, { verb: 'nack', delayMs: HOUR_MS });
    expect(queue.store.model.delayed).toMatchObject([{ offset: 1 }]);
    const { promise: found, resolve } = Promise.withResolvers<() => void>();
    const { find } = queue.store;
    queue.store.find = (...parameters) => {
      resolve(holdStore());
      return find(...parameters);
    };
    const ending = end(leased.slice(1));
    const store = await found;
    await turn();

    for (const key of ['k', 'other']) publish(key);
    const whileUnsaved = await nextOffsets(1);
    store();
    expect([whileUnsaved, await ending, await offsets()]).toEqual([[3], result, [2]]);
  });

  it('after a cancellation behind a message whose ack is being stored', async () => {
    for (const key of ['k', 'k', 'k']) publish(key);
    await start('');
    const storeAck = holdStore();
    const acking = settle(await receive(), ACK);
    await turn();
    const cancelling = cancelAt(1);
    await turn();
    const storeCancellation = holdStore();
    storeAck();
    expect(await acking).toBe('done');

    const whileUnsaved = await offsets();
    storeCancellation();
    expect([whileUnsaved, await cancelling, await offsets()]).toEqual([[], 'cancelled', [2]]);
  });
});

describe('a resend', () => {
  async function resend(offset = 0) {
    const name = { subscriptionUid: UID, topicId: TOPIC_ID, offset, operationId: 'resend' };
    const blank = { orderKey: null, attempts: 0, backoff: null, summary: null, error: null };
    const row = { ...name, ...blank, due: null, record: queue.records[offset]! };
    expect(queue.store.model.resend(row)).toBe(true);
    while (await queue.store.hasRequests()) {
      queue.owner.engine.wake();
      await turn();
    }
    queue.store.outcome = 'stored';
    await pass(0);
  }

  it('lets the backlog go between its parts', async () => {
    const add = () => queue.publish({ key: undefined, type: 'a', delayMs: 0, bytes: 10 });
    const take = async () => {
      const demand = { maxEvents: 1, maxBytes: 1e6, waitMs: 0, leaseMs: null };
      const events = eventsOf(await queue.owner.subscriber.receive(demand));
      await settle(events, ACK);
      await pass(0);
      return events[0]!.offset;
    };
    for (let count = 0; count < 8; count += 1) add();
    await start('');
    for (let count = 0; count < 8; count += 1) await take();
    for (let offset = 0; offset < 8; offset += 1) await resend(offset);
    queue.owner.subscriber['awake'].get(0)!.lane['reading'].goBehind('full', 8);
    for (let count = 0; count < 30; count += 1) add();
    await pass(0);
    let backlog = 0;
    for (let count = 0; count < 200 && backlog < 30; count += 1) {
      const offset = await take();
      if (offset < 8) await resend(offset);
      else backlog += 1;
    }
    expect(backlog).toBe(30);
  });

  it('repeats a message that was cancelled before the queue read it', async () => {
    queue.readError = DOWN;
    queue.publish({ key: undefined, type: 'a', delayMs: 0, bytes: 10 });
    await queue.takeOver();
    queue.store.outcome = 'failed';
    expect(await cancel()).toBe('not-saved');
    await resend();
    queue.readError = undefined;
    expect(await settle(await receive(), ACK)).toBe('done');
    expect(queue.store.model.ended.get('resend')).toBe(1);
    expect(await remaining()).toEqual([]);
  });

  it('delivers a message once whose delayed row is not saved yet', async () => {
    await start('');
    queue.store.outcome = 'failed';
    queue.publish({ key: undefined, type: 'a', delayMs: HOUR_MS, bytes: 10 });
    expect(await receive()).toEqual([]);
    await resend();
    expect(queue.store.model.delayed).toEqual([]);
    await pass(HOUR_MS);
    expect(await settle(await receive(), ACK)).toBe('done');
    expect(queue.store.model.ended.get('resend')).toBe(1);
    expect(await remaining()).toEqual([]);
  });

  it('leaves a running lease to its worker, also after a crash', async () => {
    await start();
    const leased = await receive();
    await resend();
    await crash();
    expect(await receive()).toEqual([]);
    expect(await settle(leased, ACK)).toBe('done');
    expect(queue.store.model.ended.get('resend')).toBe(1);
  });
});

describe('a new owner that cannot read the event of a lease', () => {
  let leased: LeasedEvent[];
  beforeEach(async () => {
    await start();
    leased = await receive();
    await pass(1_000);
    await crash();
  });

  it.each([
    ['not-saved', DOWN],
    ['outdated', new LogTopicGone('The topic is gone.')],
  ])('answers a late ack with %s, and keeps the message', async (result, error) => {
    await pass(LEASE_MS);
    queue.readError = error;
    expect(await settle(leased, ACK)).toBe(result);
    expect(await remaining()).toEqual([0]);
  });

  it('makes no dead letter without the event, warns, and keeps the message', async () => {
    queue.readError = DOWN;
    expect(await settle(leased, { verb: 'reject', reason: 'No.' })).toBe('not-saved');
    expect(queue.warnings).toContainEqual(expect.stringContaining('cannot be loaded yet'));
    queue.readError = undefined;
    await pass(LEASE_MS);
    expect(await receive()).toMatchObject([{ offset: 0 }]);
  });
});

describe('the search for the events that an outdated filter has missed', () => {
  const narrow = { number: 1, from: {}, filter: { exact: { type: 'a' } } };
  const wide = { number: 2, from: { 0: 0 }, filter: null };
  beforeEach(async () => {
    queue.state = { ...queue.state, filters: [narrow] };
    await start('bbab');
    await settle(await receive(), ACK);
    queue.state = { ...queue.state, filters: [narrow, wide] };
  });

  it('records a gap for those that have expired, and finds the rest', async () => {
    queue.startOffset = 2;
    queue.announce();
    expect(await nextOffsets(1)).toEqual([3]);
    await pass(0);
    expect(queue.store.model.gaps).toMatchObject([{ reason: 'expired', from: 0, to: 2 }]);
  });

  it('warns while Kafka is down, and then finds them', async () => {
    queue.readError = DOWN;
    queue.announce();
    await eventually(
      () => queue.warnings.join(),
      (text) => text.includes('for the new filter'),
    );
    queue.readError = undefined;
    expect(await nextOffsets(3)).toEqual([0, 1, 3]);
  });
});

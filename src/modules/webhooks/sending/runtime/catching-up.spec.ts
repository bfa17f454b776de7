import { setImmediate as turn } from 'node:timers/promises';

import { jest } from '@jest/globals';

import type { PartitionCheckpoint } from '#engine/core/checkpoint.js';
import { OwnedLane } from '#engine/runtime/owned-lane.js';
import { RecordLoader } from '#engine/runtime/record-loader.js';
import { Subscriber } from '#engine/runtime/subscriber.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { BatchSimulation, range } from './testing/batch-simulation.js';

/** The records in a slice of the simulated log. */
const SLICE = 3;

let hook: BatchSimulation;

const publish = (tenant: string): void =>
  hook.publish({ key: undefined, type: 't', delayMs: 0, bytes: 1, tenant });

async function until(isDone: () => boolean): Promise<void> {
  const { engine } = hook.owner;
  while (!isDone() && !engine['stopped']) await turn();
}

beforeEach(async () => {
  hook = new BatchSimulation(1_000, { catchUpWaiting: 256 });
  hook.batch = undefined;
  hook.state = { ...hook.state, tenant: 'own' };
  await hook.takeOver();
});
afterEach(async () => {
  jest.restoreAllMocks();
  await hook.kill();
});

describe('many webhooks that are behind', () => {
  const CUSTOMERS = 100;
  const EVENTS = 600;
  let checkpoints: PartitionCheckpoint[];

  function put(customer: number, start: number, more: Partial<SubscriptionState> = {}): void {
    const uid = `t${customer}`;
    const state = { ...hook.state, uid, tenant: uid, start: { 0: start }, ...more };
    hook.owner.engine['onChange'](uid, state as SubscriptionState);
  }

  /** Each starts at its own first event. */
  function putAll(more?: Partial<SubscriptionState>): void {
    for (const each of range(0, CUSTOMERS).toReversed()) put(each, each, more);
  }

  beforeEach(async () => {
    checkpoints = [];
    // The store's model has room for only one lane.
    hook.store.write = async (written) => {
      checkpoints.push(...written);
      return [];
    };
    for (const offset of range(0, EVENTS)) publish(`t${offset % CUSTOMERS}`);
    await hook.pass(0);
    hook.reads = 0;
  });

  it('share their slices after a pause, and each sees only its own events', async () => {
    putAll({ status: 'paused' });
    await hook.pass(0);
    const offer = jest.spyOn(OwnedLane.prototype, 'offer');
    putAll();
    await hook.pass(0);
    expect(hook.accepted).toEqual(range(0, EVENTS));
    expect(hook.reads).toBeLessThanOrEqual((2 * EVENTS) / SLICE);
    expect(offer.mock.calls.length).toBe(EVENTS);
    expect(checkpoints.flatMap(({ lanes }) => lanes).length).toBeLessThan(3 * EVENTS);
  });

  it('hold back neither a live event nor a lane that is only a little behind', async () => {
    put(0, 0);
    put(99, EVENTS - 1);
    publish('own');
    await until(() => hook.accepted.includes(EVENTS - 1) && hook.accepted.includes(EVENTS));
    expect(hook.reads).toBeLessThan(10);
  });

  it('each get their own part of a gap', async () => {
    hook.startOffset = 2;
    putAll();
    await hook.pass(0);
    const gaps = checkpoints.flatMap((each) => each.gaps).sort((a, b) => a.gap.from - b.gap.from);
    expect(gaps).toMatchObject([
      { subscriptionUid: 't0', gap: { from: 0, to: 2 } },
      { subscriptionUid: 't1', gap: { from: 1, to: 2 } },
    ]);
    expect(hook.accepted).toEqual(range(2, EVENTS));
  });

  it('log one line for a failed read', async () => {
    hook.readError = new Error('No leader.');
    putAll();
    await until(() => hook.warnings.length > 0);
    hook.readError = undefined;
    await until(() => hook.accepted.length === EVENTS);
    expect(hook.warnings).toHaveLength(1);
  });

  it('do not wait for the schema that one of them lacks', async () => {
    hook.registry.isUsed = true;
    hook.registry.state = 'down';
    await hook.add(1, { tenant: 't0', schema: 1 });
    await hook.add(5, { tenant: 't1' });
    for (const customer of [0, 1]) put(customer, EVENTS);
    await until(() => hook.accepted.length === 5);
    hook.registry.state = 'up';
    await until(() => hook.accepted.length === 6);
    expect([hook.accepted, hook.inWrongForm]).toEqual([range(EVENTS, EVENTS + 6), []]);
  });

  it.each([
    ['no request in the epoch of the live reader', 0, 0],
    ['one request in another epoch', 1, 1],
  ])('check their starts for a truncation with %s', async (_, epoch, requests) => {
    const epochEnd = jest.spyOn(hook.owner.engine['options'].eventLog.admin, 'epochEnd');
    putAll({ startEpochs: { 0: epoch } });
    await until(() => hook.accepted.length === EVENTS);
    expect(epochEnd).toHaveBeenCalledTimes(requests);
  });
});

describe.each([
  ['waits for a retry', 1],
  ['has an open breaker', 30],
])('a webhook that %s', (_, events) => {
  beforeEach(async () => {
    // Only the test moves the time, so the subscriber's real timer must not fire.
    jest.spyOn(Subscriber.prototype as unknown as { wake(): void }, 'wake').mockReturnValue();
    hook.policy = { ...hook.policy, schedule: { backoffsMs: [600_000], jitter: 0 } };
    hook.reply = () => 503;
    await hook.change();
    await hook.add(events, { tenant: 'own' });
    await hook.pass(2_000);
    hook.reads = 0;
  });

  it("costs nothing for other tenants' events, and does not read them for a probe", async () => {
    const review = jest.spyOn(OwnedLane.prototype, 'review');
    await hook.add(10 * SLICE, { tenant: 'other' });
    expect(review.mock.calls.length).toBe(0);
    await hook.pass(4_000, 2);
    expect(hook.reads).toBe(10);
  });

  it.each(['change', 'crash'] as const)('gets its events from among theirs: %s', async (step) => {
    for (const tenant of ['other', 'own', 'other']) await hook.add(4, { tenant });
    await hook.pass(60_000, 2);
    await hook[step]();
    hook.reply = () => 200;
    await hook.pass(700_000, 2);
    expect(hook.accepted).toEqual([...range(0, events), ...range(events + 4, events + 8)]);
    expect(hook.store.model.lane?.fromOffset).toBeNull();
  });

  it('loads no old records one by one when it recovers', async () => {
    const fromLog = jest.spyOn(RecordLoader.prototype, 'fromLog');
    hook.reply = () => 200;
    await hook.pass(700_000);
    expect(hook.accepted).toEqual(range(0, events));
    // The probe may need one.
    expect(fromLog.mock.calls.length).toBeLessThanOrEqual(1);
  });

  it('gets the gap that the live reader finds', async () => {
    for (let left = 2; left > 0; left -= 1) publish('own');
    hook.startOffset = events + 2;
    const write = jest.spyOn(hook.store, 'write');
    await hook.pass(0, 2);
    const gaps = write.mock.calls.flatMap(([[checkpoint]]) => checkpoint!.gaps);
    expect(gaps).toMatchObject([{ gap: { from: events, to: events + 2 } }]);
  });
});

describe('a webhook that waits long for a handshake', () => {
  let mayConnect: boolean;

  beforeEach(async () => {
    mayConnect = false;
    hook.origin = { id: 'o', isSecure: true, connections: () => 0, handshakeMs: () => 30 };
    jest
      .spyOn(hook.handshakes, 'ask')
      .mockImplementation((_, __, now) => (mayConnect ? now : Infinity));
    await hook.change();
    await hook.add(2, { tenant: 'own' });
    await hook.pass(2_000, 2);
  });

  it('costs neither reads nor time in checkpoints', async () => {
    const review = jest.spyOn(OwnedLane.prototype, 'review');
    hook.reads = 0;
    await hook.pass(2_000, 5);
    expect([hook.reads, review.mock.calls.length]).toEqual([0, 0]);
  });

  it.each(['change', 'crash'] as const)('gets all its events at its turn: %s', async (step) => {
    for (const tenant of ['other', 'own', 'other']) await hook.add(4, { tenant });
    await hook.pass(2_000, 2);
    await hook[step]();
    mayConnect = true;
    await hook.pass(0);
    expect(hook.accepted).toEqual([0, 1, 6, 7, 8, 9]);
    expect(hook.store.model.lane?.fromOffset).toBeNull();
  });
});

import { jest } from '@jest/globals';

import { Quota } from '#lib/quota/quota.js';
import { HandshakePace, HANDSHAKES_AT_ONCE } from '../core/handshake-pace.js';
import { FIRST_PER_FURTHER, FURTHER_GAP_MS, Handshakes, TURN_MS } from './handshakes.js';
import { SimulatedOrigin, SubscriberSimulation } from './testing/subscriber-simulation.js';

/** The pace that each process begins with. */
const GAP_MS = 10;
const HANDSHAKE_MS = 30;
const timeout = {
  outcome: 'failed',
  error: { code: 'WEBHOOKS.TIMEOUT_HEADERS', message: '' },
  slowDown: false,
} as const;

type Options = ConstructorParameters<typeof SubscriberSimulation>[1];

describe('webhooks over TLS', () => {
  let all: SubscriberSimulation[];
  let nowMs: number;
  let utilization: number;
  let handshakes: Handshakes;

  beforeEach(() => {
    jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'queueMicrotask'] });
    [all, nowMs, utilization] = [[], 0, 0.85];
    handshakes = new Handshakes({ monotonicMs: () => nowMs }, new HandshakePace(() => utilization));
  });
  afterEach(() => {
    for (const each of all) each.end();
    jest.useRealTimers();
  });

  function pass(ms: number): void {
    for (let left = ms; left > 0; left -= 1) {
      nowMs += 1;
      for (const each of all) each.nowMs = nowMs;
      jest.advanceTimersByTime(1);
    }
  }

  /** A webhook with waiting events. By default it has a tenant and a host of its own. */
  function webhook(events: number, options: Options = {}): SubscriberSimulation {
    const own = { tenant: `tenant-${all.length}`, origin: new SimulatedOrigin(HANDSHAKE_MS) };
    const simulation = new SubscriberSimulation(
      { from: 16, to: 16 },
      { id: `hook-${all.length}`, handshakes, ...own, ...options },
    );
    all.push(simulation);
    simulation.nowMs = nowMs;
    simulation.fill(events);
    return simulation;
  }

  const burst = (customers: number, options?: Options) =>
    Array.from({ length: customers }, () => webhook(1, options));
  const started = (some: readonly SubscriberSimulation[]) =>
    some.filter(({ starts }) => starts.length > 0).length;

  it('connect at a pace even if no host answers, and wait without an attempt', () => {
    const attempts = new Quota(Infinity);
    burst(20, { attempts });
    expect([attempts.used, handshakes.waiting]).toEqual([HANDSHAKES_AT_ONCE, 16]);
    pass(5 * GAP_MS);
    expect(attempts.used).toBe(HANDSHAKES_AT_ONCE + 5);
  });

  it('report a long wait for their turn, which may still become a stall', () => {
    const last = burst(20).at(-1)!;
    last.nowMs += 10_000;
    expect(last.subscriber.limitWatch.heldReports(last.nowMs)).toMatchObject([
      { heldBy: expect.stringContaining('TLS connection'), limitedAt: null },
    ]);
  });

  it('start at once beside that line if they have a connection, or need no TLS', async () => {
    const warm = webhook(1);
    await warm.answer(1, 0);
    burst(50);
    warm.fill(1);
    const plain = webhook(3, { origin: new SimulatedOrigin() });
    expect([warm.open.length, plain.open.length]).toEqual([1, 3]);
  });

  it('take turns by tenant, and the operator gets every second turn', () => {
    burst(50, { tenant: 'large' });
    const small = burst(10);
    const own = burst(10, { tenant: null });
    pass(10 * GAP_MS);
    expect([started(own), started(small)]).toEqual([5, 4]);
  });

  it('send waiting events over the first connection if that is quicker than a second', async () => {
    const quick = webhook(5);
    for (let event = 0; event < 5; event += 1) {
      pass(5);
      await quick.answer(1, 0);
    }
    expect([quick.starts.length, quick.most]).toEqual([5, 1]);
  });

  it('open further connections once events have waited as long as a handshake takes', () => {
    const slow = webhook(10);
    pass(HANDSHAKE_MS - 1);
    expect(slow.open).toHaveLength(1);
    pass(10 * GAP_MS);
    expect(slow.open).toHaveLength(10);
  });

  it('do not count the wait for the first connection as a wait for a second', () => {
    burst(HANDSHAKES_AT_ONCE + 9);
    const late = webhook(5);
    pass(10 * GAP_MS + HANDSHAKE_MS - 1);
    expect(late.open).toHaveLength(1);
  });

  it.each([
    ['others have none', () => burst(100), (FIRST_PER_FURTHER + 1) * GAP_MS],
    ['the process is full', () => (utilization = 1), FURTHER_GAP_MS],
  ])('get few further connections while %s', (_, crowd, everyMs) => {
    const slow = webhook(16);
    crowd();
    pass(100);
    const before = slow.open.length;
    pass(4 * everyMs);
    expect(slow.open.length - before).toBe(4);
  });

  it('do not wait for a connection that cannot be reused', () => {
    const origin = Object.assign(new SimulatedOrigin(1), { handshakeMs: () => undefined });
    expect(webhook(3, { origin }).open).toHaveLength(3);
  });

  it('at one host pass a free connection on, and are not blocked by one that hangs', async () => {
    const origin = new SimulatedOrigin(HANDSHAKE_MS);
    const [first, hanging, last] = burst(3, { origin });
    await first!.answer(1, 0);
    expect([hanging!.open.length, last!.open.length, origin.connections()]).toEqual([1, 0, 1]);
    pass(HANDSHAKE_MS);
    expect(last!.open).toHaveLength(1);
  });

  it('keep their turn while the quota is full', () => {
    const attempts = new Quota(1);
    burst(HANDSHAKES_AT_ONCE);
    const first = webhook(1, { attempts });
    const release = attempts.take(['other'])!;
    burst(50);
    pass(2 * GAP_MS);
    release();
    first.subscriber.pump();
    expect(first.open).toHaveLength(1);
  });

  it('do not save up turns while the quota is full', () => {
    const attempts = new Quota(1_000);
    const waiting = burst(200, { attempts });
    attempts.add(['other'], 1_000);
    pass(200 * GAP_MS + TURN_MS);
    attempts.add(['other'], -1_000);
    for (const { subscriber } of waiting) subscriber.pump();
    expect(attempts.used).toBeLessThan(20);
  });

  it('pass a free connection by one that has no room', async () => {
    const [origin, attempts] = [new SimulatedOrigin(HANDSHAKE_MS), new Quota(1)];
    const first = webhook(1, { origin });
    const blocked = webhook(1, { origin, attempts });
    const last = webhook(1, { origin });
    attempts.take(['other']);
    await first.answer(1, 0);
    expect([blocked.open.length, last.open.length]).toEqual([0, 1]);
    blocked.subscriber.update({ ...blocked.subscriber.state, status: 'paused' });
    expect(handshakes.waiting).toBe(0);
  });

  it('leave the line when they are paused', () => {
    burst(HANDSHAKES_AT_ONCE);
    const [paused, next] = burst(2);
    paused!.subscriber.update({ ...paused!.subscriber.state, status: 'paused' });
    pass(GAP_MS);
    expect([paused!.open.length, next!.open.length]).toEqual([0, 1]);
  });

  it('leave nothing behind, whether they are done or deleted', async () => {
    const [done, ...deleted] = [webhook(2), webhook(2), ...burst(10)];
    for (const each of deleted) each.end();
    for (const each of [done!, ...all]) await each.answer(Infinity, 0);
    expect([handshakes.waiting, handshakes['origins'].size]).toEqual([0, 0]);
  });

  it('repeat a timeout on a suspect connection at once and uncounted, but only once', async () => {
    const simulation = webhook(1);
    const attempts = () => [...simulation.lane.deliveries].map((each) => each.attempts);
    await simulation.answer(1, 0, { ...timeout, isConnectionSuspect: true });
    expect([simulation.open.length, attempts()]).toEqual([1, [0]]);
    await simulation.answer(1, 0, { ...timeout, isConnectionSuspect: true });
    expect([simulation.open.length, attempts()]).toEqual([0, [1]]);
  });
});

import { setImmediate as nextTurn } from 'node:timers/promises';

import { Quota } from '#lib/quota/quota.js';
import type { LimitRange } from '../core/concurrency-limit.js';
import { Admission, CONNECTS_PER_TURN } from './admission.js';
import { ShareQueues } from './share-queues.js';
import { SubscriberSimulation } from './testing/subscriber-simulation.js';

const automatic: LimitRange = { from: 16, to: 256 };

describe("a subscription's concurrent attempts", () => {
  const simulations: SubscriberSimulation[] = [];
  const start = (
    ...options: ConstructorParameters<typeof SubscriberSimulation>
  ): SubscriberSimulation => {
    const simulation = new SubscriberSimulation(...options);
    simulations.push(simulation);
    return simulation;
  };
  /** The receiver answers all requests together, after 100 ms each time. */
  const answerRounds = async (
    simulation: SubscriberSimulation,
    rounds: number,
    waiting: number,
  ): Promise<void> => {
    for (let round = 0; round < rounds; round += 1) {
      simulation.fill(waiting);
      await simulation.answer(Infinity, 100);
    }
  };
  afterEach(() => {
    for (const simulation of simulations.splice(0)) simulation.end();
  });

  it('rise while events wait and the receiver keeps up', async () => {
    const simulation = start(automatic);
    await answerRounds(simulation, 60, 500);
    expect(simulation.most).toBe(256);
  });

  it('do not rise if the receiver answers one request after the other', async () => {
    const simulation = start(automatic);
    for (let times = 0; times < 1_000; times += 1) {
      simulation.fill(500);
      await simulation.answer(1, 50);
    }
    expect(simulation.most).toBeLessThanOrEqual(32);
  });

  it('do not rise if no event waits for the limit', async () => {
    const simulation = start(automatic);
    await answerRounds(simulation, 200, 16);
    simulation.fill(500);
    expect(simulation.open).toHaveLength(16);
  });

  it.each([
    ['of a backlog wait for their turn', 1_000, null, 0],
    ['of a backlog with a rate limit start at once', 1_000, 1_000_000, 10],
    ['of a lane that has read everything start at once', 0, null, 10],
  ])('%s', async (_, liveOffset, rate, atOnce) => {
    const simulation = start({ from: 10, to: 10 }, { liveOffset });
    simulation.limitTo(rate);
    simulation.nowMs += 1_000;
    simulation.fill(100);
    expect(simulation.open).toHaveLength(atOnce);
    await simulation.bulk.turn();
    expect(simulation.open).toHaveLength(10);
  });

  it.each([
    ['active', 10],
    ['paused', 0],
  ] as const)('wait for new connections, and obey the status %s then', async (status, started) => {
    const simulation = start({ from: 10, to: 10 });
    simulation.accepts.pause = Promise.resolve();
    simulation.fill(100);
    expect(simulation.open).toHaveLength(0);
    simulation.subscriber.update({ ...simulation.subscriber.state, status });
    await simulation.accepts.pause;
    expect(simulation.open).toHaveLength(started);
  });

  it('that wait for their turn do not start after a pause', async () => {
    const simulation = start({ from: 10, to: 10 }, { liveOffset: 1_000 });
    simulation.fill(100);
    simulation.subscriber.update({ ...simulation.subscriber.state, status: 'paused' });
    await simulation.bulk.turn();
    expect([simulation.open.length, simulation.subscriber.busy]).toEqual([0, 0]);
  });

  it.each([
    ['the breaker is open', 20, { slowDown: false }],
    ['a Retry-After lasts', 1, { slowDown: true, retryAfterMs: 5_000 }],
  ])('that wait for their turn do not start while %s', async (_, failures, response) => {
    const simulation = start({ from: 30, to: 30 }, { liveOffset: 1_000 });
    simulation.fill(failures);
    await simulation.bulk.turn();
    simulation.fill(10);
    const error = { code: 'A', message: '' };
    await simulation.answer(failures, 10, { outcome: 'failed', error, ...response });
    await simulation.bulk.turn();
    expect([simulation.open.length, simulation.subscriber.busy]).toEqual([0, 0]);
    simulation.nowMs += 5_000;
    simulation.subscriber.pump();
    await simulation.bulk.turn();
    expect(simulation.open).not.toHaveLength(0);
  });

  it('never exceed a limit that somebody set', async () => {
    const simulation = start({ from: 20, to: 20 });
    await answerRounds(simulation, 100, 500);
    expect(simulation.most).toBe(20);
  });

  it('rise only as far as all subscriptions together may', async () => {
    const shared = new Quota(30);
    const both = ['a', 'b'].map((id) => start(automatic, { extraAttempts: shared, id }));
    let most = 0;
    for (let round = 0; round < 60; round += 1) {
      for (const simulation of both) simulation.fill(500);
      most = Math.max(most, both[0]!.open.length + both[1]!.open.length);
      for (const simulation of both) await simulation.answer(Infinity, 100);
    }
    expect(most).toBeGreaterThan(32);
    expect(most).toBeLessThanOrEqual(2 * 16 + 30);
    for (const simulation of both)
      while (simulation.open.length > 0) await simulation.answer(Infinity, 100);
    expect(shared.used).toBe(0);
  });

  const burst = (customers: number, attempts: Quota): SubscriberSimulation[] => {
    const shared = { attempts, admission: new Admission(attempts) };
    for (let at = 0; at < customers; at += 1)
      start(automatic, { ...shared, tenant: `t${at}` }).fill(1);
    return simulations;
  };

  it('wait in order and without timers while the process has no room', async () => {
    const all = burst(4, new Quota(2));
    expect(all.slice(2).filter(({ subscriber }) => subscriber['wakeTimer'])).toHaveLength(0);
    all[0]!.fill(5);
    await all[0]!.answer(1, 10);
    expect(all.map(({ open }) => open.length)).toEqual([0, 1, 1, 0]);
  });

  it('connect to only some hosts in each turn of the event loop, even if none answers', async () => {
    const attempts = new Quota(Infinity);
    burst(3 * CONNECTS_PER_TURN, attempts);
    for (const turns of [1, 2, 3]) {
      expect(attempts.used).toBe(turns * CONNECTS_PER_TURN);
      await nextTurn();
    }
  });

  it('wait for a turn of the event loop only beyond their open connections', async () => {
    const simulation = start({ from: 256, to: 256 });
    simulation.fill(3);
    await simulation.answer(3, 10);
    simulation.fill(200);
    expect(simulation.open).toHaveLength(3 + CONNECTS_PER_TURN);
  });

  it('begin without an event of their own when another subscription makes room', async () => {
    const attempts = new Quota(1);
    const release = attempts.take(['other'])!;
    const simulation = start(automatic, { attempts });
    simulation.fill(5);
    expect(simulation.open).toHaveLength(0);
    release();
    while (simulation.open.length === 0) await nextTurn();
    expect(attempts.used).toBe(1);
  });

  it.each([
    ['fails', 10, { outcome: 'failed', error: { code: 'A', message: '' }, slowDown: false }],
    ['is slow', 14_000, { outcome: 'delivered' }],
  ] as const)("go to a tenant's waiting subscription if one %s", async (_, tookMs, outcome) => {
    const shared = { attempts: new Quota(4), shareQueues: new ShareQueues(), tenant: 'acme' };
    const named = (id: string) => start({ from: 1, to: 1 }, { ...shared, id });
    const silent = ['a', 'b', 'c'].map(named);
    const [idle, healthy] = [named('idle'), named('healthy')];
    for (const each of silent) each.fill(5);
    idle.fill(0);
    healthy.fill(5);
    expect(healthy.open).toHaveLength(0);
    await silent[0]!.answer(1, tookMs, outcome);
    for (let event = 0; event < 4; event += 1) await healthy.answer(1, 10);
    expect([healthy.starts.length, silent[0]!.starts.length]).toEqual([5, 1]);
  });
});

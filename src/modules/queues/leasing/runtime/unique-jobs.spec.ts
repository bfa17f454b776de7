import { jest } from '@jest/globals';
import { setImmediate as turn } from 'node:timers/promises';

import { PARTITION } from '#engine/core/testing/store-model.js';
import { ReadEvent } from '#engine/runtime/read-event.js';
import { TOPIC_ID } from '#engine/runtime/testing/engine-simulation.js';
import { QueueRun, type RunOptions } from './testing/queue-run.js';

const PLAIN = { key: 'k', type: 'a', delayMs: 0, bytes: 100 };
const JOB = { ...PLAIN, isUnique: true };
const ACK = { verb: 'ack' } as const;
let run: QueueRun;

async function start(options: Partial<RunOptions> = {}): Promise<void> {
  run = new QueueRun({ ordered: false, concurrency: 1_000, overflowWindow: 8, ...options });
  await run.simulation.takeOver();
}
const receive = async (most = 100, prefetch = 0) =>
  (await run.receive(most, undefined, prefetch)).map(({ offset }) => offset);

afterEach(() => run.simulation.kill());

describe('unique jobs', () => {
  it('become the newest of their tenant, type and key, in the place of the oldest', async () => {
    await start();
    await run.publish([JOB, PLAIN, { ...JOB, type: 'b' }, PLAIN, JOB]);
    expect(await receive()).toEqual([4, 1, 2, 3]);
    await run.publish([{ ...JOB, tenant: 'x' }]);
    expect(await receive()).toEqual([5]);
  });

  it.each([null, { concurrency: 5, maxPerSecond: null }])(
    'collapse in a backlog far beyond the window of a lane; perTenant: %j',
    async (perTenant) => {
      await start({ perTenant });
      await run.publish(Array.from({ length: 300 }, () => ({ ...JOB, tenant: 'x' })));
      expect(await run.simulation.owner.subscriber.counts()).toMatchObject({
        waiting: 1,
        waitingInOrder: 0,
      });
      expect(await receive()).toEqual([299]);
    },
  );

  it('leave the list as soon as they are superseded, although their rows remain', async () => {
    await start();
    await run.publish([JOB, JOB]);
    const { owner, store } = run.simulation;
    const list = () => owner.subscriber.list({ state: 'waiting', after: [-1], count: 9 });
    await list();
    await run.wait(5_000, null);
    await run.publish([JOB]);
    const listed = list();
    expect([...store.model.rows.values()]).toContainEqual(expect.objectContaining({ offset: 1 }));
    expect(await listed).toMatchObject([{ known: [{ offset: 2 }], others: [1] }]);
    await run.wait(5_000, null);
    expect(await list()).toMatchObject([{ others: [] }]);
  });

  it('need no row without a duplicate', async () => {
    await start();
    await run.publish([JOB, { ...JOB, key: 'l' }]);
    await run.wait(5_000, null);
    expect(run.simulation.store.model.rows.size).toBe(0);
  });

  it('run once more after a running one, whose lease outlasts a crash', async () => {
    await start();
    await run.publish([JOB]);
    expect(await receive()).toEqual([0]);
    await run.publish([JOB, JOB]);
    await run.crash();
    expect(await receive()).toEqual([]);
    await run.settle(0, ACK);
    expect(await receive()).toEqual([2]);
  });

  it.each([6, 100])('follow a retry as one; maxPending: %i', async (maxPending) => {
    await start({ maxPending, concurrency: 10 });
    await run.publish([JOB, PLAIN, PLAIN, PLAIN]);
    await receive();
    await run.settleMany([0, 1, 2, 3], { verb: 'nack', delayMs: 20_000 });
    await run.wait(1_100, null);
    await run.publish([JOB, JOB, JOB]);
    const got: number[] = [];
    for (let step = 0; step < 30; step += 1) {
      await run.wait(1_000, null);
      for (const offset of await receive(1)) {
        got.push(offset);
        await run.settle(0, ACK);
      }
    }
    expect(got.filter((offset) => offset < 1 || offset > 3)).toEqual([0, 6]);
  });

  it('may be prefetched, and a released one is superseded', async () => {
    await start();
    await run.publish([PLAIN, JOB]);
    expect(await receive(1, 5)).toEqual([0, 1]);
    await run.publish([JOB]);
    expect(await receive()).toEqual([]);
    await run.settle(0, { verb: 'release' });
    expect(await receive()).toEqual([2]);
  });

  it('keep their turn after a delay', async () => {
    await start();
    for (const event of [JOB, PLAIN, JOB]) {
      await run.publish([{ ...event, delayMs: 200 }]);
      await run.wait(200, null);
    }
    expect(await receive()).toEqual([2, 1]);
  });

  it('may continue a lease that has expired in an outage', async () => {
    await start();
    await run.publish([JOB]);
    await receive();
    await run.publish([JOB]);
    run.simulation.store.outcome = 'failed';
    for (const ms of [100, 4_000]) await run.wait(ms, null);
    run.simulation.store.outcome = 'stored';
    await run.wait(100, null);
    await run.settle(0, { verb: 'extend', leaseMs: 5_000 });
    expect(await receive()).toEqual([]);
  });

  it('end together when the newest is cancelled, and the key stays usable', async () => {
    await start();
    await run.publish([JOB, JOB]);
    await run.wait(0, null);
    await run.cancel(0);
    await run.crash();
    expect(await receive()).toEqual([]);
    await run.publish([JOB]);
    expect(await receive()).toEqual([2]);
  });
});

describe('delayed unique jobs', () => {
  const after = (seconds: number, key = 'k') => ({ ...JOB, key, delayMs: seconds * 1_000 });
  const rowStates = () => [...run.simulation.store.model.rows.values()].map(({ state }) => state);

  /** Lets searches and their checkpoints end while the clock stands still. */
  async function waitAndRecall(ms: number): Promise<void> {
    await run.wait(ms, null);
    const { delayed } = run.simulation.owner.subscriber;
    do {
      delayed.recall(run.simulation.now);
      await run.wait(0, null);
    } while (delayed.isRecalling || delayed.recallAt <= run.simulation.now);
  }

  /** A worker asks twice a second. @returns the second and the offset of each run */
  async function work(seconds: number, meanwhile?: (second: number) => Promise<void>) {
    const runs: [number, number][] = [];
    for (let second = 0; second < seconds; second += 0.5) {
      for (const [age, offset] of (await receive()).entries()) {
        runs.push([second, offset]);
        await run.settle(age, ACK);
      }
      await meanwhile?.(second);
      await waitAndRecall(500);
    }
    return runs.map(([second, offset]) => `${offset} at ${second} s`);
  }

  /** Job 0 is due in 20 s. With the distant jobs 1 and 2, it leaves memory. */
  async function startDeferred(options?: Partial<RunOptions>): Promise<void> {
    await start(options);
    await run.publish([after(20), after(900, 'l'), after(900, 'm')]);
    await receive();
    await waitAndRecall(1_000);
    expect(rowStates()).toEqual(['deferred', 'deferred', 'deferred']);
  }

  /** Job 0 gets duplicates, and a crash comes before their rows have merged. */
  async function crashWithDuplicates(length: number): Promise<void> {
    await startDeferred();
    const { store } = run.simulation;
    store.searching = new Promise(() => {});
    await run.publish(Array.from({ length }, () => after(25)));
    while (rowStates().length < length + 3) await run.wait(0, null);
    store.searching = undefined;
    await run.wait(0, null);
    await run.crash();
    expect(store.model.earlyEnds.size).toBe(0);
  }

  /** Cancels jobs at once. @returns the results, and how often the rows of their keys were read */
  async function cancelTogether(offsets: readonly number[]) {
    const { owner, records, store } = run.simulation;
    const merges = jest.spyOn(owner.subscriber.cancellations['duplicates'], 'mergeKey');
    // Otherwise a late call would wait there for the first read, which waits for that call.
    const { reading } = owner.subscriber.cancellations;
    await reading.readAll();
    jest.spyOn(reading, 'readAll').mockResolvedValue();
    const { linesOf } = store;
    // The first read lasts until all calls have arrived.
    const reads = jest.spyOn(store, 'linesOf').mockImplementation(async (...query) => {
      while (merges.mock.calls.length < offsets.length) await turn();
      return linesOf(...query);
    });
    const cancel = (offset: number) => {
      const uniqueOrderKey = ReadEvent.of(records[offset]!).orderKey!;
      const job = { topicId: TOPIC_ID, partition: 0, offset, filterRevision: 1, uniqueOrderKey };
      return owner.subscriber.cancellations.apply(job);
    };
    const results = await run['withCheckpoints'](Promise.all(offsets.map(cancel)));
    return { results, reads: reads.mock.calls.length };
  }

  it('share the reads of their rows if they are cancelled at once', async () => {
    await start();
    const offsets = Array.from({ length: 40 }, (_, at) => at);
    await run.publish(offsets.map((at) => after(20, `key ${at}`)));
    await receive();
    await waitAndRecall(1_000);
    expect(rowStates().filter((state) => state === 'deferred').length).toBeGreaterThan(30);
    const { results, reads } = await cancelTogether(offsets);
    expect(results).toEqual(offsets.map(() => 'cancelled'));
    expect(reads).toBeLessThanOrEqual(2);
    expect(await work(25)).toEqual([]);
  });

  it('merge 600 rows before concurrent calls cancel them, beside another key', async () => {
    await crashWithDuplicates(600);
    const { results } = await cancelTogether([602, 602, 1]);
    expect(results.toSorted()).toEqual(['absent', 'cancelled', 'cancelled']);
    expect(await work(30)).toEqual([]);
  });

  it('run four times for 14 s of edits with a delay of 4 s', async () => {
    await start();
    const runs = await work(25, (second) => run.publish(second < 14 ? [after(4)] : []));
    expect(runs).toEqual(['7 at 4 s', '15 at 8 s', '23 at 12 s', '27 at 16 s']);
  });

  describe.each([0, 2, 30])('keep the first time for a duplicate with a delay of %i s', (delay) => {
    it.each(['stored', 'failed'] as const)('in a crash after a %s checkpoint', async (outcome) => {
      await start();
      await run.publish([after(20)]);
      await waitAndRecall(1_000);
      run.simulation.store.outcome = outcome;
      await run.publish([after(delay)]);
      await run.wait(0, null);
      expect(run.simulation.store.model.earlyEnds.has(0)).toBe(outcome === 'stored');
      await run.simulation.kill();
      run.simulation.store.outcome = 'stored';
      await run.simulation.takeOver();
      expect(await work(35)).toEqual(['1 at 19 s']);
    });

    it('outside memory, and in a crash after their return', async () => {
      await startDeferred();
      await run.publish([after(delay)]);
      expect(await work(18)).toEqual([]);
      await run.crash();
      expect(await work(17)).toEqual(['3 at 1 s']);
    });
  });

  it.each([0, 19])('merge 600 rows into one run, %i s after a crash', async (seconds) => {
    await crashWithDuplicates(600);
    await waitAndRecall(seconds * 1_000);
    expect(await work(30)).toEqual([`602 at ${19 - seconds} s`]);
  });

  it('run although duplicates come faster than their rows return', async () => {
    await startDeferred({ maxPending: 2 });
    await run.publish([after(25), after(25)]);
    const { store } = run.simulation;
    let searches = 0;
    store.whileReading = () => {
      if ((searches += 1) < 50) void run.publish([after(25), after(25)]);
    };
    run.simulation.now += 19_000;
    let got: number[] = [];
    while (got.length === 0) got = await run.wait(0, null).then(() => receive());
    expect(got[0]).toBeGreaterThanOrEqual(4);
    expect(searches).toBeLessThan(50);
  });

  it('count as one, and take newer data while they wait for a worker', async () => {
    await start();
    await run.publish([after(2), after(2)]);
    expect(await run.simulation.owner.subscriber.counts()).toMatchObject({
      delayed: 1,
      waiting: 0,
    });
    await run.wait(30_000, null);
    await run.publish([after(2)]);
    const { owner, now } = run.simulation;
    expect(await owner.subscriber.counts()).toMatchObject({ waiting: 1, oldestAt: now - 28_000 });
    expect(await work(4)).toEqual(['2 at 0 s']);
  });

  it('become one in a backlog that a new owner reads', async () => {
    await start();
    await run.simulation.kill();
    for (const _ of [0, 1, 2]) {
      run.simulation.now += 3_000;
      await run.publish([after(4)]);
    }
    await run.simulation.takeOver();
    expect(await work(6)).toEqual(['2 at 0 s']);
  });

  it('begin a new wait behind a job that has started', async () => {
    await start();
    await run.publish([JOB]);
    await receive();
    await run.publish([after(4)]);
    await run.settle(0, { verb: 'nack', delayMs: 2_000 });
    await run.publish([after(8)]);
    expect(await work(10)).toEqual(['0 at 2 s', '2 at 4 s']);
  });

  it('merge outside memory long before their time, also without a worker', async () => {
    await startDeferred();
    await run.wait(11_000, null);
    await run.publish([after(900, 'l'), after(0, 'l'), after(900, 'm')]);
    const { earlyEnds } = run.simulation.store.model;
    while (earlyEnds.size < 3) await run.wait(100, null);
    expect(Object.fromEntries(earlyEnds)).toEqual({ 1: 4, 3: 4, 2: 5 });
    const { subscriber } = run.simulation.owner;
    expect(subscriber.mayRead).toBe(false);
    // They would keep the jobs that are due from returning to memory.
    expect(subscriber.laneIn(PARTITION)!.lane.delays.recalled.size).toBe(0);
  });

  it.each([
    ['first', 20, 22],
    ['newest', 600, 0],
  ])('all end if the %s is cancelled before they have merged', async (_, duplicates, age) => {
    await crashWithDuplicates(duplicates);
    await run.cancel(age);
    expect(run.simulation.store.model.earlyEnds.get(duplicates + 2)).toBe('cancelled');
    expect(await work(35)).toEqual([]);
  });
});

describe('a job that joins its duplicate', () => {
  const JOINING = { ...JOB, joins: true };
  const joined = () => [...run.simulation.store.model.earlyEnds];

  it.each([
    ['waiting', async () => {}],
    ['running', () => receive()],
    ['retrying', () => receive().then(() => run.settle(0, { verb: 'nack', delayMs: 2_000 }))],
  ])('ends in favour of a %s one, and frees the key with it', async (_, prepare) => {
    await start();
    await run.publish([JOINING]);
    await prepare();
    await run.publish([JOINING, JOINING]);
    await run.wait(2_000, null);
    expect(joined()).toEqual([
      [1, 0],
      [2, 0],
    ]);
    await run.crash();
    await receive();
    await run.settle(0, ACK);
    await run.publish([JOINING]);
    expect(await receive()).toEqual([3]);
  });

  it('finds one that has left memory for a long backoff', async () => {
    await start({ maxPending: 4, concurrency: 3 });
    await run.publish(['a', 'b', 'k'].map((key) => ({ ...JOINING, key })));
    await receive();
    await run.settleMany([2, 1, 0], { verb: 'nack', delayMs: 60_000 });
    for (const _ of [1, 2]) await run.wait(600, null);
    expect(run.simulation.store.model.allDelayed.map(({ offset }) => offset)).toContain(2);
    await run.publish([JOINING]);
    for (const _ of [1, 2, 3]) await run.wait(600, null);
    expect(joined()).toEqual([[3, 2]]);
  });

  it('is read while all workers are busy', async () => {
    await start();
    await run.publish([JOINING, PLAIN]);
    await receive(1);
    await run.settle(0, { verb: 'extend', leaseMs: 60_000 });
    for (const ms of [1_100, 11_000]) await run.wait(ms, null);
    await run.publish([JOINING]);
    for (const _ of [1, 2]) await run.wait(600, null);
    expect(joined()).toEqual([[2, 0]]);
  });

  it('runs itself after one that is being cancelled', async () => {
    await start();
    await run.publish([JOINING]);
    await receive();
    await run.cancel(0);
    await run.publish([JOINING]);
    await run.settle(0, { verb: 'release' });
    expect(await receive()).toEqual([1]);
  });

  it('raises its priority', async () => {
    await start({ priorities: true });
    await run.publish([{ ...JOINING, priority: 'low' }, PLAIN, { ...JOINING, priority: 'high' }]);
    await run.wait(0, null);
    await run.crash();
    expect(await receive()).toEqual([0, 1]);
  });
});

import { TOPIC_ID } from '#engine/runtime/testing/engine-simulation.js';
import type { Demand, Settlement } from '#model/deliveries/lease-shapes.js';
import { eventually } from '../../../../../test/support/eventually.js';
import type { LeasedRun } from './lane-leases.js';
import { eventsOf, runsOf } from './testing/leased-event.js';
import { QueueSimulation } from './testing/queue-simulation.js';

const MINUTE_MS = 60_000;
const NACK = { verb: 'nack', delayMs: null } as const;
const SNOOZE = { verb: 'release', delayMs: MINUTE_MS } as const;

let queue: QueueSimulation;
afterEach(() => queue.kill());

const publish = (job: object) =>
  queue.publish({ key: 'k', type: 'a', delayMs: 0, bytes: 10, ...job });
const rowOf = (offset: number) => queue.store.model.row(TOPIC_ID, offset);
const offsetsOf = (runs: readonly LeasedRun[]) => eventsOf(runs).map(({ offset }) => offset);

async function start(policy: Partial<QueueSimulation['policy']>, jobs: object[]) {
  const schedule = { backoffsMs: [0], jitter: 0 };
  const limits = { maxAttempts: 1, concurrency: 20, maxPerSecond: null };
  queue = new QueueSimulation(
    { ordered: false, schedule, leaseMs: 3_000, ...limits, ...policy },
    10,
  );
  for (const job of jobs) publish(job);
  await queue.takeOver();
}
async function receive(demand?: Partial<Demand>) {
  queue.owner.subscriber.pump();
  await queue.owner.save();
  const usual = { maxEvents: 1, maxBytes: 90_000, waitMs: 0, leaseMs: null };
  return queue.owner.subscriber.receive({ ...usual, ...demand });
}
const next = (demand?: Partial<Demand>) =>
  eventually(
    () => receive(demand),
    ({ length }) => length > 0,
  );
const settle = (runs: readonly LeasedRun[], settlement: Settlement) =>
  queue.owner.subscriber.settle(runsOf(eventsOf(runs)), settlement);

function passUntil(ms: number, isDone: () => boolean) {
  queue.now += ms;
  return eventually(() => receive({ maxEvents: 0 }).then(isDone), Boolean);
}

async function restartAfter(ms: number) {
  await queue.owner.save();
  await queue.kill();
  queue.now += ms;
  await queue.takeOver();
}

describe('a snoozed job', () => {
  it('keeps its attempt, its progress and its key through restarts', async () => {
    await start({ ordered: true }, [{}, {}]);
    let runs = await next();
    for (const progress of ['1', '2', '3']) {
      expect(await settle(runs, { ...SNOOZE, progress })).toEqual(['done']);
      expect(await settle(runs, { verb: 'extend', leaseMs: 1 })).toEqual(['ended']);
      await restartAfter(MINUTE_MS - 1);
      expect(await receive()).toEqual([]);
      queue.now += 1;
      runs = await next();
      expect(runs).toMatchObject([{ deliveryCount: 1, progress }]);
      expect(offsetsOf(runs)).toEqual([0]);
    }
  });

  it.each([false, true])('leaves memory, and is no failure (ordered: %s)', async (ordered) => {
    const jobs = Array.from({ length: 40 }, (_, at) => ({ key: `${at}` }));
    await start({ ordered }, jobs);
    for (const _ of jobs) await settle(await next(), { ...SNOOZE, progress: '1' });
    expect(rowOf(20)).toMatchObject({ state: 'deferred', attempts: 0 });
    expect(await queue.owner.subscriber.counts()).toMatchObject({ delayed: 40, retrying: 0 });
    await restartAfter(MINUTE_MS);
    for (const _ of jobs) {
      const runs = await next();
      expect(runs).toMatchObject([{ deliveryCount: 1, progress: '1' }]);
      await settle(runs, { verb: 'ack' });
    }
  });

  it.each([SNOOZE, { verb: 'release', progress: '1' } as const])(
    'finishes before its newest duplicate after %j',
    async (settlement) => {
      await start({}, [{ isUnique: true }]);
      await settle(await next(), settlement);
      publish({ isUnique: true });
      publish({ isUnique: true });
      await restartAfter(MINUTE_MS);
      await queue.owner.subscriber.counts();
      for (const offset of [0, 2]) {
        const runs = await next({ maxEvents: 3 });
        expect(offsetsOf(runs)).toEqual([offset]);
        await settle(runs, { verb: 'ack' });
      }
    },
  );
});

describe("a job's own options", () => {
  it('may have a backoff below a second', async () => {
    await start({}, [{ extensions: { maxattempts: 3, backoffseconds: '0.05,1.5' } }]);
    await settle(await next(), NACK);
    expect(rowOf(0)?.due).toBe(queue.now + 50);
    queue.now += 50;
    await settle(await next(), NACK);
    expect(rowOf(0)?.due).toBe(queue.now + 1_500);
  });

  it('apply to a lease that ends at a new owner, which lacks the record', async () => {
    const extensions = { maxattempts: 3, backoffseconds: '60,120' };
    await start({}, [{ extensions, bytes: 5_000, isUnique: true }]);
    for (const backoffMs of [MINUTE_MS, 2 * MINUTE_MS]) {
      const runs = await next();
      await restartAfter(0);
      expect(await settle(runs, NACK)).toEqual(['done']);
      expect(rowOf(0)?.due).toBe(queue.now + backoffMs);
      await restartAfter(backoffMs);
    }
    await settle(await next(), NACK);
    expect(rowOf(0)).toMatchObject({ state: 'dead', attempts: 3 });
  });

  it('apply after its retry has left memory', async () => {
    const extensions = { maxattempts: 2, backoffseconds: 60 };
    const jobs = Array.from({ length: 5 }, () => ({ extensions }));
    await start({ maxAttempts: 9 }, jobs);
    for (const _ of jobs) await settle(await next(), NACK);
    expect(rowOf(3)?.state).toBe('deferred');
    await restartAfter(MINUTE_MS);
    for (const _ of jobs) expect(await next()).toMatchObject([{ isLast: true }]);
  });

  it('divide runs, and count only if they are valid', async () => {
    await start(
      {},
      [2, 'many', 2].map((maxattempts) => ({ extensions: { maxattempts } })),
    );
    await queue.owner.subscriber.counts();
    expect((await next({ maxEvents: 3 })).map(({ isLast }) => isLast)).toEqual([
      false,
      true,
      false,
    ]);
  });

  it('keep its last delivery out of prefetch', async () => {
    await start({ maxAttempts: 9, allowsPrefetch: true }, [
      {},
      {},
      { extensions: { maxattempts: 1 } },
      {},
    ]);
    await queue.owner.subscriber.counts();
    for (const offsets of [[0, 1], [2], [3]])
      expect(offsetsOf(await next({ prefetch: 5 }))).toEqual(offsets);
  });
});

describe('a lost lease', () => {
  async function lose(demand?: Partial<Demand>) {
    const [run] = await next(demand);
    queue.now += 4_000;
    queue.owner.subscriber.pump();
    await restartAfter(0);
    return run;
  }

  it('uses no attempt, and ends its job at its own limit, through restarts', async () => {
    await start({ maxLostLeases: 3 }, [{}]);
    for (const alone of [false, false, true])
      expect(await lose()).toMatchObject({ deliveryCount: 1, alone });
    expect(rowOf(0)).toMatchObject({ state: 'dead', attempts: 1 });
  });

  it('spares a job that was not alone, also if the limit was lowered meanwhile', async () => {
    await start({ maxLostLeases: 3 }, [{}]);
    await lose();
    await next();
    queue.policy = { ...queue.policy, maxLostLeases: 2 };
    await restartAfter(0);
    queue.now += 4_000;
    expect(await next()).toMatchObject([{ alone: true }]);
  });

  it.each([{ failsByExpiry: true }, { leaseMs: 0 }] as const)(
    'is a failed attempt with %j',
    async (demand) => {
      await start({ maxLostLeases: 3 }, [{}]);
      await lose(demand);
      expect(rowOf(0)?.state).toBe('dead');
    },
  );

  it('is forgotten once the job has been given back with progress', async () => {
    await start({ maxLostLeases: 2 }, [{}]);
    await lose();
    await settle(await next(), { verb: 'release', progress: '1' });
    await restartAfter(0);
    expect(await next()).toMatchObject([{ alone: false }]);
  });
});

it('recalls a delayed job although due retries fill the room for recalled ones', async () => {
  const failing = Array.from({ length: 20 }, () => ({ key: undefined }));
  await start({ maxAttempts: 9 }, failing);
  for (const _ of failing) {
    await settle(await next(), { verb: 'nack', delayMs: MINUTE_MS });
  }
  publish({ key: undefined, delayMs: 2 * MINUTE_MS });
  await restartAfter(0);
  await passUntil(0, () => rowOf(20)?.state === 'deferred');
  await passUntil(MINUTE_MS, () => queue.store.model.delayed.length < 20);
  await passUntil(MINUTE_MS, () => rowOf(20)!.state !== 'deferred');
  const firstTwo = offsetsOf(await next({ maxEvents: 2 }));
  expect(firstTwo).toContain(20);
});

it("recalls a tenant's retry although two others' due retries fill the room", async () => {
  const jobs = Array.from({ length: 21 }, (_, at) => ({
    key: undefined,
    tenant: at < 20 ? 'xy'[at % 2] : 'z',
  }));
  await start({ maxAttempts: 9 }, jobs);
  for (const _ of jobs) {
    const runs = await next();
    const minutes = offsetsOf(runs)[0] === 20 ? 2 : 1;
    await settle(runs, { verb: 'nack', delayMs: minutes * MINUTE_MS });
    queue.now += 100;
  }
  await restartAfter(0);
  await passUntil(0, () => rowOf(20)?.state === 'deferred');
  await passUntil(MINUTE_MS, () => queue.store.model.delayed.length < 19);
  await passUntil(MINUTE_MS, () => rowOf(20)!.state !== 'deferred');
  expect(queue.store.model.delayed.length).toBeGreaterThan(10);
  expect(offsetsOf(await next({ maxEvents: 3 }))).toContain(20);
});

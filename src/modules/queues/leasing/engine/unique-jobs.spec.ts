import { QueueRun, type RunOptions } from './testing/queue-run.js';

const PLAIN = { key: 'k', type: 'a', delayMs: 0, bytes: 100 };
const JOB = { ...PLAIN, isUnique: true };
const ACK = { verb: 'ack' } as const;
let run: QueueRun;

async function start(options: Partial<RunOptions> = {}): Promise<void> {
  run = new QueueRun({ ordered: false, maxOutstanding: 1_000, floodWindow: 8, ...options });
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
        ready: 1,
        blocked: 0,
      });
      expect(await receive()).toEqual([299]);
    },
  );

  it('leave the list as soon as they are superseded, although their rows remain', async () => {
    await start();
    run.simulation.saveOnlyOnRequest();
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
    await start({ maxPending, maxOutstanding: 10 });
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

  it("supersede only after the queue's delay", async () => {
    await start();
    for (const _ of [0, 1, 2]) {
      await run.publish([{ ...JOB, delayMs: 2_000 }]);
      await run.wait(1_000, null);
    }
    expect(await receive()).toEqual([1]);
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

import { QueueRun } from './testing/queue-run.js';

const eventsOf = (tenant: string | undefined, count: number, key?: string) =>
  Array.from({ length: count }, () => ({ tenant, key, type: 't', delayMs: 0, bytes: 4_000 }));

/** The simulated queue looks 12 messages ahead, and has room for two of these records. */
async function queueWith(
  ordered: boolean,
  events: ReturnType<typeof eventsOf>,
  lookAheadBytes = Infinity,
): Promise<QueueRun> {
  const run = new QueueRun({ ordered, concurrency: 1_000 });
  run.simulation.lookAhead.capacity = lookAheadBytes;
  await run.publish(events);
  await run.simulation.takeOver();
  await run.simulation.owner.subscriber.counts();
  return run;
}

/** One entry for each message in memory. */
function recordsOf({ simulation }: QueueRun) {
  const [leases] = simulation.owner.subscriber['awake'].values();
  return [...leases!.lane.states.all(0)].map(([{ record }]) => record);
}

async function work(run: QueueRun, count: number): Promise<number[]> {
  const offsets: number[] = [];
  while (offsets.length < count) {
    offsets.push(...(await run.receive(1)).map(({ offset }) => offset));
    await run.settle(0, { verb: 'ack' });
  }
  await run.drain();
  await run.simulation.kill();
  return offsets;
}

describe('the tenants of a queue', () => {
  it('take turns, and messages without a tenant have a turn too', async () => {
    const events = [...eventsOf('a', 8), ...eventsOf('b', 2), ...eventsOf(undefined, 1)];
    expect(await work(await queueWith(false, events), 6)).toEqual([0, 8, 10, 1, 9, 2]);
  });

  it('keep the order of their keys', async () => {
    const events = [...eventsOf('a', 8, 'k'), ...eventsOf('b', 2, 'k')];
    expect(await work(await queueWith(true, events), 5)).toEqual([0, 8, 1, 9, 2]);
  });

  it('wait without their payloads, and no further ahead than the limit', async () => {
    const run = await queueWith(false, eventsOf('a', 30));
    const records = recordsOf(run);
    expect([records.length, records.filter(Boolean).length]).toEqual([12, 2]);
    await work(run, 0);
  });

  it.each([
    ['the whole quota', Infinity, 'k', 12],
    ['a small share', 8 * 1024, 'k', 9],
    ['no share', 0, 'k', 6],
    ['long keys', 64 * 1024, 'k'.repeat(20_000), 3],
  ])('look ahead as far as memory allows, with %s', async (_, capacity, key, held) => {
    const run = await queueWith(false, eventsOf('a', 30, key), capacity);
    expect(recordsOf(run)).toHaveLength(held);
    expect(run.simulation.lookAhead.used).toBeGreaterThan(0);
    await run.drain();
    await run.simulation.owner.save();
    expect(run.simulation.lookAhead.used).toBe(0);
    await run.simulation.kill();
  });

  it('free their share when the process loses the partition', async () => {
    const { simulation } = await queueWith(false, eventsOf('a', 30));
    expect(simulation.lookAhead.used).toBeGreaterThan(0);
    await simulation.kill();
    expect(simulation.lookAhead.used).toBe(0);
  });
});

import { BatchSimulation, range } from './testing/batch-simulation.js';

let simulation: BatchSimulation;
afterEach(() => simulation.kill());

async function start(hasBatches = false): Promise<void> {
  simulation = new BatchSimulation(20, { lookAhead: 12 });
  simulation.batch = hasBatches ? { maxEvents: 8, maxBytes: 10_000, maxWaitMs: 0 } : undefined;
  simulation.policy = { ...simulation.policy, ordered: true };
  await simulation.takeOver();
}

describe('a webhook without room for failures', () => {
  it.each([false, true])('goes on only with its retries; batches: %s', async (hasBatches) => {
    await start(hasBatches);
    simulation.reply = () => 500;
    await simulation.add(1, { key: 'k' });
    simulation.reply = () => 200;
    simulation.fillShare('all');
    await simulation.pass(0);
    await simulation.add(15, { key: 'k' });
    await simulation.add(15);
    await simulation.pass(2_000);
    await simulation.crash();
    expect(simulation.rows).toHaveLength(1);
    await simulation.pass(5_000, 3);
    expect(simulation.accepted).toEqual([0]);
    simulation.fillShare();
    await simulation.pass(1_000, 3);
    expect(simulation.accepted).toEqual(range(0, 31));
  });

  it('stops a lane that slept meanwhile after its first events', async () => {
    await start();
    await simulation.pass(2_000, 2);
    simulation.fillShare('all');
    await simulation.add(1);
    await simulation.add(9);
    expect(simulation.accepted.length).toBeLessThan(2);
  });

  it('keeps the events of one tenant in the log, and delivers those of others', async () => {
    await start();
    simulation.fillShare('a');
    await simulation.add(100, { tenant: 'a', key: 'k' });
    await simulation.crash();
    await simulation.add(1, { tenant: 'b' });
    expect([simulation.accepted, simulation.rows]).toEqual([[100], []]);
    simulation.fillShare();
    await simulation.pass(1_000, 3);
    expect(simulation.requests.flat()).toEqual([100, ...range(0, 100)]);
  });
});

import { BatchSimulation } from './testing/batch-simulation.js';

const events = (count: number) =>
  Array.from({ length: count }, () => ({ key: undefined, type: 't', delayMs: 0, bytes: 10 }));

describe('an event that Kafka erases while it waits in memory', () => {
  it('does not reach a webhook that was busy for a minute', async () => {
    const simulation = new BatchSimulation(1_000);
    simulation.batch = undefined;
    for (const event of events(8)) simulation.publish(event);
    let respond!: (status: number) => void;
    const response = new Promise<number>((resolve) => (respond = resolve));
    simulation.reply = () => response;
    await simulation.takeOver();
    await simulation.pass(100, 2);
    simulation.erased.add(6);
    simulation.now += 60_000;
    respond(200);
    await simulation.pass(600, 6);
    await simulation.kill();
    expect(simulation.accepted).toEqual([0, 1, 2, 3, 4, 5, 7]);
  });
});

describe('a batch that has waited for half a minute under a rate limit', () => {
  it('loads its records once, although that takes long', async () => {
    const simulation = new BatchSimulation(1_000);
    simulation.batch = { maxEvents: 8, maxBytes: 10_000, maxWaitMs: 30_000 };
    simulation.policy = { ...simulation.policy, maxPerSecond: 100 };
    await simulation.takeOver();
    await simulation.add(4);
    await simulation.pass(200);
    simulation.readMs = Array<number>(40).fill(50);
    await simulation.pass(30_000);
    await simulation.pass(10, 2);
    await simulation.kill();
    expect(simulation.requests).toEqual([[0, 1, 2, 3]]);
    expect(simulation.readMs).toHaveLength(36);
  });
});

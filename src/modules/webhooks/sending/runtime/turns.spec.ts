import { BatchSimulation, range } from './testing/batch-simulation.js';

const eventsOf = (tenant: string, count: number) =>
  Array.from({ length: count }, () => ({
    tenant,
    key: undefined,
    type: 't',
    delayMs: 0,
    bytes: 4_000,
  }));

describe('the tenants of a webhook', () => {
  it('go on while more events wait behind a failing key than may have rows', async () => {
    const simulation = new BatchSimulation(20, { lookAhead: 20 });
    simulation.batch = undefined;
    simulation.policy = { ...simulation.policy, ordered: true };
    simulation.reply = ([offset]) => (offset === 0 ? 500 : 200);
    await simulation.takeOver();
    await simulation.add(30, { tenant: 'a', key: 'k' });
    await simulation.pass(1_100, 3);
    await simulation.add(1, { tenant: 'b', key: 'k' });
    const { accepted, reads } = simulation;
    await simulation.pass(1_100, 3);
    const repeatedReads = simulation.reads - reads;
    for (let round = 0; round < 4; round += 1) await simulation.add(30, { tenant: 'b' });
    const passed = simulation.accepted.length;
    simulation.reply = () => 200;
    await simulation.pass(60_000, 9);
    await simulation.kill();
    expect({ accepted, repeatedReads }).toEqual({ accepted: [30], repeatedReads: 0 });
    expect(passed).toBe(121);
    expect(simulation.accepted).toEqual(range(0, 151));
    expect(
      simulation.requests
        .flat()
        .filter((at) => at < 30)
        .slice(-30),
    ).toEqual(range(0, 30));
  });

  it('keep to their own concurrency and rate, also with retries', async () => {
    const simulation = new BatchSimulation();
    simulation.batch = undefined;
    simulation.policy = { ...simulation.policy, perTenant: { concurrency: 1, maxPerSecond: 0.1 } };
    let respond!: (status: number) => void;
    const response = new Promise<number>((resolve) => (respond = resolve));
    simulation.reply = ([offset]) => (offset === 1 ? response : offset === 0 ? 500 : 200);
    await simulation.takeOver();
    await simulation.add(3, { tenant: 'a' });
    await simulation.pass(3_000);
    await simulation.add(1, { tenant: 'b' });
    expect(simulation.requests.flat()).toEqual([0, 3]);
    await simulation.pass(10_000, 4);
    expect(simulation.requests.flat()).toEqual([0, 3, 1]);
    respond(200);
    await simulation.pass(0);
    expect(simulation.requests.flat()).toEqual([0, 3, 1, 0]);
    await simulation.pass(10_000);
    await simulation.kill();
    expect(simulation.accepted).toEqual([1, 2, 3]);
  });

  it('keep to their rate after a slow database has delayed many attempts', async () => {
    const simulation = new BatchSimulation();
    simulation.batch = undefined;
    simulation.reply = () => 500;
    await simulation.takeOver();
    await simulation.add(3, { tenant: 'a' });
    simulation.reply = () => 200;
    simulation.policy = { ...simulation.policy, perTenant: { concurrency: null, maxPerSecond: 1 } };
    const { records } = simulation.store;
    let respond!: () => void;
    const response = new Promise<void>((resolve) => (respond = resolve));
    simulation.store.records = (...query) => response.then(() => records(...query));
    await simulation.crash();
    await simulation.pass(5_000, 4);
    respond();
    await simulation.pass(0);
    expect(simulation.accepted).toHaveLength(1);
    await simulation.pass(1_000, 2);
    await simulation.kill();
    expect(simulation.accepted).toEqual([0, 1, 2]);
  });

  it('take turns', async () => {
    const simulation = new BatchSimulation(1_000, { catchUpBytes: 8_000 });
    simulation.batch = undefined;
    for (const event of [...eventsOf('a', 40), ...eventsOf('b', 1)]) simulation.publish(event);
    let respond!: (status: number) => void;
    const response = new Promise<number>((resolve) => (respond = resolve));
    simulation.reply = () => response;
    await simulation.takeOver();
    await simulation.pass(600, 4);
    respond(200);
    await simulation.pass(0, 3);
    await simulation.kill();
    // Four requests were under way.
    expect(simulation.requests.flat().indexOf(40)).toBeLessThan(8);
    expect(simulation.accepted).toHaveLength(41);
  });
});

import { BatchSimulation } from './testing/batch-simulation.js';

const eventsOf = (tenant: string, count: number) =>
  Array.from({ length: count }, () => ({
    tenant,
    key: undefined,
    type: 't',
    delayMs: 0,
    bytes: 4_000,
  }));

describe('the tenants of a webhook', () => {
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

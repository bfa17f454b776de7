import { setTimeout as pause } from 'node:timers/promises';

import { promise } from '#engine/core/testing/ledger.js';
import { UID } from '#engine/runtime/testing/memory-store.js';
import { DECODED, UNKNOWN_SCHEMA } from '#engine/runtime/testing/simulated-registry.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { BatchSimulation, range } from './testing/batch-simulation.js';

describe('a webhook of a topic that decodes', () => {
  let simulation: BatchSimulation;

  async function start(state: Partial<SubscriptionState> = {}) {
    simulation = new BatchSimulation(1_000, { maxWaitingBytes: 10_000, catchUpBytes: 5_000 });
    simulation.batch = undefined;
    simulation.policy = { ...simulation.policy, ordered: true };
    simulation.state = { ...simulation.state, ...state } as SubscriptionState;
    simulation.registry.isUsed = true;
    await simulation.takeOver();
    await simulation.pass(0);
    return simulation.registry;
  }

  /** Readers pause on real timers. */
  async function until(isDone: () => boolean): Promise<void> {
    while (!isDone()) await pause(1).then(() => simulation.pass(200));
  }

  const sent = (): readonly number[] => simulation.requests.flat();

  afterEach(async () => {
    await simulation.kill();
    const { inWrongForm } = simulation;
    promise(inWrongForm.length === 0, `${inWrongForm.join()} came in the wrong form`);
  });

  it('waits at the first schema that is not cached, without rows, and goes on in order', async () => {
    const registry = await start();
    await simulation.add(1, { schema: 1, key: 'k' });
    registry.state = 'down';
    for (const schema of [1, 2, 1]) void simulation.add(1, { schema, key: 'k' });
    await until(() => registry.waiting.has(UID) && sent().length >= 2);
    await simulation.pass(60_000, 2);
    expect([sent(), simulation.rows]).toEqual([[0, 1], []]);
    // It holds the floor of no other subscription.
    expect(simulation.owner.engine.owned.beyondFloor).toBe(0);
    registry.state = 'up';
    await until(() => sent().length === 4);
    expect([sent(), registry.waiting.size]).toEqual([range(0, 4), 0]);
  });

  it('lets the live reader go on while the registry hangs', async () => {
    const registry = await start();
    registry.state = 'hanging';
    await simulation.add(7, { schema: 1 });
    const [owner] = simulation.owner.engine['owners'].values();
    await until(() => owner!.liveOffset === 7);
    expect(sent()).toEqual([]);
  });

  it("does not wait for the schema of another tenant's event", async () => {
    const registry = await start({ tenant: 'a' });
    registry.state = 'down';
    await simulation.add(1, { schema: 1, tenant: 'b' });
    await simulation.add(1, { tenant: 'a' });
    await simulation.seek(0);
    await until(() => sent().length === 2);
    expect([sent(), registry.waiting.size]).toEqual([[1, 1], 0]);
  });

  it.each([undefined, { maxEvents: 8, maxBytes: 10_000, maxWaitMs: 0 }])(
    'spends no attempt on rows that it cannot decode after a restart, with batches of %j',
    async (batch) => {
      const registry = await start();
      simulation.batch = batch;
      await simulation.change();
      simulation.reply = () => 500;
      await simulation.add(3, { schema: 1, key: 'k' });
      await simulation.pass(1_100);
      const { rows } = simulation;
      const failed = sent().length;
      expect(rows).toHaveLength(3);
      registry.state = 'down';
      await simulation.crash();
      simulation.reply = () => 200;
      await simulation.pass(10_000, 20);
      expect([sent().length, registry.waiting.size]).toEqual([failed, 1]);
      expect([simulation.rows, simulation.owner.subscriber.breakerClosed]).toEqual([rows, true]);
      registry.state = 'up';
      await until(() => simulation.accepted.length === 3);
      expect([sent().slice(failed), registry.waiting.size]).toEqual([range(0, 3), 0]);
    },
  );

  it('stops waiting when it asks for bytes', async () => {
    const registry = await start();
    registry.state = 'down';
    await simulation.add(1, { schema: 1 });
    await until(() => registry.waiting.has(UID));
    simulation.state = { ...simulation.state, raw: true };
    await simulation.change();
    await until(() => sent().length === 1);
    await simulation.add(1, { schema: 2 });
    expect([sent(), registry.waiting.size, registry.decoded]).toEqual([[0, 1], 0, []]);
  });

  it('is filtered by the decoded event', async () => {
    const filter = { exact: { subject: DECODED } };
    await start({ filters: [{ number: 1, from: {}, filter }] });
    await simulation.add(1, { schema: 1 });
    expect(sent()).toEqual([0]);
  });

  it('decodes no more than fits into its memory, however small the records are', async () => {
    const registry = await start();
    registry.jsonBytes = 20_000;
    let respond!: (status: number) => void;
    const response = new Promise<number>((resolve) => (respond = resolve));
    simulation.reply = () => response;
    await simulation.add(30, { schema: 1, key: 'k' });
    expect(new Set(registry.decoded)).toEqual(new Set([0, 1]));
    respond(200);
    await until(() => sent().length === 30);
    expect(sent()).toEqual(range(0, 30));
  });

  it('counts an undecodable event when the receiver has it', async () => {
    const registry = await start();
    await simulation.add(1, { schema: UNKNOWN_SCHEMA });
    await simulation.add(1, { schema: 1 });
    expect([sent(), registry.undecodables]).toEqual([[0, 1], [UID]]);
  });
});

import type { PushPolicy } from './ports.js';
import { BatchSimulation } from './testing/batch-simulation.js';

const HOUR = 3_600_000;
const LETTERS = Array.from({ length: 18 }, (_, offset) => offset);

let hook: BatchSimulation;
afterEach(() => hook.kill());

/** A webhook with room for 4 retried rows. Only its last dead letter has another tenant. */
async function start(policy: Partial<PushPolicy>, key?: string): Promise<void> {
  hook = new BatchSimulation(16);
  hook.batch = undefined;
  hook.policy = { ...hook.policy, schedule: { backoffsMs: [], jitter: 0 } };
  hook.reply = () => 422;
  await hook.takeOver();
  for (const offset of LETTERS) await hook.add(1, { key, tenant: offset < 17 ? 'a' : 'b' });
  hook.policy = { ...hook.policy, schedule: { backoffsMs: [HOUR], jitter: 0 }, ...policy };
  await hook.crash();
  hook.reply = () => 200;
}

async function poll(ms = 0): Promise<void> {
  for (let round = 0; round < 25; round += 1) {
    hook.owner.engine.wake();
    await hook.pass(ms);
  }
}

async function retryDead(): Promise<void> {
  const { model } = hook.store;
  for (const row of model.rows.values()) model.retryDead(row, 'op', hook.now);
  await poll();
}

describe('a manual retry', () => {
  it('keeps a quarter of maxPending in memory, also in a pause and after a crash', async () => {
    await start({ ordered: true }, 'k');
    await hook.change('paused');
    await retryDead();
    await hook.crash();
    await poll();
    expect([...hook.store.model.rows.values()].filter(({ taken }) => taken).length).toBe(4);
    await hook.change('active');
    await poll();
    expect(hook.accepted).toEqual(LETTERS);
  });

  it.each([undefined, 'k'])(
    'passes a tenant that is at its limit, with the key %s',
    async (key) => {
      await start({ perTenant: { concurrency: null, maxPerSecond: 0.001 } }, key);
      await retryDead();
      expect(hook.accepted).toEqual([0, 17]);
      await poll(HOUR);
      expect([hook.accepted, hook.store.model.ended.get('op')]).toEqual([LETTERS, 18]);
    },
  );

  it('keeps its order if the owner dies after taking a portion', async () => {
    await start({ ordered: true }, 'k');
    const { model } = hook.store;
    const late = model.rows.get('i/16')!;
    model.delete(late);
    hook.reply = ([offset]) => (offset === 0 ? 422 : 200);
    await retryDead();
    await hook.kill();
    model.rows.set('i/16', { ...late, state: 'requested', attempts: 0, operationId: 'op' });
    await hook.takeOver();
    await poll();
    expect(hook.accepted).toEqual([17]);
  });

  it.each(['a seek', 'a crash'])(
    'passes a failing key, whose order and time outlast %s',
    async (event) => {
      await start({ ordered: true }, 'k');
      const { model } = hook.store;
      hook.reply = ([offset]) => (offset === 0 ? 422 : 200);
      await retryDead();
      expect([hook.accepted, model.allDelayed.length]).toEqual([[17], 17]);
      const sent = hook.requests.length;
      if (event === 'a seek') await Promise.all([hook.seek(18), poll()]);
      else await hook.crash();
      hook.reply = () => 200;
      await hook.add(1, { key: 'k', tenant: 'a' });
      expect(hook.requests.length).toBe(sent);
      await poll(HOUR);
      expect(hook.requests.slice(sent).flat()).toEqual([...LETTERS.slice(0, 17), 18]);
      expect(hook.owner.subscriber.delayed.hasRows).toBe(false);
    },
  );
});

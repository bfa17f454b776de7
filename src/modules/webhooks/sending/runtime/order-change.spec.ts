import { BatchSimulation } from './testing/batch-simulation.js';

const HOUR = 3_600_000;

let hook: BatchSimulation;
afterEach(() => hook.kill());

/** Two events of the key `k` wait for their retries, outside memory. */
beforeEach(async () => {
  hook = new BatchSimulation(1_000, { keptRetries: 0 });
  hook.batch = undefined;
  hook.policy = { ...hook.policy, schedule: { backoffsMs: [HOUR], jitter: 0 } };
  hook.reply = ([offset]) => (offset! < 2 ? 500 : 200);
  await hook.takeOver();
  await hook.add(2, { key: 'k' });
  hook.policy = { ...hook.policy, ordered: true };
});

describe('a webhook whose order is turned on', () => {
  it.each(['runs', 'is down', 'is paused'])(
    "sends a key's new events after its retries; its owner %s",
    async (owner) => {
      expect(hook.store.model.allDelayed).toHaveLength(2);
      if (owner === 'is paused') await hook.change('paused');
      await (owner === 'is down' ? hook.crash() : hook.change('active'));
      for (const key of 'kl') await hook.add(1, { key });
      await hook.pass(1_000, 3);
      expect(hook.accepted).toEqual([3]);
      hook.reply = () => 200;
      await hook.pass(HOUR, 5);
      expect(hook.requests.flat().slice(-3)).toEqual([0, 1, 2]);
    },
  );

  it('reads on while an outage has disabled it, so that it can save its backlog', async () => {
    hook.state = { ...hook.state, reason: 'failing' };
    await hook.change('disabled');
    await hook.add(1, { key: 'l' });
    await hook.pass(1_000, 3);
    expect(hook.store.model.lane?.order).toMatchObject({ isOn: true });
  });
});

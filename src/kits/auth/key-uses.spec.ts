import type { KeyUse } from '#kafka/contracts/access.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import type { TransportCore } from '#kafka/transport/transport-core.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { KeyUses } from './key-uses.js';

/** What a process sends at its end, after these uses: a key's uid and the second of its use. */
async function sentAfter(uses: readonly (readonly [string, number])[]): Promise<KeyUse[][]> {
  const sent: KeyUse[][] = [];
  const send = async ([{ records }]: [{ records: [{ value: Buffer }] }]) =>
    sent.push((JSON.parse(records[0].value.toString()) as { uses: KeyUse[] }).uses);
  const core = {
    names: { of: () => 'access.requests' },
    signer: { sign: () => 'signature' },
    topics: { ensure: async () => undefined },
    sender: { send },
  } as unknown as TransportCore;
  let nowMs = 0;
  const clock: Clock = { now: () => new Date(nowMs), monotonicMs: () => nowMs };
  const keys = { onChange: () => undefined } as unknown as StateTable<KeyState>;
  const tasks = new TaskRunner();
  const keyUses = new KeyUses(core, clock, keys, tasks);
  for (const [uid, second] of uses) {
    nowMs = second * 1_000;
    keyUses.note(uid);
  }
  await tasks.finish();
  return sent;
}

const use = (uid: string, second: number) => ({ uid, at: new Date(second * 1_000).toISOString() });

describe('the uses of keys', () => {
  it('are noted once a minute, and sent together', async () => {
    const uses = [
      ['a', 0],
      ['b', 0],
      ['a', 59],
      ['b', 60],
    ] as const;
    expect(await sentAfter(uses)).toEqual([[use('a', 0), use('b', 60)]]);
  });

  it('leave out the admin key, which is not stored', async () => {
    expect(await sentAfter([['admin', 0]])).toEqual([]);
  });

  it('are cut into requests of limited size', async () => {
    const uses = Array.from({ length: 5_000 }, (_, n) => [`key-${n}`, 0] as const);
    const requests = await sentAfter(uses);
    expect(requests.flat()).toHaveLength(uses.length);
    for (const each of requests) expect(JSON.stringify(each).length).toBeLessThan(90_000);
  });
});

import pDefer from 'p-defer';

import type { Clock } from '#common/time/clock.js';
import type { TopicDescription } from '#kafka/client/event-log.js';
import { INSTANCE_TTL_SECONDS, type InstanceStore } from '../persistence/instance.store.js';
import type { LeaseStore } from '../persistence/lease.store.js';
import { LeaseKeeper } from './lease-keeper.js';
import { LeaseProof } from './lease-proof.js';
import type { Reader } from './reader.js';
import { defaultStreamLimits } from './stream-limits.js';
import type { TopicWatch } from './topic-watch.js';

/** An object with only the members that the test uses. */
const partial = <Whole>(members: Partial<Record<keyof Whole, unknown>>) =>
  members as unknown as Whole;

describe('the keeper of leases', () => {
  it('wakes the readers that have waited for a check, when a silent database fails it', async () => {
    let nowMs = 0;
    const clock = partial<Clock>({ monotonicMs: () => nowMs });
    const proof = new LeaseProof(clock);
    const [asked, askedAgain, response] = [pDefer(), pDefer(), pDefer()];
    const beats = [asked, askedAgain];
    const heartbeat = () => {
      beats.shift()?.resolve();
      return response.promise;
    };
    const keeper = new LeaseKeeper(
      partial<InstanceStore>({ heartbeat, leave: async () => {} }),
      partial<LeaseStore>({ coordinate: async () => ({ generation: 1, grants: [], moved: [] }) }),
      partial<TopicWatch>({}),
      proof,
      clock,
      { ...defaultStreamLimits, tickMs: 1 },
    );
    const staleAtWakes: boolean[] = [];
    const wake = () => staleAtWakes.push(proof.stale);
    const reader = partial<Reader>({ id: 'a', subscription: { uid: 's', topic: 't' }, wake });
    await keeper.join(reader, partial<TopicDescription>({ partitions: [] }), false);

    await asked.promise;
    nowMs += INSTANCE_TTL_SECONDS * 1000;
    expect(proof.stale).toBe(true);
    response.reject(new Error('Query read timeout'));
    await askedAgain.promise;
    await keeper.stop();
    expect(staleAtWakes).toEqual([false]);
  });
});

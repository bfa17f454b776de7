import type { Demand } from '#model/deliveries/lease-shapes.js';
import { ofQueue, type QueueDelivery } from '../core/queue-delivery.js';
import { mayPrefetch } from '../core/redelivery.js';
import type { LaneLeases } from './lane-leases.js';

/** Other jobs wait this long for the lowest one, whose worker may have died. */
const PATIENCE_MS = 1_000;
/** Since when a lane's lowest job has held the others back. */
const waits = new WeakMap<LaneLeases, { readonly offset: number; readonly since: number }>();

/**
 * Takes a lane's lowest jobs, for a member that must see rising offsets as it did on Kafka. The
 * worker runs each after the one before it, like the followers of one key. So nothing passes a job
 * that the worker still has, because it may be about to release that.
 * @returns undefined if a job has failed or waits for a time. Other keys must then go on.
 */
export function takeInOrder(
  leases: LaneLeases,
  { followers = 0, maxBytes }: Demand,
  now: number,
): QueueDelivery[] | undefined {
  const { lane } = leases;
  const policy = leases.policy();
  if (!policy.allowsPrefetch || !lane.overflow.isEmpty || !lane.delays.keys.isEmpty)
    return undefined;
  lane.advance(now);
  const jobs: QueueDelivery[] = [];
  for (const [each, state] of lane.states.all(now)) {
    const job = ofQueue(each);
    if (job.isRetry || (state !== 'waiting' && state !== 'running')) return undefined;
    jobs.push(job);
  }
  const wanted = new Set<QueueDelivery>();
  const firsts = new Map<unknown, QueueDelivery>();
  // The lane gives its ready jobs in the order in which they have become ready.
  const drawn = new Set<QueueDelivery>();
  const draw = (job: QueueDelivery): boolean => {
    for (let next; !drawn.has(job) && (next = lane.take(now, false));) drawn.add(next);
    return drawn.delete(job);
  };
  let bytes = 0;
  for (const job of jobs.sort((one, other) => one.offset - other.offset)) {
    const mayShare = mayPrefetch(job, policy);
    if ((job.state === 'running' && !drawn.has(job)) || (wanted.size > 0 && !mayShare)) break;
    const line = job.keepsOrder ? job.orderKey : job;
    if (!firsts.has(line) && !draw(job)) break;
    if (!firsts.has(line)) firsts.set(line, job);
    wanted.add(job);
    if (!mayShare || wanted.size > followers || (bytes += job.bytes) >= maxBytes) break;
  }
  for (const job of [...drawn].toReversed()) lane.jobs.putBack(job, job.due ?? now);
  if (wanted.size === 0 && jobs.length > 0) {
    const { offset } = jobs[0]!;
    if (waits.get(leases)?.offset !== offset) waits.set(leases, { offset, since: now });
    return Math.abs(now - waits.get(leases)!.since) > PATIENCE_MS ? undefined : [];
  }
  const taken = [...firsts.values()].flatMap((first) => [
    first,
    ...lane.takeFollowers(first, wanted.size, (next) => wanted.has(next)),
  ]);
  return taken.sort((one, other) => one.offset - other.offset);
}

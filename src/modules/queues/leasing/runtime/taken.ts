import { retryOptionsOf } from '#model/events/retry-options.js';
import type { QueueDelivery } from '../core/queue-delivery.js';
import { comesAlone, mayPrefetch } from '../core/redelivery.js';
import type { LaneLeases } from './lane-leases.js';

/** Deliveries that were chosen from one lane for a worker's response, but are not leased yet. */
export interface Taken {
  readonly leases: LaneLeases;
  readonly deliveries: readonly QueueDelivery[];
  /** The deliveries that must run after the preceding one in the list, which has the same key. */
  readonly followers?: ReadonlySet<QueueDelivery>;
}

/**
 * Adds followers: the next jobs of each taken job's key, listed directly after that job. Otherwise
 * each job of a key would have to wait until the ack of the previous one is saved
 * (docs/design/engine.md#the-order-of-a-key).
 * @param most how many followers it may add, for all keys together
 */
export function withFollowers(
  taken: readonly Taken[],
  most: number,
  mayFollow: (delivery: QueueDelivery) => boolean,
): Taken[] {
  const leads = ({ lane }: LaneLeases, each: QueueDelivery): boolean =>
    lane.hasFollowers(each) && mayFollow(each);
  let lines = 0;
  for (const { leases, deliveries } of taken)
    for (const each of deliveries) if (leads(leases, each)) lines += 1;
  return taken.map(({ leases, deliveries: firsts }) => {
    const followers = new Set<QueueDelivery>();
    const deliveries = firsts.flatMap((first) => {
      if (!leads(leases, first)) return first;
      const line = leases.lane.takeFollowers(first, Math.ceil(most / lines), mayFollow);
      lines -= 1;
      most -= line.length;
      for (const each of line) followers.add(each);
      return [first, ...line];
    });
    return { leases, deliveries, followers };
  });
}

/**
 * Of the jobs chosen for a response, returns those that can still be leased: they are loaded, and
 * have not ended meanwhile. A follower (a later job of the same key) needs the job before it to be
 * leased too.
 */
export function grantable({ leases, deliveries, followers }: Taken): QueueDelivery[] {
  let mayFollow = false;
  return deliveries.filter((each) => {
    mayFollow = leases.mayGrant(each) && (mayFollow || !followers?.has(each));
    return mayFollow;
  });
}

/**
 * Loads the records that are not in memory, until the response has `maxBytes`.
 * @returns the lanes in which a load failed
 */
export async function loadRecords(
  taken: readonly Taken[],
  maxBytes: number,
): Promise<ReadonlySet<LaneLeases>> {
  const failed = new Set<LaneLeases>();
  let bytes = 0;
  for (const { leases, deliveries } of taken) {
    const load = leases.loaderOf(deliveries, maxBytes - bytes);
    for (const delivery of deliveries) {
      if (bytes >= maxBytes) return failed;
      const mustLoad = !leases.owned.decoding.isLoaded(delivery) && !failed.has(leases);
      if (mustLoad && !(await load(delivery))) failed.add(leases);
      bytes += delivery.bytes;
    }
  }
  return failed;
}

/**
 * Reads the retry options set on the loaded events. These may forbid prefetching a job or sharing
 * its response, although the queue's settings allowed that when it was taken.
 * @param slots how many jobs the worker can start at once
 * @returns how many of the deliveries, from the first on, the response may have
 */
export function applyOptions(taken: readonly Taken[], slots: number): number {
  let count = 0;
  let most = Infinity;
  for (const each of taken) {
    const { leases, followers } = each;
    const policy = leases.policy();
    for (const delivery of grantable(each)) {
      delivery.retry ??= retryOptionsOf(leases.owned.eventOf(delivery).event);
      if (delivery.retry && !mayPrefetch(delivery, policy))
        most = Math.min(most, slots, comesAlone(delivery, policy) ? 1 : Infinity);
      // A follower always waits in the worker like a prefetched job, even if a slot is free.
      if (most < Infinity && followers?.has(delivery)) return count;
      if (count >= most) return count;
      count += 1;
    }
  }
  return count;
}

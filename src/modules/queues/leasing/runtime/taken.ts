import { retryOptionsOf } from '#model/events/retry-options.js';
import type { QueueDelivery } from '../core/queue-delivery.js';
import { comesAlone, mayPrefetch } from '../core/redelivery.js';
import type { LaneLeases } from './lane-leases.js';

/** Deliveries that were taken out of one lane for a worker. */
export interface Taken {
  readonly leases: LaneLeases;
  readonly deliveries: readonly QueueDelivery[];
  /** Those of them that must run after the one before them. */
  readonly followers?: ReadonlySet<QueueDelivery>;
}

/**
 * Adds the deliveries that wait behind the taken ones, and puts each line directly after its first.
 * Otherwise each job of a key would wait for the saved ack of the last (ADR 331).
 * @param most how many it may add. The lines share that number.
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

/** The taken deliveries that can be leased. A follower can only if the one before it can. */
export function grantable({ leases, deliveries, followers }: Taken): QueueDelivery[] {
  let mayFollow = false;
  return deliveries.filter((each) => {
    mayFollow = leases.mayGrant(each) && (mayFollow || !followers?.has(each));
    return mayFollow;
  });
}

/** Loads missing records until there are enough bytes. @returns the lanes in which that failed */
export async function loadRecords(
  taken: readonly Taken[],
  maxBytes: number,
): Promise<ReadonlySet<LaneLeases>> {
  const failed = new Set<LaneLeases>();
  let bytes = 0;
  for (const { leases, deliveries } of taken) {
    for (const delivery of deliveries) {
      if (bytes >= maxBytes) return failed;
      const mustLoad = !leases.owned.decoding.isLoaded(delivery) && !failed.has(leases);
      if (mustLoad && !(await leases.load(delivery))) failed.add(leases);
      bytes += delivery.bytes;
    }
  }
  return failed;
}

/**
 * Reads the options of the loaded deliveries. They may forbid what the queue's settings allowed
 * when the deliveries were taken.
 * @param slots the worker's free places
 * @returns how many of the first ones the response may have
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
        most = Math.min(most, comesAlone(delivery, policy) ? 1 : slots);
      // A follower waits in the worker, even if that has a free place.
      if (most < Infinity && followers?.has(delivery)) return count;
      if (count >= most) return count;
      count += 1;
    }
  }
  return count;
}

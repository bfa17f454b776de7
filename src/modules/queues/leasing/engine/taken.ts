import { retryOptionsOf } from '#common/events/retry-options.js';
import type { QueueDelivery } from '../core/queue-delivery.js';
import { comesAlone, mayPrefetch } from '../core/redelivery.js';
import type { LaneLeases } from './lane-leases.js';

/** Deliveries that were taken out of one lane for a worker. */
export interface Taken {
  readonly leases: LaneLeases;
  readonly deliveries: readonly QueueDelivery[];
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
 * @param places the worker's free places
 * @returns how many of the first ones the response may have
 */
export function applyOptions(taken: readonly Taken[], places: number): number {
  let count = 0;
  let most = Infinity;
  for (const { leases, deliveries } of taken) {
    const policy = leases.policy();
    for (const delivery of deliveries) {
      if (!leases.mayGrant(delivery)) continue;
      delivery.retry ??= retryOptionsOf(leases.owned.eventOf(delivery).event);
      if (delivery.retry && !mayPrefetch(delivery, policy))
        most = Math.min(most, comesAlone(delivery, policy) ? 1 : places);
      if (count >= most) return count;
      count += 1;
    }
  }
  return count;
}

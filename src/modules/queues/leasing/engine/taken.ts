import type { QueueDelivery } from '../core/queue-delivery.js';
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

import { DueHeap } from '#engine/core/due-heap.js';
import type { LeaseGroup, QueueDelivery } from './queue-delivery.js';

/**
 * The running leases of a lane, ordered by when they expire. The leases of one response expire
 * together, so they share one entry in the heap. Times are Unix milliseconds. Pure.
 */
export class LeaseEnds {
  private readonly groups = new DueHeap<LeaseGroup>();
  private newest: LeaseGroup | undefined;
  private count = 0;

  get size(): number {
    return this.count;
  }

  /** When the next lease expires, or undefined if no lease is running. */
  get next(): number | undefined {
    return this.groups.nextDue;
  }

  /** The leased deliveries for which `fits` returns true. */
  filter(fits: (delivery: QueueDelivery) => boolean): QueueDelivery[] {
    const found: QueueDelivery[] = [];
    for (const { members } of this.groups.items)
      for (const each of members) if (each !== undefined && fits(each)) found.push(each);
    return found;
  }

  /** Adds a lease, or changes its end. */
  set(delivery: QueueDelivery, until: number): void {
    this.delete(delivery);
    const group = this.groupOf(until);
    delivery.leaseGroup = group;
    delivery.indexInGroup = group.members.push(delivery) - 1;
    group.size += 1;
    this.count += 1;
  }

  delete(delivery: QueueDelivery): void {
    const group = delivery.leaseGroup;
    if (group === undefined) return;
    delivery.leaseGroup = undefined;
    group.members[delivery.indexInGroup] = undefined;
    group.size -= 1;
    this.count -= 1;
    if (group.size === 0) this.groups.delete(group);
  }

  /**
   * Removes and returns a delivery whose lease has run out. Within a group, the delivery that was
   * leased last comes first.
   */
  take(now: number): QueueDelivery | undefined {
    const group = this.groups.first;
    if (group === undefined || group.until > now) return undefined;
    const { members } = group;
    while (members.at(-1) === undefined) members.pop();
    const delivery = members.at(-1)!;
    this.delete(delivery);
    return delivery;
  }

  private groupOf(until: number): LeaseGroup {
    if (this.newest?.until !== until || this.newest.size === 0) {
      this.newest = { until, members: [], size: 0 };
      this.groups.set(this.newest, until);
    }
    return this.newest;
  }
}

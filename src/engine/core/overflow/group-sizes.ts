import type { Scope } from '../limits/limit-group.js';
import type { GroupedEvent } from '../order-key.js';
import { groupOf } from './overflow-range.js';

/** Counts the deliveries that a lane has of each tenant, or of each key. Pure. */
export class GroupSizes {
  private readonly groups = new Map<string | undefined, Set<GroupedEvent>>();

  constructor(private readonly scope: Scope) {}

  of(name: string): number {
    return this.groups.get(name)?.size ?? 0;
  }

  /** Counts a delivery, unless it counts already. */
  add(delivery: GroupedEvent): void {
    const name = groupOf(this.scope, delivery);
    if (name === undefined) return;
    this.groups.set(name, (this.groups.get(name) ?? new Set<GroupedEvent>()).add(delivery));
  }

  delete(delivery: GroupedEvent): void {
    if (this.groups.size === 0) return;
    const name = groupOf(this.scope, delivery);
    const members = this.groups.get(name);
    if (members?.delete(delivery) && members.size === 0) this.groups.delete(name);
  }
}

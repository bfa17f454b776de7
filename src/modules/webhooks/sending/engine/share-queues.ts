/** A subscriber that can wait for room. */
interface Waiter {
  readonly state: { readonly tenant: string | null };
  /** @returns whether it started an attempt */
  pump(): boolean;
}

/**
 * The subscribers of each tenant that found its share of attempts used up, longest wait first.
 * Without this order, a subscriber would take again each place that it frees.
 */
export class ShareQueues {
  private readonly byTenant = new Map<string | null, Set<Waiter>>();

  /** Adds a subscriber at the end, unless it waits already. */
  join(waiter: Waiter): void {
    const { tenant } = waiter.state;
    this.byTenant.set(tenant, (this.byTenant.get(tenant) ?? new Set<Waiter>()).add(waiter));
  }

  leave(waiter: Waiter): void {
    const { tenant } = waiter.state;
    const queue = this.byTenant.get(tenant);
    queue?.delete(waiter);
    if (queue?.size === 0) this.byTenant.delete(tenant);
  }

  /** Offers the place that a subscriber has freed to the first of its siblings that wants one. */
  passOn(from: Waiter): void {
    const queue = this.byTenant.get(from.state.tenant);
    if (queue === undefined) return;
    queue.delete(from);
    for (const sibling of queue) {
      queue.delete(sibling);
      // A sibling that is refused again joins at the end. So no call walks the whole queue.
      if (sibling.pump() || queue.has(sibling)) return;
    }
  }
}

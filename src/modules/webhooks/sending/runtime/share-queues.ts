/** A subscriber that can wait for its tenant's quota. */
interface Waiter {
  readonly state: { readonly tenant: string | null };
  /**
   * Starts the attempts that may start now.
   * @returns whether it started any
   */
  pump(): boolean;
}

/**
 * The subscribers that wait because their tenant's share of the request quota is used up, longest
 * wait first. Without this order, a subscriber would take back each slot that it frees, and starve
 * the others.
 */
export class ShareQueues {
  private readonly byTenant = new Map<string | null, Set<Waiter>>();

  /** Adds a subscriber at the end of its tenant's queue, unless it waits already. */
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

  /**
   * Offers the slot of the tenant's request quota that `from` has just freed to the tenant's other
   * waiting subscribers, longest wait first. Otherwise `from` would take it again at once.
   */
  passOn(from: Waiter): void {
    const queue = this.byTenant.get(from.state.tenant);
    if (queue === undefined) return;
    queue.delete(from);
    for (const sibling of queue) {
      queue.delete(sibling);
      // A sibling that the quota refuses joins the queue again. Stop then, or the loop never ends.
      if (sibling.pump() || queue.has(sibling)) return;
    }
  }
}

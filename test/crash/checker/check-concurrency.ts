/** A lease, as its worker knows it. */
export interface HeldLease {
  readonly receipt: string;
  readonly key: string;
  readonly tenant?: string | undefined;
  /** Unix milliseconds. */
  readonly endsAt: number;
}

/**
 * Checks the concurrency of each tenant and key. A worker holds a lease from the response until it
 * first sends a result, or until the lease's time ends. No crash of Millrace ends it sooner.
 */
export class ConcurrencyChecker {
  readonly faults = new Set<string>();
  private readonly held = new Map<string, HeldLease>();

  constructor(private readonly most: { readonly tenant: number; readonly key: number }) {}

  received(lease: HeldLease, now: number): void {
    this.held.set(lease.receipt, lease);
    for (const { receipt, endsAt } of this.held.values())
      if (endsAt <= now) this.held.delete(receipt);
    for (const scope of ['tenant', 'key'] as const) {
      const { length } = [...this.held.values()].filter((each) => each[scope] === lease[scope]);
      if (length > this.most[scope]) this.faults.add(`concurrency: ${length} of ${lease[scope]}`);
    }
  }

  settling(receipt: string): void {
    this.held.delete(receipt);
  }
}

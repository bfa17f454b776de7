/** A queue's bucket holds one token, and those of this time. */
const BURST_MS = 900;
/** A check covers this many of a tenant's newest leases. */
const REMEMBERED = 200;

/** A lease that began between two monotonic times, in milliseconds. */
export interface TimedLease {
  readonly tenant?: string | undefined;
  /** Differs after each restart or handover. */
  readonly owner: string;
  readonly askedAt: number;
  readonly cameAt: number;
}

/**
 * Checks a queue's `perTenant.maxPerSecond`. A period counts only the leases whose request and
 * response both lie in it, so a slow worker cannot make them seem faster. Each new owner may add one.
 */
export class RateChecker {
  readonly faults = new Set<string>();
  private readonly newest = new Map<string, TimedLease[]>();

  constructor(private readonly perSecond: number | null = null) {}

  /** Call it in the order of the responses. */
  received(lease: TimedLease): void {
    const { tenant, cameAt } = lease;
    if (this.perSecond === null || tenant === undefined) return;
    const leases = [lease, ...(this.newest.get(tenant) ?? [])].sort(
      (a, b) => b.askedAt - a.askedAt,
    );
    this.newest.set(tenant, leases.slice(0, REMEMBERED));
    const owners = new Set<string>();
    for (const [at, { owner, askedAt }] of leases.entries()) {
      const tokens =
        owners.add(owner).size + ((BURST_MS + cameAt - askedAt) * this.perSecond) / 1_000;
      if (at + 1 > tokens) this.faults.add(`rate: ${tenant} got too many messages`);
    }
  }
}

/** Divides a webhook's `maxInFlight` among its owners (ADR 252). Pure. Times are milliseconds. */

/** A holder that waits for a place claims at least this often. */
export const LONGEST_POLL_MS = 1_000;
/** A holder that has not claimed for this long wants no further places. */
const WANTS_FOR_MS = 3 * LONGEST_POLL_MS;

/** Replaces a holder's former claim to the places of a subscription. */
export interface SlotClaim {
  readonly uid: string;
  readonly holder: string;
  /** The places of all holders together. */
  readonly limit: number;
  /** The holder keeps the places of its running requests in any case. */
  readonly running: number;
  /** Includes the running requests. 0: the holder starts no more. */
  readonly wanted: number;
  /** The places become free after this time, in case the holder has died. */
  readonly leaseMs: number;
}

/** The places that a holder has and wants. The store keeps these field names. */
interface Holding {
  readonly held: number;
  readonly wanted: number;
  /** The time of its last claim. */
  readonly at: number;
  /** The end of its lease. */
  readonly until: number;
  /** The time of its last grant, or else of its first claim. */
  readonly since: number;
}

/** The holders of one subscription's places, by their ids. */
export type Holders = Readonly<Record<string, Holding>>;

/**
 * Applies a claim. Each other holder keeps what it holds, and up to an equal part of the limit if it
 * wants that. The part is rounded up for those that have waited longer than the claimant, so holders
 * take turns even at one place.
 * @returns up to how many requests the claimant may run, and all holders afterwards
 */
export function applyClaim(
  holders: Holders,
  { holder, limit, running, wanted, leaseMs }: SlotClaim,
  now: number,
): { readonly granted: number; readonly holders: Holders } {
  const live = Object.entries(holders).filter(([, { until }]) => now < until);
  const { [holder]: own, ...others } = Object.fromEntries(live);
  const waitsSince = own?.since ?? Infinity;
  const wantsOf = (other: Holding): number => (now < other.at + WANTS_FOR_MS ? other.wanted : 0);
  const part = limit / (1 + Object.values(others).filter((other) => wantsOf(other) > 0).length);
  let free = limit;
  for (const other of Object.values(others)) {
    const share = other.since < waitsSince ? Math.ceil(part) : Math.floor(part);
    free -= Math.max(other.held, Math.min(wantsOf(other), share));
  }
  const granted = Math.max(0, Math.min(wanted, free));
  if (running + wanted === 0) return { granted, holders: others };
  const since = granted > 0 ? now : (own?.since ?? now);
  const holding = {
    held: Math.max(running, granted),
    wanted,
    at: now,
    until: now + leaseMs,
    since,
  };
  return { granted, holders: { ...others, [holder]: holding } };
}

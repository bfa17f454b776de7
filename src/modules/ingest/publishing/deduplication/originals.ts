import { groupBy } from '#common/collections/group-by.js';
import { IdempotencyKeyReused } from '#shared/publishing/idempotency-key.js';
import type { Identity, Original, Place } from '../../domain/deduplication.js';
import { LEASE_MS, markOf } from './claim-terms.js';
import type { ClaimStore, HeldClaim, SearchRange, TopicLog } from './ports.js';

/** A living publisher has mostly saved its receipt by then, which spares the search. */
const SEARCH_AFTER_MS = 250;

const rangeOf = ({ place, partition, fromOffset }: HeldClaim): Omit<SearchRange, 'ageMs'> =>
  place === undefined
    ? { partition, from: fromOffset }
    : { partition: place.partition, from: place.offset, to: place.offset + 1 };

/** Whether the claim's holder can still store the event. */
const isLeased = ({ place, ageMs }: HeldClaim): boolean => place === undefined && ageMs < LEASE_MS;

/** Finds out for one request which of its events other requests have stored. */
export class Originals {
  /** The events that are surely in the log, by the key of their identity. */
  readonly found = new Map<string, Original>();
  /** The marks that were looked for during their lease. The next search comes after it. */
  private readonly searched = new Set<string>();

  /** @param onTakeover gets the number of claims that were released for lack of their event */
  constructor(
    private readonly store: ClaimStore,
    private readonly log: TopicLog,
    private readonly onTakeover: (claims: number) => void,
  ) {}

  /**
   * Looks at the claims on these identities. Notes the events that are stored, and releases claims
   * that have expired or will never have an event.
   * @param waitedMs since the request arrived
   * @returns false if another request may still store one of the events
   * @throws IdempotencyKeyReused
   */
  async decide(identities: readonly Identity[], waitedMs: number): Promise<boolean> {
    const open = identities.filter(({ key }) => !this.found.has(key));
    const wanted = new Map(open.map((identity) => [identity.key, identity]));
    // The claims are read before the log. So a search sees all that an ended lease has stored.
    const held = await this.store.find([...wanted.keys()]);
    const isInWindow = ({ key, ageMs, windowSeconds }: HeldClaim): boolean =>
      ageMs - waitedMs < Math.min(windowSeconds, wanted.get(key)!.windowSeconds) * 1_000;
    for (const [{ key, eventId, fingerprint }, place] of await this.locate(
      held.filter(isInWindow),
    )) {
      if (fingerprint !== wanted.get(key)!.fingerprint) throw new IdempotencyKeyReused();
      this.found.set(key, { ...place, eventId });
    }
    const missing = held.filter(({ key }) => !this.found.has(key));
    const ended = missing.filter((claim) => !isLeased(claim) || !isInWindow(claim));
    await this.store.release(ended);
    this.onTakeover(ended.filter(isInWindow).length);
    return ended.length === missing.length;
  }

  private async locate(claims: readonly HeldClaim[]): Promise<ReadonlyMap<HeldClaim, Place>> {
    const places = await this.confirmed(claims);
    const doubtful = claims.filter((claim) => !places.has(claim) && this.isSearchDue(claim));
    for (const group of groupBy(doubtful, (claim) => JSON.stringify(rangeOf(claim))).values()) {
      const marks = group.map(({ attempt, index }) => markOf(attempt, index));
      const ageMs = Math.min(...group.map((claim) => claim.ageMs));
      const records = await this.log.search({ ...rangeOf(group[0]!), ageMs }, new Set(marks));
      marks.forEach((mark, at) => {
        const place = records.get(mark);
        if (place === undefined) this.searched.add(mark);
        else places.set(group[at]!, place);
      });
    }
    return places;
  }

  /** A receipt is enough, also after retention or compaction, unless the log was truncated. */
  private async confirmed(claims: readonly HeldClaim[]): Promise<Map<HeldClaim, Place>> {
    const places = new Map<HeldClaim, Place>();
    const intactUntil = new Map<string, number>();
    for (const claim of claims) {
      if (claim.place === undefined) continue;
      const { partition, offset, leaderEpoch } = claim.place;
      const epoch = `${partition}/${leaderEpoch}`;
      const end = intactUntil.get(epoch) ?? (await this.log.intactUntil(partition, leaderEpoch));
      intactUntil.set(epoch, end);
      if (offset < end) places.set(claim, claim.place);
    }
    return places;
  }

  private isSearchDue(claim: HeldClaim): boolean {
    if (!isLeased(claim)) return true;
    return claim.ageMs >= SEARCH_AFTER_MS && !this.searched.has(markOf(claim.attempt, claim.index));
  }
}

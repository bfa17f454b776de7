/** Divides the space for stored failures among tenants and subscriptions (ADR 270). Pure. */
import type { StorageLevel } from '#kits/subscriptions/domain/failure-storage.js';
import { groupBy } from '#lib/collections/group-by.js';
import { shareOf } from '#lib/quota/quota.js';

/** The bytes of one tenant's failures in one subscription. */
export interface FailureUse {
  readonly uid: string;
  /** Empty: the events have no tenant, or the subscription does not tell tenants apart. */
  readonly tenant: string;
  readonly bytes: number;
}

/** A subscription whose failures take half of a share, or more. */
export interface FailureShare {
  readonly level: StorageLevel;
  /** With `tenants-full`: the tenants whose new events wait. */
  readonly tenants: ReadonlySet<string>;
}

/** By the uids of subscriptions. */
export type FailureShares = ReadonlyMap<string, FailureShare>;

/** Parts of a share. A stop ends below the share, so that single retries do not make it flap. */
const PARTS = { warns: 0.5, resumes: 0.9, stops: 1 };
/** While failures take less than this part of the capacity, nobody gets a warning. */
export const QUIET_PART = 1 / 4;
/** Each stopped tenant is a flood in the row of each lane. */
const MOST_TENANTS = 1_000;

const sumOf = (uses: readonly FailureUse[]): number =>
  uses.reduce((sum, { bytes }) => sum + bytes, 0);

/**
 * The holders are tenants with their own subscriptions inside, and subscriptions for all tenants
 * with these tenants inside.
 * @param ownerOf the tenant that owns a subscription; null: the operator
 * @param before the last result
 */
export function divideFailures(
  uses: readonly FailureUse[],
  capacity: number,
  ownerOf: (uid: string) => string | null,
  before: FailureShares,
): FailureShares {
  const few = Math.max(65_536, capacity / 10_000);
  const total = sumOf(uses);
  const holders = groupBy(uses, ({ uid }) => (ownerOf(uid) === null ? uid : `/${ownerOf(uid)}`));
  const shares = new Map<string, { level: StorageLevel; tenants: Set<string> }>();
  for (const all of holders.values()) {
    const held = sumOf(all);
    if (held < few * PARTS.warns) continue;
    const inner = ownerOf(all[0]!.uid) === null ? all : bySubscription(all);
    const beyond = (part: number): readonly FailureUse[] => {
      const limit = Math.max(few * part, shareOf(capacity, total - held, holders.size, part));
      // A limit can shrink below what one tenant holds. The others must still have their shares.
      const counted = (bytes: number): number => Math.min(bytes, shareOf(limit, 0, inner.length));
      const taken = inner.reduce((sum, { bytes }) => sum + counted(bytes), 0);
      const large = inner.filter(
        ({ bytes }) =>
          bytes >= Math.max(few * part, shareOf(limit, taken - counted(bytes), inner.length)),
      );
      // Many small ones can fill the share too.
      return held - sumOf(large) < limit ? large : bySubscription(all);
    };
    const wasStopped = ({ uid, tenant }: FailureUse) =>
      tenant === '' ? before.get(uid)?.level === 'full' : before.get(uid)?.tenants.has(tenant);
    const stopped = [...beyond(PARTS.stops), ...beyond(PARTS.resumes).filter(wasStopped)];
    for (const { uid } of beyond(PARTS.warns))
      shares.set(uid, { level: 'low', tenants: new Set() });
    for (const [uid, own] of groupBy(stopped, (use) => use.uid)) {
      const tenants = new Set(own.map(({ tenant }) => tenant).sort());
      if (tenants.has('') || tenants.size > MOST_TENANTS) tenants.clear();
      shares.set(uid, { level: tenants.size === 0 ? 'full' : 'tenants-full', tenants });
    }
  }
  return shares;
}

const bySubscription = (uses: readonly FailureUse[]): readonly FailureUse[] =>
  [...groupBy(uses, ({ uid }) => uid)].map(([uid, own]) => ({
    uid,
    tenant: '',
    bytes: sumOf(own),
  }));

import type { DataSource } from 'typeorm';

import {
  OF_KNOWN_SUBSCRIPTION,
  withSubscriptionsKept,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { isRecent } from '#lib/database/deadlines.js';
import type { LimitedGroup, LimitStats } from '#model/deliveries/limit-stats.js';
import type { FlowSettings } from '#model/subscriptions/flow-settings.js';
import type { PartitionName } from '../core/checkpoint.js';
import { RENEW_HELD_MS, type LimitReport } from '../runtime/limit-watch.js';
import { largestGroups } from '../status/limit-waits.js';
import { containsOffset, packOffsets } from './packed-offsets.js';

/** SQL: whether a report's waits are current. They expire unless the owner keeps renewing them. */
const GOES_ON = isRecent('r.seen_at', 10);
/**
 * SQL: whether `held_by`, the reason why a subscription may not send at all, is still current. It
 * stays valid long enough to survive one failed renewal.
 */
const STILL_HELD = isRecent('seen_at', (2 * RENEW_HELD_MS) / 1_000 + 5);
const TIMES = ['limited_at', 'only_limited_at', 'without_tenant_at', 'without_key_at'];

/** SQL: the column of a status row with the limit that the event waits for. */
export const AWAITED_LIMIT = `(
  SELECT o.key FROM limit_reports r, json_each_text(r.offsets) o
  WHERE r.subscription_uid = asked.uid AND r.topic = asked.topic AND r.partition = asked.partition
    AND ${GOES_ON}
    AND ${containsOffset('o.value::bigint[]', 'asked."offset"')} LIMIT 1) AS "awaitedLimit"`;

/** SQL: the `BacklogFacts` about the limits of the subscriptions `$1`. */
export const LIMIT_FACTS = `
  SELECT subscription_uid AS uid, topic, json_object_agg(partition, limited_at) AS "limitedAt",
    max(only_limited_at) AS "onlyLimitedAt", max(without_key_at) AS "withoutKeyAt",
    min(held_by) FILTER (WHERE ${STILL_HELD}) AS "heldBy"
  FROM limit_reports WHERE subscription_uid = ANY ($1) GROUP BY 1, 2`;

/**
 * Returns a fingerprint of a report in which no event waits for a tenant's or key's limit. Such a
 * report is not written again until its fingerprint changes, which happens periodically if it has
 * `heldBy` (the reason why the subscription may not send at all), because that reason expires
 * unless it is renewed. Returns an empty string for other reports, which are always written.
 */
function idleText(report: LimitReport): string {
  if (report.limited > 0) return '';
  const period = Math.floor(performance.now() / RENEW_HELD_MS);
  return JSON.stringify(report.heldBy ? { ...report, limitedAt: period } : report);
}

function rowOf(report: LimitReport) {
  const packed = Object.entries(report.offsets).map(([limit, offsets]) => [
    limit,
    `{${packOffsets(offsets.toSorted((a, b) => a - b))}}`,
  ]);
  const offsets = JSON.stringify(Object.fromEntries(packed));
  return { ...report, groups: JSON.stringify(report.groups), offsets };
}

/**
 * Stores which tenants, keys and events wait for which limit. Only a partition's owner knows that,
 * and the table lets every other process report it too.
 */
export class LimitReportStore {
  /** The `idleText` of the reports that this process has stored and need not write again. */
  private idle = new Set<string>();
  /** The subscriptions whose last reports had events waiting for a limit. */
  private uids = new Set<string>();

  constructor(private readonly dataSource: DataSource) {}

  /**
   * Whether this process last reported that events of the subscription wait for a limit. If so, it
   * must report again even if the limits have been removed, to clear those waits.
   */
  hasWaitsOf(uid: string): boolean {
    return this.uids.has(uid);
  }

  /**
   * Stores what waits for which limit in each lane, replacing the lane's previous report even if a
   * former owner wrote it. An unchanged report without such waits is not written again.
   */
  async put(reports: readonly LimitReport[]): Promise<void> {
    const idle = reports.map(idleText);
    const rows = reports.filter((_, at) => !this.idle.has(idle[at]!)).map(rowOf);
    // After a failure, the table may have the old reports or the new ones.
    this.idle.clear();
    if (rows.length > 0) await this.upsert(rows);
    this.idle = new Set(idle.filter(Boolean));
    this.uids = new Set(reports.flatMap(({ uid, limited }) => (limited > 0 ? [uid] : [])));
  }

  /**
   * Reads the part of a subscription's stats about `perTenant`, `perKey` and `debounce`: what waits
   * for a limit, and when an event last lacked the tenant or key that a setting needs. If none of
   * the three is set, it makes no query.
   */
  async stats(uid: string, { perTenant, perKey, debounce }: FlowSettings): Promise<LimitStats> {
    if (!(perTenant || perKey || debounce)) return {};
    const rows = await this.dataSource.query<(LimitReport & { goesOn: boolean })[]>(
      `SELECT limited, groups, ${GOES_ON} AS "goesOn",
         max(without_tenant_at) OVER () AS "withoutTenantAt",
         max(without_key_at) OVER () AS "withoutKeyAt"
       FROM limit_reports r WHERE subscription_uid = $1`,
      [uid],
    );
    const present = rows.filter(({ goesOn }) => goesOn);
    return {
      ...((perTenant || perKey) && {
        limited: present.reduce((sum, { limited }) => sum + limited, 0),
        limitedGroups: largestGroups(present.flatMap(({ groups }) => groups)),
      }),
      lastWithoutTenantAt: iso(perTenant && rows[0]?.withoutTenantAt),
      lastWithoutKeyAt: iso((perKey || debounce) && rows[0]?.withoutKeyAt),
    };
  }

  /**
   * The tenants and keys with the most events waiting for a limit in one partition. The status of
   * an event that is still in the log uses them to name its limit, because reports list only the
   * offsets of events in memory.
   */
  async groups(uid: string, { topic, partition }: PartitionName): Promise<readonly LimitedGroup[]> {
    const [row] = await this.dataSource.query<Pick<LimitReport, 'groups'>[]>(
      `SELECT groups FROM limit_reports r
       WHERE subscription_uid = $1 AND partition = $2 AND topic = $3 AND ${GOES_ON}`,
      [uid, partition, topic],
    );
    return row?.groups ?? [];
  }

  private upsert(rows: readonly ReturnType<typeof rowOf>[]): Promise<void> {
    const columns = `subscription_uid, partition, limited, groups, offsets, ${TIMES}, topic, held_by`;
    return withSubscriptionsKept(this.dataSource, async (manager) => {
      await manager.query(
        `INSERT INTO limit_reports AS r (${columns})
         SELECT * FROM unnest($1::uuid[], $2::int[], $3::int[], $4::json[], $5::json[],
           $6::float8[], $7::float8[], $8::float8[], $9::float8[], $10::text[], $11::text[])
           AS w (${columns})
         WHERE ${OF_KNOWN_SUBSCRIPTION} ORDER BY subscription_uid, partition, topic
         ON CONFLICT (subscription_uid, partition, topic) DO UPDATE
         SET limited = excluded.limited, groups = excluded.groups, offsets = excluded.offsets,
           seen_at = excluded.seen_at, held_by = excluded.held_by,
           ${TIMES.map((time) => `${time} = greatest(excluded.${time}, r.${time})`)}`,
        [
          ...columnsOf(rows, 'uid', 'partition', 'limited', 'groups', 'offsets'),
          ...columnsOf(rows, 'limitedAt', 'onlyLimitedAt', 'withoutTenantAt', 'withoutKeyAt'),
          ...columnsOf(rows, 'topic', 'heldBy'),
        ],
      );
    });
  }
}

const iso = (ms: number | null | undefined) =>
  ms == null ? undefined : new Date(ms).toISOString();

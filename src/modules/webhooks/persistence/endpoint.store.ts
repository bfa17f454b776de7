import type { DataSource } from 'typeorm';

import {
  OF_KNOWN_SUBSCRIPTION,
  withSubscriptionsKept,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type { AttemptFault, EndpointHealth } from '#model/deliveries/delivery-shapes.js';
import type { EndpointChanges } from '../domain/endpoint-watch.js';

interface EndpointRow {
  readonly failingSince: Date | null;
  readonly failedAt: Date;
  readonly error: AttemptFault;
}

/** The last failure of an active subscription that one process has seen. */
export interface CountedFailure {
  readonly uid: string;
  readonly at: Date;
  /** The encrypted URL. If this text changes, the time towards disabling the endpoint restarts. */
  readonly url: string;
  /** When the subscription was created, resumed or enabled. */
  readonly activeSince: string;
  /** Whether the endpoint is not at fault. */
  readonly isExcused: boolean;
}

/** What all processes together know about endpoints that have failed. */
export class EndpointStore {
  constructor(private readonly dataSource: DataSource) {}

  /** An endpoint's last failure, and since when it has been failing. */
  async find(subscriptionUid: string): Promise<EndpointHealth> {
    const [row] = await this.dataSource.query<EndpointRow[]>(
      `SELECT failing_since AS "failingSince", failed_at AS "failedAt", error
       FROM endpoints WHERE subscription_uid = $1`,
      [subscriptionUid],
    );
    if (row === undefined) return { failingSince: null, lastFailure: null };
    const { failingSince, failedAt, error } = row;
    const lastFailure = { at: failedAt.toISOString(), error };
    return { failingSince: failingSince?.toISOString() ?? null, lastFailure };
  }

  /**
   * Saves what a process observed. Another process may have saved newer changes already. A failure
   * counts if it came after the last success, whichever process saw them.
   */
  async write(changes: ReadonlyMap<string, EndpointChanges>): Promise<void> {
    if (changes.size === 0) return;
    const successes = [...changes].filter(([, { succeededAt }]) => succeededAt !== null);
    const failures = [...changes].flatMap(([uid, { failure, ...more }]) =>
      failure === null ? [] : [{ uid, ...more, ...failure }],
    );
    // Successes get their own transaction. Together with the failures, two processes could
    // deadlock.
    await this.dataSource.query(STORE_SUCCESSES, [
      successes.map(([uid]) => uid),
      successes.map(([, { succeededAt }]) => succeededAt),
    ]);
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      await manager.query(STORE_FAILURES, [
        ...columnsOf(failures, 'uid', 'failingSince', 'at'),
        failures.map(({ error }) => JSON.stringify(error)),
        failures.map(({ succeededAt }) => succeededAt),
        failures.map(({ heldUntil }) => heldUntil ?? null),
      ]);
    });
  }

  /**
   * Counts failures that `write` has saved towards disabling their endpoints. The time starts again
   * after a success, a resume, a change of the URL, a failure that was not the endpoint's fault, or
   * five days without any failure.
   * @returns by subscription, for how many seconds its endpoint had been failing at that failure
   */
  async countFailures(failures: readonly CountedFailure[]): Promise<ReadonlyMap<string, number>> {
    if (failures.length === 0) return new Map();
    const [rows] = await this.dataSource.query<[{ uid: string; seconds: number }[], number]>(
      COUNT_FAILURES,
      columnsOf(failures, 'uid', 'at', 'url', 'activeSince', 'isExcused'),
    );
    return new Map(rows.map(({ uid, seconds }) => [uid, seconds]));
  }

  /** The subscriptions whose endpoints fail. */
  async failing(): Promise<ReadonlySet<string>> {
    if (!(await mayHaveRows(this.dataSource, 'endpoints WHERE failing_since IS NOT NULL')))
      return new Set();
    const rows = await this.dataSource.query<{ uid: string }[]>(
      `SELECT subscription_uid AS uid FROM endpoints WHERE failing_since IS NOT NULL`,
    );
    return new Set(rows.map(({ uid }) => uid));
  }
}

const STORE_SUCCESSES = `
  UPDATE endpoints AS e
  SET succeeded_at = w.succeeded_at, failing_since = CASE
    WHEN e.failing_since > w.succeeded_at THEN e.failing_since
    WHEN e.failed_at > w.succeeded_at THEN e.failed_at END
  FROM (
    SELECT subscription_uid, s.succeeded_at
    FROM endpoints JOIN unnest($1::uuid[], $2::timestamptz[]) AS s (subscription_uid, succeeded_at)
      USING (subscription_uid)
    ORDER BY subscription_uid FOR UPDATE OF endpoints) AS w
  WHERE e.subscription_uid = w.subscription_uid
    AND coalesce(e.succeeded_at < w.succeeded_at, true)`;

const STORE_FAILURES = `
  INSERT INTO endpoints AS e (subscription_uid, failing_since, failed_at, error, succeeded_at, held_until)
  SELECT * FROM unnest($1::uuid[], $2::timestamptz[], $3::timestamptz[], $4::json[], $5::timestamptz[],
      $6::timestamptz[])
    AS w (subscription_uid, failing_since, failed_at, error, succeeded_at, held_until)
  WHERE ${OF_KNOWN_SUBSCRIPTION} ORDER BY subscription_uid
  ON CONFLICT (subscription_uid) DO UPDATE
  SET failing_since = coalesce(e.failing_since, CASE
      WHEN coalesce(excluded.failing_since > e.succeeded_at, true) THEN excluded.failing_since
      WHEN excluded.failed_at > e.succeeded_at THEN excluded.failed_at END),
    failed_at = greatest(e.failed_at, excluded.failed_at),
    held_until = CASE WHEN excluded.failed_at < e.failed_at THEN e.held_until ELSE excluded.held_until END,
    error = CASE WHEN excluded.failed_at < e.failed_at THEN e.error ELSE excluded.error END`;

const COUNT_FAILURES = `
  UPDATE endpoints AS e
  SET url_hash = w.url_hash, counted_until = greatest(e.counted_until, w.at),
    counted_since = greatest(e.counted_since, e.failing_since, w.active_since, CASE
      WHEN w.is_excused OR w.url_hash IS DISTINCT FROM e.url_hash
        OR w.at - e.counted_until > interval '5 days' THEN w.at END)
  FROM (
    SELECT f.*, sha256(convert_to(f.url, 'UTF8')) AS url_hash
    FROM endpoints JOIN unnest($1::uuid[], $2::timestamptz[], $3::text[], $4::timestamptz[], $5::boolean[])
      AS f (subscription_uid, at, url, active_since, is_excused) USING (subscription_uid)
    ORDER BY subscription_uid FOR UPDATE OF endpoints) AS w
  WHERE e.subscription_uid = w.subscription_uid AND e.failing_since IS NOT NULL
  RETURNING e.subscription_uid AS uid, extract(epoch FROM w.at - e.counted_since)::float8 AS seconds`;

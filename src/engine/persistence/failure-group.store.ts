import type { DataSource } from 'typeorm';

import {
  debugInfoOf,
  type EventSummary,
  type FailureGroup,
} from '#model/deliveries/delivery-shapes.js';
import type { FailureCause } from '../core/failure-cause.js';

/** A position in a list of failure groups: after the one with this size and id. */
export type GroupPosition = readonly [size: number, id: string];

const FAILED = `subscription_uid = $1 AND state IN ('active', 'deferred', 'dead')`;

/** Do not force the index: before a vacuum, it is far slower than a scan of the table. */
const LIST = `
  SELECT g.*, e.cause::json, e.summary,
    json_build_object('topic', e.topic, 'partition', e.partition, 'offset', e."offset",
      'error', e.error) AS example
  FROM (
    SELECT failure_group AS id, count(*)::int AS size, count(dead_at)::int AS "deadLetters",
      min(first_failed_at) AS first, max(last_failed_at) AS last
    FROM pending_records WHERE ${FAILED} AND failure_group IS NOT NULL GROUP BY 1
    HAVING $3::bigint IS NULL OR (count(*), failure_group) < ($3, $4)
    ORDER BY 2 DESC, 1 DESC LIMIT $2
  ) AS g, LATERAL (
    SELECT * FROM pending_records WHERE ${FAILED} AND failure_group = g.id ORDER BY dead_at LIMIT 1
  ) AS e
  ORDER BY g.size DESC, g.id DESC`;

interface GroupRow extends Pick<FailureGroup, 'id' | 'deadLetters'> {
  readonly size: number;
  readonly first: Date;
  readonly last: Date;
  readonly cause: FailureCause;
  readonly summary: EventSummary;
  readonly example: Omit<FailureGroup['example'], keyof EventSummary>;
}

/**
 * Lists retries and dead letters, grouped by the cause of their failure. A trigger gives each row
 * its group (docs/design/engine.md#failure-groups).
 */
export class FailureGroupStore {
  constructor(private readonly dataSource: DataSource) {}

  /** A page of a subscription's groups, the largest first. */
  async list(uid: string, limit: number, after?: GroupPosition): Promise<readonly FailureGroup[]> {
    const rows = await this.dataSource.query<GroupRow[]>(LIST, [
      uid,
      limit,
      after?.[0],
      after?.[1],
    ]);
    return rows.map((row) => {
      const [code, status, pattern, stack] = row.cause;
      return {
        id: row.id,
        type: row.summary.type,
        code,
        status,
        pattern,
        retrying: row.size - row.deadLetters,
        deadLetters: row.deadLetters,
        firstFailedAt: row.first.toISOString(),
        lastFailedAt: row.last.toISOString(),
        example: { ...row.summary, ...row.example },
        debug: debugInfoOf({ stack }),
      };
    });
  }
}

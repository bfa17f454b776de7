import type { DataSource } from 'typeorm';

import {
  KEEP_SUBSCRIPTIONS,
  OF_KNOWN_SUBSCRIPTION,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { GroupCommit } from '#lib/async/group-commit.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type { RateBuckets, TokenGrant, TokenRequest } from '../runtime/shared-rate.js';

/**
 * SQL: refills token buckets and takes tokens from them. All processes lock the rows in the same
 * order. Refills use only the clock of Postgres, so the processes' clocks do not matter.
 */
const TAKE = `
  WITH w AS (
    SELECT * FROM unnest($1::uuid[], $2::float8[], $3::float8[], $4::int[])
      AS w (subscription_uid, per_second, capacity, wanted))
  INSERT INTO rate_buckets AS b (subscription_uid, tokens, granted, filled_at)
  SELECT subscription_uid, capacity - taken, taken, clock_timestamp()
  FROM w, least(wanted, floor(capacity)) AS taken
  WHERE ${OF_KNOWN_SUBSCRIPTION} AND NOT EXISTS (${KEEP_SUBSCRIPTIONS}) ORDER BY subscription_uid
  ON CONFLICT (subscription_uid) DO UPDATE SET (tokens, granted, filled_at) = (
    SELECT filled - taken, taken, moment FROM w, clock_timestamp() AS moment,
      greatest(0, extract(epoch FROM moment - b.filled_at)) AS seconds,
      least(capacity, b.tokens + per_second * seconds) AS filled,
      least(wanted, floor(filled)) AS taken
    WHERE w.subscription_uid = b.subscription_uid)
  RETURNING subscription_uid AS uid, granted, tokens AS "left"`;

/**
 * The rate limit's token buckets for subscriptions whose partitions are owned by several processes.
 * Concurrent calls share one statement.
 */
export class RateBucketStore implements RateBuckets {
  private readonly statements = new GroupCommit((requests: readonly TokenRequest[]) =>
    this.dataSource.query<(TokenGrant & { uid: string })[]>(
      TAKE,
      columnsOf(requests, 'uid', 'perSecond', 'capacity', 'wanted'),
    ),
  );

  constructor(private readonly dataSource: DataSource) {}

  async take(request: TokenRequest): Promise<TokenGrant> {
    const rows = await this.statements.run(request, 1);
    return rows.find(({ uid }) => uid === request.uid) ?? { granted: 0, left: 0 };
  }
}

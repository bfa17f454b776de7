import type { EntityManager } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import { tenantKey, type Increments } from '../domain/counts.js';

/** Adds to the counters. One statement locks the rows in one order, so writers cannot deadlock. */
export async function addCounts(
  manager: EntityManager,
  { rows }: Pick<Increments, 'rows'>,
): Promise<void> {
  if (rows.length === 0) return;
  await manager.query(
    `INSERT INTO counters AS c
     SELECT subject, tenant, minute, published, delivered, failed, dead_lettered, backlog,
       durations::bigint[]
     FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[], $5::bigint[], $6::bigint[],
         $7::bigint[], $8::bigint[], $9::text[])
       AS w (subject, tenant, minute, published, delivered, failed, dead_lettered, backlog, durations)
     ORDER BY 1, 2, 3
     ON CONFLICT (subject, tenant, minute) DO UPDATE
     SET published = c.published + excluded.published, delivered = c.delivered + excluded.delivered,
       failed = c.failed + excluded.failed, backlog = c.backlog + excluded.backlog,
       dead_lettered = c.dead_lettered + excluded.dead_lettered,
       durations = ARRAY(SELECT coalesce(a, 0) + coalesce(b, 0)
                         FROM unnest(c.durations, excluded.durations) AS buckets (a, b))`,
    [
      rows.map(({ subject }) => subject),
      rows.map(({ tenant }) => tenantKey(tenant)),
      ...columnsOf(rows, 'minute', 'published', 'delivered', 'failed', 'deadLettered', 'backlog'),
      rows.map(({ durations }) => `{${durations.join(',')}}`),
    ],
  );
}

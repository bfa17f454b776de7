import type { DataSource } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import { expendable } from '#lib/database/failover/writes.js';
import type { RequestMark, RequestMarks } from '../sending/runtime/slow-requests.js';

/**
 * SQL: marks the rows, and returns the list positions of those that it skipped because they were
 * locked. It never waits for a lock, so it cannot deadlock with a checkpoint.
 */
const MARK = expendable(`
  WITH asked AS MATERIALIZED (
    SELECT m.*, e.id FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[], $5::int[], $6::float8[], $7::float8[])
      WITH ORDINALITY AS m (uid, topic_id, partition, "offset", attempts, age, timeout, ordinal), LATERAL (
      SELECT id FROM pending_records WHERE subscription_uid = m.uid AND topic_id = m.topic_id
        AND partition = m.partition AND "offset" = m."offset" OFFSET 0) AS e
  ), free AS MATERIALIZED (
    SELECT asked.* FROM asked, LATERAL (
      SELECT FROM pending_records WHERE id = asked.id FOR UPDATE SKIP LOCKED) AS e
  ), marked AS (
    UPDATE pending_records e SET sent_attempts = free.attempts, sent_at = now() - age * interval '1 ms',
      sent_until = now() + (timeout - age) * interval '1 ms'
    FROM free WHERE e.id = free.id
  )
  SELECT ordinal::int FROM asked EXCEPT SELECT ordinal::int FROM free`);

/** Marks the pending records whose requests are in flight. */
export class SlowRequestStore implements RequestMarks {
  constructor(private readonly dataSource: DataSource) {}

  async put<Mark extends RequestMark>(marks: readonly Mark[]): Promise<ReadonlySet<Mark>> {
    const locked = await this.dataSource.query<{ ordinal: number }[]>(
      MARK,
      columnsOf(marks, 'uid', 'topicId', 'partition', 'offset', 'attempts', 'ageMs', 'timeoutMs'),
    );
    return new Set(locked.map(({ ordinal }) => marks[ordinal - 1]!));
  }
}

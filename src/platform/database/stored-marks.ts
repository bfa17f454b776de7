/**
 * The table `kafka_mark` in each module's schema. Like `migrations`, it is needed before the module
 * starts, so no migration creates it.
 */
import { escapeIdentifier, escapeLiteral } from 'pg';
import { ForeignSchema } from '#lib/database/migrate-schema.js';
import type { Session } from '#lib/database/session.js';
import type { StoredMark } from './kafka-marks.js';

const tableOf = (module: string): string => `${escapeIdentifier(module)}.kafka_mark`;

/** The marks of those modules that have one. @throws ForeignSchema */
export async function readMarks(
  session: Session,
  modules: readonly string[],
): Promise<readonly StoredMark[]> {
  const tables = await session.query<{ module: string; isOwned: boolean }[]>(
    `SELECT schemaname AS module, pg_has_role(tableowner, 'USAGE') AS "isOwned" FROM pg_tables
     WHERE schemaname = ANY ($1) AND tablename = 'kafka_mark'`,
    [modules],
  );
  const selects = tables.map(({ module, isOwned }) => {
    if (!isOwned) throw new ForeignSchema(module);
    return `SELECT ${escapeLiteral(module)} AS module, topic_id AS "topicId", "offset"::float8, shift
      FROM ${tableOf(module)}`;
  });
  return selects.length === 0 ? [] : session.query(selects.join(' UNION ALL '));
}

/**
 * Replaces marks in one round trip. Each has a transaction of its own, because a backup locks the
 * tables of all schemas.
 */
export async function storeMarks(session: Session, marks: readonly StoredMark[]): Promise<void> {
  const transactions = marks.map(
    ({ module, topicId, offset, shift }) => `BEGIN ISOLATION LEVEL READ COMMITTED;
      SELECT pg_advisory_xact_lock(hashtext('millrace.mark'), hashtext(${escapeLiteral(module)}));
      CREATE TABLE IF NOT EXISTS ${tableOf(module)} (
        topic_id text PRIMARY KEY, "offset" bigint NOT NULL, shift integer NOT NULL);
      DELETE FROM ${tableOf(module)};
      INSERT INTO ${tableOf(module)} VALUES (${escapeLiteral(topicId)}, ${offset}, ${shift});
      COMMIT`,
  );
  await session.query(transactions.join(';'));
}

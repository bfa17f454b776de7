import { escapeLiteral } from 'pg';
import type { EntityManager } from 'typeorm';
import { lockKey, lockSql } from './advisory-lock.js';

/**
 * The comment of a schema begins with this. Fingerprints follow, separated by spaces
 * (docs/design/start.md).
 */
export const KEY_MARK = 'Millrace uses the encryption key with the fingerprint ';

/** Whoever changes a mark takes this lock first. */
export const LOCK_KEY_MARKS = `SELECT ${lockSql(lockKey.database('millrace.encryption-key'))}`;

/** Notes that the connection's schema needs only this key. An unmarked schema stays so. */
export async function markSoleKey(manager: EntityManager, fingerprint: string): Promise<void> {
  const program = `BEGIN
    IF starts_with(obj_description(current_schema()::regnamespace, 'pg_namespace'), ${escapeLiteral(KEY_MARK)})
    THEN EXECUTE format('COMMENT ON SCHEMA %I IS %L', current_schema(), ${escapeLiteral(KEY_MARK + fingerprint)});
    END IF; END`;
  await manager.transaction(async (transaction) => {
    await transaction.query(LOCK_KEY_MARKS);
    await transaction.query(`DO ${escapeLiteral(program)}`);
  });
}

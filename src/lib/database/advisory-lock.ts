import { escapeLiteral } from 'pg';
import type { EntityManager } from 'typeorm';

/** The arguments of Postgres's advisory lock functions. */
export interface LockKey {
  readonly sql: string;
  readonly parameters?: string[];
}

const hashOf = (purpose: string): string => `hashtext(${escapeLiteral(purpose)})`;
const longHashOf = (sql: string): string => `hashtextextended(${sql}, 0)`;

/** Creates keys. Never change a key: an old and a new process would both get the lock. */
export const lockKey = {
  /** One lock for the whole database. */
  database: (purpose: string): LockKey => ({ sql: `${hashOf(purpose)}, 0` }),
  /** One lock for each module's schema. */
  schema: (purpose: string): LockKey => ({ sql: `${hashOf(purpose)}, hashtext(current_schema())` }),
  /** One lock for each id. */
  id: (purpose: string, id: string): LockKey => ({
    sql: `${hashOf(purpose)}, hashtext($1)`,
    parameters: [id],
  }),
  /** One lock for each name. Its hash has 64 bits, so two names almost never share a lock. */
  name: (name: string): LockKey => ({ sql: longHashOf('$1'), parameters: [name] }),
};

/** The SQL expression that `takeLock` runs, for use in a larger statement. */
export const lockSql = ({ sql }: LockKey): string => `pg_advisory_xact_lock(${sql})`;

/** Waits for a lock, and holds it until the transaction ends. */
export async function takeLock(manager: EntityManager, key: LockKey): Promise<void> {
  await manager.query(`SELECT ${lockSql(key)}`, key.parameters);
}

/**
 * Holds the lock `lockKey.name` of each name until the transaction ends. Callers do not wait for each
 * other, only for `takeLock`, which also waits for them.
 */
export async function shareLocks(manager: EntityManager, names: readonly string[]): Promise<void> {
  await manager.query(
    `SELECT pg_advisory_xact_lock_shared(${longHashOf('name')}) FROM unnest($1::text[]) AS name`,
    // The same order everywhere prevents deadlocks.
    [names.toSorted()],
  );
}

/** Like `takeLock`, but does not wait. @returns false if another transaction holds the lock */
export async function tryLock(manager: EntityManager, key: LockKey): Promise<boolean> {
  const sql = `SELECT pg_try_advisory_xact_lock(${key.sql}) AS locked`;
  const [{ locked }] = await manager.query<[{ locked: boolean }]>(sql, key.parameters);
  return locked;
}

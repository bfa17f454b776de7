import type { DataSource, EntityManager } from 'typeorm';
import type { KindTables } from '../kind-adapter.js';

const KIT_TABLES = [
  'gaps',
  'new_gaps',
  'health',
  'operations',
  'registry_waits',
  'undecodable',
  'offset_history',
  'offset_history_pages',
  'tallies',
];

/**
 * Condition of every INSERT of rows `w (subscription_uid, …)`: it excludes deleted subscriptions.
 * The OFFSET keeps it a lookup for each row, whatever size Postgres expects the table to have.
 * The transaction must call `keepSubscriptions` in an earlier statement, or use KEEP_SUBSCRIPTIONS.
 */
export const OF_KNOWN_SUBSCRIPTION = `NOT EXISTS (
  SELECT 1 FROM deleted_subscriptions d WHERE d.uid = w.subscription_uid OFFSET 0)`;

/**
 * Delays the deletion of subscriptions until the transaction ends, and waits for a running one.
 * Call it first in a transaction that inserts rows of subscriptions: while it waits, the
 * transaction must hold no lock that the deletion, or a transaction before it, could need.
 */
export async function keepSubscriptions(manager: EntityManager): Promise<void> {
  await manager.query(`LOCK TABLE deleted_subscriptions IN ROW SHARE MODE`);
}

/** Runs a transaction that begins with `keepSubscriptions`. */
export const withSubscriptionsKept = <Result>(
  dataSource: DataSource,
  work: (manager: EntityManager) => Promise<Result>,
): Promise<Result> =>
  dataSource.transaction(async (manager) => {
    await keepSubscriptions(manager);
    return work(manager);
  });

/**
 * `keepSubscriptions` as a part of a statement. Postgres takes the table's lock while it parses the
 * statement or checks a prepared one, and the snapshot after that. So the statement sees a deletion
 * that it has waited for.
 */
export const KEEP_SUBSCRIPTIONS = `SELECT FROM deleted_subscriptions WHERE false FOR SHARE`;

/** Drops the marks of subscriptions that were deleted over a day ago. */
export async function expireDeleted(manager: EntityManager): Promise<void> {
  await manager.query(
    `DELETE FROM deleted_subscriptions WHERE deleted_at < now() - interval '1 day'`,
  );
}

/**
 * Remembers a deleted subscription for a day, far longer than any process needs to learn of it. It
 * waits for all transactions that may insert rows, and blocks new ones until this one ends.
 */
async function rememberDeleted(manager: EntityManager, subscriptionUid: string): Promise<void> {
  await manager.query(`LOCK TABLE deleted_subscriptions IN EXCLUSIVE MODE`);
  await expireDeleted(manager);
  await manager.query(
    `INSERT INTO deleted_subscriptions (uid) VALUES ($1) ON CONFLICT DO NOTHING`,
    [subscriptionUid],
  );
}

/**
 * Deletes everything stored about a deleted subscription; repeating this is safe. Processes that do
 * not know of the deletion can write no rows any more. Their transactions wait until this one ends,
 * so call this late in a transaction.
 */
export async function forget(
  manager: EntityManager,
  tables: KindTables,
  subscriptionUid: string,
): Promise<void> {
  await rememberDeleted(manager, subscriptionUid);
  await deleteRows(manager, tables, subscriptionUid);
}

/** Deletes all rows of a subscription. Unlike `forget`, it allows new ones. */
export async function deleteRows(
  manager: EntityManager,
  tables: KindTables,
  subscriptionUid: string,
): Promise<void> {
  await tables.deleteRows(manager, subscriptionUid);
  await deleteFrom(manager, KIT_TABLES, subscriptionUid);
}

/** Deletes a subscription's rows from the named tables, in their order. */
export async function deleteFrom(
  manager: EntityManager,
  names: readonly string[],
  subscriptionUid: string,
): Promise<void> {
  for (const name of names)
    await manager.query(`DELETE FROM ${name} WHERE subscription_uid = $1`, [subscriptionUid]);
}

import type { EntityManager } from 'typeorm';
import { lockKey, lockSql } from '#lib/database/advisory-lock.js';
import type { OutgoingMessage } from './outgoing-messages.js';

const RELAY_LOCK = lockSql(lockKey.schema('millrace.outbox'));

/** An outbox row; `id` is a decimal bigint. */
export interface OutboxRow extends OutgoingMessage {
  readonly id: string;
}

/** Appends messages to the outbox in their order. @returns the rows' ids */
export async function appendToOutbox(
  manager: EntityManager,
  messages: readonly OutgoingMessage[],
): Promise<readonly string[]> {
  const rows = await manager.query<{ id: string }[]>(
    `INSERT INTO outbox (topic, key, value, headers)
     SELECT topic, key, value, headers::jsonb
     FROM unnest($1::text[], $2::text[], $3::text[], $4::text[])
       WITH ORDINALITY AS message (topic, key, value, headers, ordinal)
     ORDER BY ordinal
     RETURNING id`,
    [
      messages.map(({ topic }) => topic),
      messages.map(({ key }) => key),
      messages.map(({ value }) => value),
      messages.map(({ headers }) => JSON.stringify(headers)),
    ],
  );
  return rows.map(({ id }) => id);
}

/** Ids of the messages that are not sent yet. */
export async function unsentIds(manager: EntityManager): Promise<readonly string[]> {
  const rows = await manager.query<{ id: string }[]>(`SELECT id FROM outbox ORDER BY id`);
  return rows.map(({ id }) => id);
}

/**
 * Waits at most 2 s until this transaction is the schema's only relay. The lock ends with the
 * transaction or its session. The commit does not wait for the disk: rows that reappear after a
 * crash of Postgres are sent twice, as after any other crash.
 */
export async function lockOutboxForRelay(manager: EntityManager): Promise<void> {
  await manager.query(
    `SELECT set_config('lock_timeout', '2s', true), set_config('synchronous_commit', 'off', true),
            ${RELAY_LOCK}`,
  );
}

/** The oldest rows in the order of their ids, in whatever order they were committed. */
export const oldestOfOutbox = (manager: EntityManager, limit: number): Promise<OutboxRow[]> =>
  manager.query<OutboxRow[]>(
    `SELECT id, topic, key, value, headers FROM outbox ORDER BY id LIMIT $1`,
    [limit],
  );

/** Deletes rows that Kafka has acknowledged. */
export async function removeFromOutbox(
  manager: EntityManager,
  ids: readonly string[],
): Promise<void> {
  await manager.query(`DELETE FROM outbox WHERE id = ANY($1::bigint[])`, [ids]);
}

/** Whether any row waits. Cheap, and needs no transaction. */
export async function outboxHasRows(manager: EntityManager): Promise<boolean> {
  const rows = await manager.query<unknown[]>(`SELECT 1 FROM outbox LIMIT 1`);
  return rows.length > 0;
}

/** The rows that wait in an outbox. */
export interface OutboxBacklog {
  /** Counted up to 10,000. */
  readonly rows: number;
  /** 0 if none waits. */
  readonly oldestAgeSeconds: number;
}

/** Reads the number and age of waiting rows, for metrics. */
export async function outboxBacklog(manager: EntityManager): Promise<OutboxBacklog> {
  const [found] = await manager.query<OutboxBacklog[]>(
    `SELECT count(*)::int AS rows,
            coalesce(extract(epoch FROM now() - min(created_at)), 0)::float8 AS "oldestAgeSeconds"
     FROM (SELECT created_at FROM outbox ORDER BY id LIMIT 10000) AS oldest`,
  );
  return found ?? { rows: 0, oldestAgeSeconds: 0 };
}

/**
 * Waits until every writer of the outbox has committed, and blocks new writes until this
 * transaction ends. So messages published now precede all later changes.
 */
export async function lockOutboxForReconciliation(manager: EntityManager): Promise<void> {
  await manager.query(`SET LOCAL lock_timeout = '2s'`);
  await manager.query(`LOCK TABLE outbox IN SHARE ROW EXCLUSIVE MODE`);
}

/** Those of these keys that have unsent messages for a topic. */
export async function pendingKeys(
  manager: EntityManager,
  topic: string,
  keys: readonly string[],
): Promise<ReadonlySet<string>> {
  const rows = await manager.query<{ key: string }[]>(
    `SELECT DISTINCT key FROM outbox WHERE topic = $1 AND key = ANY ($2)`,
    [topic, keys],
  );
  return new Set(rows.map(({ key }) => key));
}

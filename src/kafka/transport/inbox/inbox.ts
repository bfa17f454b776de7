import type { DataSource, EntityManager } from 'typeorm';
import type { ConsumedRecord } from '../server/consumed-record.js';
import { headerNames } from '../wire/headers.js';

/** Longer than the retention of topics between modules, and than a relay can be late. */
const KEPT_DAYS = 8;
const PRUNED_AT_ONCE = 10_000;

/** The ids that Postgres accepts as a key. */
const USABLE_ID = /^[\x20-\x7e]{1,200}$/;

/** Identifies a record. The time tells it from one in a deleted topic of the same name. */
export const positionIdOf = ({ topic, partition, offset, timestamp }: ConsumedRecord): string =>
  `${topic}/${partition}/${offset}/${timestamp}`;

/** Identifies an event across all repetitions. Without a usable id, it is the event's position. */
export function messageIdOf(record: ConsumedRecord): string {
  const id = record.headers[headerNames.messageId];
  if (id !== undefined && USABLE_ID.test(id)) return id;
  return positionIdOf(record);
}

/**
 * Marks an event as handled, in the handler's transaction, or a command as begun. Another process
 * with the same event waits here until the first has committed or rolled back.
 * @returns false if it was handled before
 */
export async function enterInInbox(manager: EntityManager, messageId: string): Promise<boolean> {
  const rows = await manager.query<unknown[]>(
    `INSERT INTO inbox (message_id) VALUES ($1) ON CONFLICT DO NOTHING RETURNING message_id`,
    [messageId],
  );
  return rows.length > 0;
}

/** Deletes events that Kafka cannot return again, a limited number per transaction. */
export async function pruneInbox(dataSource: DataSource): Promise<void> {
  let removed = PRUNED_AT_ONCE;
  while (removed === PRUNED_AT_ONCE) removed = await pruneSome(dataSource);
}

async function pruneSome(dataSource: DataSource): Promise<number> {
  const [, removed] = await dataSource.query<[unknown[], number]>(
    `DELETE FROM inbox WHERE message_id IN (
       SELECT message_id FROM inbox
       WHERE handled_at < now() - make_interval(days => $1)
       ORDER BY handled_at LIMIT $2)`,
    [KEPT_DAYS, PRUNED_AT_ONCE],
  );
  return removed;
}

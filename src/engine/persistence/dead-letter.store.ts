import type { DataSource, EntityManager } from 'typeorm';

import type { RecordPosition } from '#kafka/client/read-record.js';
import { briefError } from '#kits/subscriptions/domain/delivery-status.js';
import { keepSubscriptions } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import {
  OFFSET_COLUMNS,
  recordOffsets,
  type SubscriptionOffset,
} from '#kits/subscriptions/persistence/offset-history.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type { InTransaction } from '#lib/database/in-transaction.js';
import type {
  AttemptFault,
  ChosenEvent,
  DeadLetterSummary,
  DebugInfo,
  EventSummary,
} from '#model/deliveries/delivery-shapes.js';
import { isMessageId } from '#model/events/message-id.js';
import type { KeptRecord } from '../core/checkpoint.js';
import { DeadLetterAmbiguous } from '../delivery.errors.js';
import { shareFloorsOfLanes } from './floors.js';
import { RECORD_COLUMNS, recordOf, type RecordColumns } from './kept-records.js';
import { PASSED, WITH_POSITIONS } from './lane-positions.js';
import { SETTLED } from './pending-records.js';
import { writeResults } from './results.js';
import { IS_NAMED, MESSAGE_ID } from './waiting.store.js';

/**
 * Whether a text from a request is a well-formed id of a row in `pending_records`. Check this
 * before a query, where a malformed id would fail the cast to bigint.
 */
export const isRowId = (text: string): boolean => /^[1-9]\d{0,17}$/.test(text);

/** A dead letter and its event. */
export interface StoredDeadLetter {
  readonly summary: DeadLetterSummary;
  readonly position: RecordPosition;
  readonly record: KeptRecord;
  /** Only `find` reads it. */
  readonly debug?: DebugInfo | undefined;
}

/** A dead letter that was published to a dead-letter topic, with the tenant of its event. */
export type MovedLetter = DeadLetterSummary & { readonly tenant?: string };

/** A position in a list of dead letters: after this one. */
export interface DeadLetterPosition {
  readonly deadAt: Date;
  readonly id: string;
}

/** Before all dead letters. */
export const FIRST_DEAD: DeadLetterPosition = { deadAt: new Date(0), id: '0' };

/**
 * The dead letters of subscriptions. Their ids here are row ids, which API users never see. An
 * event gets its row, and so its id, as early as its first failure, so lists are sorted by
 * `dead_at` instead.
 */
export class DeadLetterStore {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * A page of a subscription's dead letters, oldest first, without their events.
   * @param namesTopics whether to include each one's topic, for a subscription with a list of
   *   topics
   * @param name only those with this message id, own id, key or `partition:offset`
   */
  async list(
    subscriptionUid: string,
    limit: number,
    after: DeadLetterPosition = FIRST_DEAD,
    namesTopics = false,
    name?: string,
  ): Promise<readonly DeadLetterSummary[]> {
    const rows = await this.dataSource.query<SummaryRow[]>(
      `SELECT ${DEAD_COLUMNS}, e.summary FROM pending_records e
       WHERE e.subscription_uid = $1 AND e.state = 'dead'
         AND (e.dead_at, e.id) > ($2::timestamptz, $3::bigint)
         ${name === undefined ? '' : `AND ${HAS_NAME}`}
       ORDER BY e.dead_at, e.id LIMIT $4`,
      [
        subscriptionUid,
        after.deadAt,
        after.id,
        limit,
        ...(name === undefined ? [] : formsOf(name)),
      ],
    );
    return rows.map((row) => ({ ...summaryOf(row), ...(namesTopics && { topic: row.topic }) }));
  }

  /**
   * Reads the next page of dead letters with their events, oldest first, so that they can be moved
   * to a dead-letter topic. The page ends with the dead letter that reaches `limit.bytes`.
   * @param partitions only dead letters of these partitions are read
   */
  async listWithRecords(
    subscriptionUid: string,
    limit: { readonly letters: number; readonly bytes: number },
    after: DeadLetterPosition,
    partitions: readonly number[],
  ): Promise<readonly StoredDeadLetter[]> {
    const rows = await this.dataSource.query<DeadLetterRow[]>(
      `SELECT ${DEAD_COLUMNS}, e.topic_id, ${RECORD_COLUMNS} FROM (
         SELECT *, sum(bytes) OVER (ORDER BY dead_at, id) - bytes AS bytes_before FROM (
           SELECT *, coalesce(octet_length(record_value), 0)
             + octet_length(record_headers::text) AS bytes
           FROM pending_records
           WHERE subscription_uid = $1 AND state = 'dead' AND record_headers IS NOT NULL
             AND (dead_at, id) > ($2::timestamptz, $3::bigint) AND partition = ANY ($6::int[])
           ORDER BY dead_at, id LIMIT $4) AS page) AS e
       WHERE e.bytes_before < $5 ORDER BY e.dead_at, e.id`,
      [subscriptionUid, after.deadAt, after.id, limit.letters, limit.bytes, partitions],
    );
    return rows.flatMap((row) => letterOf(row) ?? []);
  }

  /**
   * Looks up jobs that a worker settles (with an ack, for example) when they are no longer in
   * memory, so that the worker can be told what became of them. `dead` means that the job is a dead
   * letter, or was one until a manual retry just now. `ended` means that its latest attempt is
   * over, and it waits for another one. Jobs without a pending record, or with a `done` one, are
   * left out.
   */
  async unfinishedAmong<Name extends Pick<RecordPosition, 'topicId' | 'partition' | 'offset'>>(
    subscriptionUid: string,
    names: readonly Name[],
  ): Promise<ReadonlyMap<Name, 'dead' | 'ended'>> {
    const rows = await this.dataSource.query<{ ordinal: string; isDead: boolean }[]>(
      `SELECT n.ordinal, e.state = 'dead' OR (e.operation_id IS NOT NULL AND e.attempts = 0) AS "isDead"
       FROM pending_records e
         JOIN unnest($2::text[], $3::int[], $4::bigint[])
             WITH ORDINALITY AS n (topic_id, partition, "offset", ordinal)
           ON e.topic_id = n.topic_id AND e.partition = n.partition AND e."offset" = n."offset"
       WHERE e.subscription_uid = $1 AND e.state <> 'done'`,
      [subscriptionUid, ...columnsOf(names, 'topicId', 'partition', 'offset')],
    );
    return new Map(
      rows.map(({ ordinal, isDead }) => [names[Number(ordinal) - 1]!, isDead ? 'dead' : 'ended']),
    );
  }

  /**
   * The row ids of the dead letters with these message ids. If several have the same message id, it
   * picks the one at the position `at`, or without `at` the newest.
   */
  async rowIds(
    subscriptionUid: string,
    messageIds: readonly string[],
    at?: ChosenEvent,
  ): Promise<readonly string[]> {
    return (await this.named(subscriptionUid, messageIds, at)).map(({ id }) => id);
  }

  /**
   * Like `rowIds`, but throws if a message id matches dead letters at several positions. A deletion
   * cannot be undone, so it must not guess which one is meant.
   * @throws DeadLetterAmbiguous
   */
  async exactRowIds(uid: string, messageIds: readonly string[], at?: ChosenEvent) {
    const rows = await this.named(uid, messageIds, at);
    const shared = rows.find(({ isShared }) => isShared);
    if (shared) throw new DeadLetterAmbiguous(shared.messageId);
    return rows.map(({ id }) => id);
  }

  private named(subscriptionUid: string, messageIds: readonly string[], at?: ChosenEvent) {
    return this.dataSource.query<{ id: string; messageId: string; isShared: boolean }[]>(
      `SELECT DISTINCT ON (${MESSAGE_ID}) id, ${MESSAGE_ID} AS "messageId",
         min(ARRAY[partition, "offset"]) OVER copies
           <> max(ARRAY[partition, "offset"]) OVER copies AS "isShared"
       FROM pending_records
       WHERE subscription_uid = $1 AND state = 'dead' AND ${IS_NAMED}
       WINDOW copies AS (PARTITION BY ${MESSAGE_ID})
       ORDER BY ${MESSAGE_ID}, record_timestamp DESC NULLS LAST, "offset" DESC`,
      [subscriptionUid, messageIds.filter(isMessageId), at?.partition, at?.offset],
    );
  }

  /**
   * Reads a dead letter with its event and debug details.
   * @param id its row id, not its message id
   */
  async find(subscriptionUid: string, id: string): Promise<StoredDeadLetter | undefined> {
    if (!isRowId(id)) return undefined;
    const [row] = await this.dataSource.query<DeadLetterRow[]>(
      `SELECT ${DEAD_COLUMNS}, e.topic_id, e.debug, ${RECORD_COLUMNS} FROM pending_records e
       WHERE e.subscription_uid = $1 AND e.state = 'dead' AND e.id = $2::bigint`,
      [subscriptionUid, id],
    );
    return row && letterOf(row);
  }

  /**
   * Deletes a dead letter for good. If its event might be read again, a row that marks it as
   * settled remains until `sweepDone`.
   * @param id its row id
   * @param onRemoved runs in the same transaction, to write the audit entry
   * @returns false if there is no such dead letter
   */
  async remove(subscriptionUid: string, id: string, onRemoved?: InTransaction): Promise<boolean> {
    if (!isRowId(id)) return false;
    return this.dataSource.transaction(async (manager) => {
      const removed = await removeDead(manager, subscriptionUid, 'e.id = $2::bigint', [id]);
      if (removed.length > 0) await onRemoved?.(manager);
      return removed.length > 0;
    });
  }

  /**
   * Deletes dead letters once they have been published to a dead-letter topic. It skips those that
   * were manually retried since they were read, even if they have become dead letters again.
   * @param seconds how long the status of each event still shows its last error
   */
  async removeMoved(uid: string, letters: readonly MovedLetter[], seconds: number): Promise<void> {
    if (letters.length === 0) return;
    const condition = `e.id = ANY ($2::bigint[])
      AND e.dead_at = ($3::timestamptz[])[array_position($2::bigint[], e.id)]`;
    await this.dataSource.transaction(async (manager) => {
      const removed = await removeDead(manager, uid, condition, columnsOf(letters, 'id', 'deadAt'));
      const errors = removed.map((row) => {
        const { tenant, error } = letters.find(({ id }) => id === row.id)!;
        return { ...row, tenant, json: JSON.stringify(briefError(error)), seconds };
      });
      await writeResults(manager, errors, { failed: true });
    });
  }

  /**
   * Stores why dead letters could not be moved to the dead-letter topic. It skips rows that another
   * transaction has locked.
   */
  async setMoveErrors(errorsById: ReadonlyMap<string, AttemptFault>): Promise<void> {
    if (errorsById.size === 0) return;
    await this.dataSource.query(
      `UPDATE pending_records SET move_error = ($2::json[])[array_position($1::bigint[], id)]
       WHERE id IN (SELECT id FROM pending_records
         WHERE id = ANY ($1::bigint[]) AND state = 'dead' FOR UPDATE SKIP LOCKED)`,
      [[...errorsById.keys()], Array.from(errorsById.values(), (error) => JSON.stringify(error))],
    );
  }
}

type RemovedRow = SubscriptionOffset & { readonly id: string };

/**
 * Removes dead letters, and notes that in the offset history. Without the note their events would
 * look delivered, because a success leaves no row either.
 * @param condition SQL that selects the rows `e` by their ids
 * @param values the condition's parameters, from $2 on
 */
export async function removeDead(
  manager: EntityManager,
  uid: string,
  condition: string,
  values: readonly unknown[],
): Promise<readonly RemovedRow[]> {
  await keepSubscriptions(manager);
  // A seek must see either the dead letter or the note of its removal, so wait for running seeks.
  await shareFloorsOfLanes(manager, uid);
  const removed = await manager.query<RemovedRow[]>(removing(condition), [uid, ...values]);
  await recordOffsets(manager, 'removed', removed);
  return removed;
}

/**
 * The statement that removes the dead letters `e` of the subscription $1 that meet a condition on
 * their ids. A row whose event may be read from the log again is kept as `done`, so that the event
 * is skipped then. The IS TRUE keeps Postgres from using the other indexes: with stale statistics,
 * it would read all the subscription's dead letters.
 */
const removing = (condition: string): string => `
  WITH target AS (
    SELECT e.id, ${OFFSET_COLUMNS}, ${PASSED} AS passed FROM ${WITH_POSITIONS}
    WHERE (e.subscription_uid = $1 AND e.state = 'dead') IS TRUE AND ${condition}
    ORDER BY e.id FOR UPDATE OF e
  ), dropped AS (
    DELETE FROM pending_records e USING target t WHERE e.id = t.id AND t.passed
  ), settled AS (
    UPDATE pending_records e SET ${SETTLED} FROM target t
    WHERE e.id = t.id AND t.passed IS NOT TRUE
  )
  SELECT * FROM target`;

/** A name as a JSON string, and as a partition and an offset if it has that form. */
function formsOf(name: string): unknown[] {
  const [, partition, offset] = /^(\d{1,9}):(\d{1,15})$/.exec(name) ?? [];
  return [JSON.stringify(name), partition, offset];
}

/**
 * Whether a row has the name whose `formsOf` are $5 to $7. It searches the summary's text, as
 * `MESSAGE_ID` does. A position also selects its duplicates, which its message id would name too.
 */
const HAS_NAME = `(${['messageId', 'eventId', 'key']
  .map((field) => `strpos(summary::text, '"${field}":' || $5) > 0`)
  .join(' OR ')}
  OR ${MESSAGE_ID} = ANY (ARRAY(SELECT ${MESSAGE_ID} FROM pending_records
    WHERE subscription_uid = $1 AND state = 'dead' AND partition = $6 AND "offset" = $7)))`;

const DEAD_COLUMNS = `e.id, e.topic, e.partition, e."offset", e.attempts, e.dead_at, e.error,
  e.move_error`;

interface SummaryRow {
  readonly id: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
  readonly attempts: number;
  readonly dead_at: Date;
  readonly summary: EventSummary;
  readonly error: AttemptFault;
  readonly move_error: AttemptFault | null;
}

interface DeadLetterRow extends SummaryRow, Omit<RecordColumns, 'summary'> {
  readonly topic_id: string;
  readonly debug?: DebugInfo | null;
}

/** A dead letter's position and Kafka record, without what is known about its failure. */
export type DeadRow = RecordColumns &
  Pick<DeadLetterRow, 'id' | 'dead_at' | 'topic' | 'topic_id' | 'partition' | 'offset'>;

const summaryOf = (row: SummaryRow): DeadLetterSummary => ({
  ...row.summary,
  id: row.id,
  partition: row.partition,
  offset: Number(row.offset),
  attempts: row.attempts,
  deadAt: row.dead_at.toISOString(),
  error: row.error,
  ...(row.move_error && { moveError: row.move_error }),
});

function letterOf(row: DeadLetterRow): StoredDeadLetter | undefined {
  const record = recordOf(row);
  return (
    record && {
      summary: summaryOf(row),
      position: positionOf(row),
      record,
      debug: row.debug ?? undefined,
    }
  );
}

export const positionOf = (row: DeadRow): RecordPosition => ({
  topic: row.topic,
  topicId: row.topic_id,
  partition: row.partition,
  offset: Number(row.offset),
});

import type { DataSource, EntityManager } from 'typeorm';

import type { RecordPosition } from '#kafka/client/read-record.js';
import {
  findOperation,
  runOnce,
  type NewOperation,
} from '#kits/subscriptions/persistence/operations.js';
import { columnsOf, lastOfEach } from '#lib/database/columns-of.js';
import type { EventSummary, OperationState } from '#model/deliveries/delivery-shapes.js';
import type { KeptRecord } from '../core/checkpoint.js';
import { AWAITS_REPLAY, stateIn } from '../core/stored-states.js';
import {
  FIRST_DEAD,
  isRowId,
  positionOf,
  type DeadLetterPosition,
  type DeadRow,
} from './dead-letter.store.js';
import { shareFloors, shareFloorsOfLanes } from './floors.js';
import { RECORD_COLUMNS, recordOf, recordParameters, statementParts } from './kept-records.js';
import {
  applyNextPart,
  LISTED,
  listedRows,
  listParts,
  startParts,
  type ApplyPart,
  type PartOutcome,
} from './operation-parts.js';
import { storedTenant } from './pending-records.js';

/** For each subscription, the lists of dead letters from this many dry runs are kept. */
export const KEPT_COUNTS = 16;

/** Dead letters per query if a filter selects them; each may be as large as an event can be. */
const MATCHED_AT_ONCE = 50;

/** Whether a dead letter is selected. */
export type DeadLetterPredicate = (
  record: KeptRecord,
  position: RecordPosition,
) => boolean | Promise<boolean>;

/**
 * Selects a subscription's dead letters by row ids, failure group or predicate. Null selects all.
 */
export type DeadLetterSelection =
  | readonly string[]
  | { readonly group: string }
  | DeadLetterPredicate
  | null;

/** An event of the topic to resend. */
export interface ChosenRecord extends RecordPosition {
  /** The record's key, or null if the delivery need not wait for any other event. */
  readonly orderKey: Buffer | null;
  readonly tenant?: string | undefined;
  readonly record: KeptRecord;
  readonly summary: EventSummary;
}

/**
 * Starts manual retries of dead letters, and resends of events. Both become pending records in the
 * state `requested`, which the partition's owner picks up. If the operation's id already exists,
 * starting it changes nothing and returns the stored operation. If the subscription was deleted,
 * starting returns undefined.
 */
export class ManualRetryStore {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Gives dead letters all their attempts again. The owner of their partition then picks them up.
   * The operation's total counts the selected events that are dead letters at this moment.
   * @param deadSince only events that became dead letters at or after this time (RFC 3339)
   */
  async retryDeadLetters(
    operation: NewOperation,
    selection: DeadLetterSelection,
    deadSince?: string,
  ): Promise<OperationState | undefined> {
    const known = await findOperation(this.dataSource.manager, operation.id);
    if (known !== undefined) return known;
    await this.list(operation, 'listed', selection, deadSince);
    return this.retryCounted(operation);
  }

  /**
   * The dry run of a manual retry: counts the selected dead letters and stores their list, so that
   * a later `retryCounted` with the same operation retries no others.
   */
  async count(operation: NewOperation, selection: DeadLetterSelection): Promise<number> {
    await this.list(operation, 'counted', selection);
    const counts = `operation_parts WHERE subscription_uid = $1 AND state = 'counted'`;
    await this.dataSource.query(
      `DELETE FROM ${counts} AND operation_id IN (
         SELECT operation_id FROM ${counts} AND number = 0 AND operation_id <> $2
         ORDER BY counted_at DESC OFFSET ${KEPT_COUNTS - 1})`,
      [operation.subscriptionUid, operation.id],
    );
    return (await listedRows(this.dataSource.manager, operation)) ?? 0;
  }

  /**
   * Retries the dead letters that `count` has listed, if they have stayed dead since.
   * @returns the operation's state, or undefined if the subscription was deleted, or if the list
   *   was dropped before the operation started
   */
  async retryCounted(operation: NewOperation): Promise<OperationState | undefined> {
    const { manager } = this.dataSource;
    if ((await listedRows(manager, operation)) === null)
      return findOperation(manager, operation.id);
    return runOnce(this.dataSource, operation, (each) => startParts(each, operation, reviveDead));
  }

  /**
   * Retries the next chunk of dead letters of a manual retry that was too large for one
   * transaction. Any process may call it.
   */
  step(): Promise<PartOutcome> {
    return applyNextPart(this.dataSource, 'retry-dead', reviveDead);
  }

  /**
   * Makes the partition's owner load the manual retries of events at its next poll, even if it has no
   * free capacity for them. Cancelling a job needs this, because the owner can cancel a manual
   * retry only after loading it.
   * @returns for each event, whether any were still waiting to be loaded
   */
  async hurry(
    uid: string,
    events: readonly Pick<RecordPosition, 'partition' | 'offset'>[],
  ): Promise<boolean[]> {
    const [rows] = await this.dataSource.query<[{ position: string }[], number]>(
      `UPDATE pending_records e SET due = NULL
       FROM unnest($2::int[], $3::bigint[]) AS asked (partition, "offset")
       WHERE subscription_uid = $1 AND state = 'requested' AND NOT taken
         AND e.partition = asked.partition AND e."offset" = asked."offset"
       RETURNING e.partition || '/' || e."offset" AS position`,
      [uid, ...columnsOf(events, 'partition', 'offset')],
    );
    const waiting = new Set(rows.map(({ position }) => position));
    return events.map(({ partition, offset }) => waiting.has(`${partition}/${offset}`));
  }

  /**
   * Resends events, whether they were delivered or not. Events whose pending record still waits to
   * be sent stay as they are, and do not count in the operation's total.
   */
  async resend(
    operation: NewOperation,
    records: readonly ChosenRecord[],
  ): Promise<OperationState | undefined> {
    const chosen = lastOfEach(
      records,
      ({ topicId, partition, offset }) => `${topicId}/${partition}/${offset}`,
    );
    return runOnce(this.dataSource, operation, async (manager) => {
      await shareFloors(manager, chosen);
      return insertResends(manager, operation, chosen);
    });
  }

  /**
   * Stores the ids of the selected dead letters in `operation_parts`, to be retried chunk by chunk.
   * A row keeps its id when its event is dead-lettered again, so `dead_at` serves as its version.
   * @param state `counted` for a dry run, otherwise `listed`
   */
  private async list(
    operation: NewOperation,
    state: 'counted' | 'listed',
    selection: DeadLetterSelection,
    deadSince?: string,
  ): Promise<void> {
    const { ids, group } = await this.lettersOf(operation.subscriptionUid, selection);
    const sql = `SELECT id, partition, "offset", dead_at AS version FROM pending_records
      WHERE subscription_uid = $1 AND state = 'dead' AND NOT ${AWAITS_REPLAY}
        AND ($2::bigint[] IS NULL OR id = ANY ($2))
        AND ($3::text IS NULL OR failure_group = $3) AND ($4::timestamptz IS NULL OR dead_at >= $4)`;
    const parameters = [operation.subscriptionUid, ids, group, deadSince];
    await listParts(this.dataSource, operation, state, sql, parameters);
  }

  private async lettersOf(
    subscriptionUid: string,
    selection: DeadLetterSelection,
  ): Promise<Revived> {
    if (typeof selection === 'function')
      return { ids: await this.matching(subscriptionUid, selection) };
    if (selection !== null && 'group' in selection) return { ids: null, ...selection };
    return { ids: selection?.filter(isRowId) ?? null };
  }

  /**
   * Returns the row ids of the dead letters that `isMeant` selects. It runs before the operation's
   * transaction, which would otherwise stay open while every dead letter is read and tested.
   */
  private async matching(
    subscriptionUid: string,
    isMeant: DeadLetterPredicate,
  ): Promise<readonly string[]> {
    const ids: string[] = [];
    let after = FIRST_DEAD;
    for (;;) {
      const rows = await this.deadAfter(subscriptionUid, after);
      for (const row of rows) if (await isMeantRow(row, isMeant)) ids.push(row.id);
      if (rows.length < MATCHED_AT_ONCE) return ids;
      const last = rows.at(-1)!;
      after = { deadAt: last.dead_at, id: last.id };
    }
  }

  private deadAfter(subscriptionUid: string, after: DeadLetterPosition): Promise<DeadRow[]> {
    return this.dataSource.query<DeadRow[]>(
      `SELECT e.id, e.dead_at, e.topic, e.topic_id, e.partition, e."offset", ${RECORD_COLUMNS}
       FROM pending_records e
       WHERE e.subscription_uid = $1 AND e.state = 'dead'
         AND (e.dead_at, e.id) > ($2::timestamptz, $3::bigint)
       ORDER BY e.dead_at, e.id LIMIT ${MATCHED_AT_ONCE}`,
      [subscriptionUid, after.deadAt, after.id],
    );
  }
}

function isMeantRow(row: DeadRow, isMeant: DeadLetterPredicate): boolean | Promise<boolean> {
  const record = recordOf(row);
  return record !== undefined && isMeant(record, positionOf(row));
}

/** Selects the dead letters of a manual retry. All conditions must hold. */
interface Revived {
  /** Row ids, or null for all dead letters. */
  readonly ids: readonly string[] | null;
  readonly group?: string;
}

/**
 * Turns one part's dead letters into manual retries. It skips rows that another transaction has
 * locked, because these are about to stop being dead letters. It skips those that a replay delivers
 * anyway, and changes nothing if a purge has started since the operation did.
 */
const reviveDead: ApplyPart = async (manager, part) => {
  // Wait for running seeks, which lock these floors. A seek also locks dead letters, but they stay
  // dead, so the SKIP LOCKED below must not miss them.
  await shareFloorsOfLanes(manager, part[0]);
  const [, revived] = await manager.query<[unknown[], number]>(
    `UPDATE pending_records SET state = 'requested', taken = false, attempts = 0, due = $5,
       operation_id = $2, dead_at = NULL, updated_at = clock_timestamp()
     WHERE id = ANY (ARRAY(SELECT id FROM ${LISTED} WHERE dead_at = version AND NOT ${AWAITS_REPLAY}
         FOR UPDATE OF e SKIP LOCKED))
       AND NOT EXISTS (SELECT FROM operations WHERE subscription_uid = $1 AND type = 'purge'
         AND created_at > (SELECT created_at FROM operations WHERE id = $2))`,
    [...part, new Date()],
  );
  return revived;
};

/**
 * Manually retries the given dead letters, within the transaction that starts an operation.
 * @returns how many it retried
 */
export async function reviveChosen(
  manager: EntityManager,
  { id, subscriptionUid }: NewOperation,
  rowIds: readonly string[],
): Promise<number> {
  if (rowIds.length === 0) return 0;
  const [{ ids, versions }] = await manager.query<[{ ids: string; versions: string }]>(
    `SELECT array_agg(id)::text AS ids, array_agg(dead_at)::text AS versions
     FROM pending_records WHERE id = ANY ($1::bigint[])`,
    [rowIds],
  );
  return reviveDead(manager, [subscriptionUid, id, ids, versions]);
}

/**
 * Stores resent events as `requested` rows. They get no due time, so that the partition's owner loads
 * them without waiting for free capacity, before it reads their events from the log.
 * @returns how many events were not already going to be sent
 */
export async function insertResends(
  manager: EntityManager,
  operation: Pick<NewOperation, 'id' | 'subscriptionUid'>,
  records: readonly ChosenRecord[],
): Promise<number> {
  let total = 0;
  for (const part of statementParts(records)) total += await insertPart(manager, operation, part);
  return total;
}

async function insertPart(
  manager: EntityManager,
  { id, subscriptionUid }: Pick<NewOperation, 'id' | 'subscriptionUid'>,
  records: readonly ChosenRecord[],
): Promise<number> {
  const rows = await manager.query<unknown[]>(
    `INSERT INTO pending_records AS e
       (topic, partition, topic_id, "offset", order_key, summary, record_key, record_headers,
        record_timestamp, record_value, tenant, subscription_uid, operation_id, due, state, attempts,
        taken)
     SELECT topic, partition, topic_id, "offset", order_key, summary, record_key, record_headers,
       record_timestamp, substring($12::bytea FROM value_start FOR value_size), tenant,
       $13::uuid, $14, NULL, 'requested', 0, false
     FROM unnest($1::text[], $2::int[], $3::text[], $4::bigint[], $5::bytea[], $6::json[],
         $7::bytea[], $8::json[], $9::bigint[], $10::int[], $11::int[], $15::bytea[])
       AS w (topic, partition, topic_id, "offset", order_key, summary, record_key, record_headers,
         record_timestamp, value_start, value_size, tenant)
     ON CONFLICT (subscription_uid, topic_id, partition, "offset") DO UPDATE
     SET state = 'requested', taken = false, attempts = 0, due = excluded.due,
       order_key = excluded.order_key, record_key = excluded.record_key, tenant = excluded.tenant,
       summary = coalesce(e.summary, excluded.summary),
       record_value = excluded.record_value, record_headers = excluded.record_headers,
       record_timestamp = excluded.record_timestamp, operation_id = excluded.operation_id,
       dead_at = NULL, updated_at = clock_timestamp()
     WHERE ${stateIn('finished', 'e.state')}
     RETURNING 1`,
    [
      ...columnsOf(records, 'topic', 'partition', 'topicId', 'offset', 'orderKey'),
      records.map(({ summary }) => JSON.stringify(summary)),
      ...recordParameters(records.map(({ record }) => record)),
      subscriptionUid,
      id,
      records.map(storedTenant),
    ],
  );
  return rows.length;
}

import type { DataSource, EntityManager } from 'typeorm';
import type { OperationStep } from '#kits/subscriptions/domain/operation.js';
import { withSubscriptionsKept } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import {
  findOperation,
  runOnce,
  stepOperations,
  type NewOperation,
} from '#kits/subscriptions/persistence/operations.js';
import { columnsOf, lastOfEach } from '#lib/database/columns-of.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import {
  OF_LANE,
  type PartitionCheckpoint,
  type PartitionName,
  type PendingName,
  type StoredRetry,
} from '../core/checkpoint.js';
import { UNIQUE } from '../core/order-key.js';
import { stateIn } from '../core/stored-states.js';
import { namesOf, shareFloorsOf, shareFloorsOfLanes } from './floors.js';
import { ALL_LANES } from './lane-positions.js';
import { reviveChosen } from './manual-retry.store.js';
import {
  applyNextPart,
  LISTED,
  listParts,
  startParts,
  type ApplyPart,
  type PartOutcome,
} from './operation-parts.js';
import { firstOfKey, firstRowsOfKey } from './pending-records.js';
import { pendingAt } from './plans.js';

/** SQL: whether the requested retry `r` names the pending record `e`. */
export const SAME_EVENT = `r.subscription_uid = e.subscription_uid AND r.topic_id = e.topic_id
  AND r.partition = e.partition AND r."offset" = e."offset"`;

/**
 * The ids of users' "retry now" operations that still have open requests in these partitions. The
 * partitions' owner polls for them, and reads their events with `requestedRetries`.
 */
export async function retryOperations(
  manager: EntityManager,
  partitions: readonly PartitionName[],
): Promise<readonly string[]> {
  const rows = await manager.query<{ id: string }[]>(
    `SELECT DISTINCT operation_id AS id FROM requested_retries
       JOIN unnest($1::text[], $2::int[]) AS p (topic, partition) USING (topic, partition)`,
    namesOf(partitions),
  );
  return rows.map(({ id }) => id);
}

/**
 * The events in these partitions that users want retried now, ahead of their schedule, through
 * these operations. It leaves out events with `deferred` rows, which are not in memory.
 * `DelayedStore.dueUntil` finds those.
 */
export async function requestedRetries(
  manager: EntityManager,
  operationIds: readonly string[],
  partitions: readonly PartitionName[],
): Promise<readonly StoredRetry[]> {
  return manager.query<StoredRetry[]>(
    `SELECT topic, partition, subscription_uid AS "subscriptionUid", topic_id AS "topicId",
       "offset"::float8 AS "offset", operation_id AS "operationId"
     FROM requested_retries r
       JOIN unnest($1::text[], $2::int[]) AS p (topic, partition) USING (topic, partition)
     WHERE operation_id = ANY ($3)
       AND (SELECT state FROM pending_records e WHERE ${SAME_EVENT}) IS DISTINCT FROM 'deferred'
     ORDER BY topic, partition, "offset"`,
    [...namesOf(partitions), operationIds],
  );
}

/** The end of a requested retry. */
interface RetryEnd extends PendingName {
  /** Needed to match a request for a whole lane (`OF_LANE`), because that has no topic id. */
  readonly topic?: string;
  readonly partition: number;
  readonly delivered: boolean;
  /** The operation whose request ends, or null for any operation. */
  readonly operationId: string | null;
  /** The offset of the event that superseded this one, if the owner did not know of the request. */
  readonly successor?: number | undefined;
}

function endsOf({
  topic,
  partition,
  ends,
  writes,
  failedRetries,
  earlyEnds = [],
}: PartitionCheckpoint): readonly RetryEnd[] {
  const causes = new Map(
    earlyEnds.map((end) => [`${end.subscriptionUid}/${end.offset}`, end.cause]),
  );
  const successorOf = (uid: string, offset: number): number | undefined => {
    let last: number | undefined;
    for (let by; typeof (by = causes.get(`${uid}/${last ?? offset}`)) === 'number';) last = by;
    return last;
  };
  const dead = writes.filter(({ state }) => state === 'dead');
  return [
    ...ends.map((end) => {
      const successor = causes.size > 0 ? successorOf(end.subscriptionUid, end.offset) : undefined;
      return { ...end, partition, delivered: true, operationId: null, successor };
    }),
    ...dead.map((write) => ({ ...write, partition, delivered: false, operationId: null })),
    ...failedRetries.map((retry) => ({ ...retry, topic, partition, delivered: false })),
  ];
}

/**
 * Closes users' "retry now" requests for events that are settled, or whose requested attempt has
 * failed. A retry that was requested while the event's end was being stored ends too. If the event
 * was a unique job that a duplicate has superseded, the request moves to that duplicate instead.
 * @returns the progress that the requests' operations made
 */
export function endRequestedRetries(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<readonly OperationStep[]> {
  return endRetries(manager, checkpoints.flatMap(endsOf));
}

/**
 * Closes users' "retry now" requests for events that have expired from the log, as failures.
 * @returns the progress that the requests' operations made
 */
export function failRequestedRetries(
  manager: EntityManager,
  partition: number,
  lost: readonly PendingName[],
): Promise<readonly OperationStep[]> {
  const failed = { partition, delivered: false, operationId: null };
  return endRetries(
    manager,
    lost.map((name) => ({ ...name, ...failed })),
  );
}

async function endRetries(
  manager: EntityManager,
  all: readonly RetryEnd[],
): Promise<readonly OperationStep[]> {
  const ends = lastOfEach(
    all,
    ({ subscriptionUid, topic, topicId, partition, offset }) =>
      `${subscriptionUid}/${topicId || topic}/${partition}/${offset}`,
  );
  if (ends.length === 0) return [];
  const [rows] = await manager.query<[(EndedRetry & MovingRetry)[], number]>(
    `DELETE FROM requested_retries r
     USING unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[], $5::text[], $6::boolean[],
         $7::text[], $8::bigint[])
       AS n (subscription_uid, topic_id, partition, "offset", operation_id, delivered, topic, successor)
     WHERE r.subscription_uid = n.subscription_uid AND r.topic_id = n.topic_id
       AND r.partition = n.partition AND r."offset" = n."offset" AND r.topic = coalesce(n.topic, r.topic)
       AND r.operation_id = coalesce(n.operation_id, r.operation_id)
     RETURNING r.operation_id AS "operationId", r."offset", n.delivered, n.successor,
       r.subscription_uid AS "subscriptionUid", r.topic_id AS "topicId", r.partition`,
    columnsOf(
      ends,
      'subscriptionUid',
      'topicId',
      'partition',
      'offset',
      'operationId',
      'delivered',
      'topic',
      'successor',
    ),
  );
  const ended = [];
  for (const row of rows)
    if (row.successor === null || !(await passToSuccessor(manager, row))) ended.push(row);
  return stepsOf(ended);
}

type MovingRetry = Omit<PendingName, 'offset'> & {
  readonly partition: number;
  readonly operationId: string;
  readonly successor: string | null;
};

/**
 * Moves a requested retry to the job that has superseded its event.
 * @returns false if that successor is not a waiting unique job, or already has its own request
 */
async function passToSuccessor(manager: EntityManager, retry: MovingRetry): Promise<boolean> {
  const successor = `(SELECT e.* FROM (VALUES ($1::uuid, $3, $4::int, $5::bigint))
    AS n (subscription_uid, topic_id, partition, "offset"), LATERAL ${pendingAt('n')} AS e
    WHERE ${stateIn('undelivered')} AND burst IS NULL AND ${IS_UNIQUE}) AS successor`;
  const { subscriptionUid, operationId, topicId, partition } = retry;
  const values = [subscriptionUid, operationId, topicId, partition, retry.successor];
  return (await manager.query<unknown[]>(requesting(successor), values)).length > 0;
}

/** A requested retry that has ended. */
export interface EndedRetry {
  readonly operationId: string;
  readonly offset: string;
  readonly delivered: boolean;
}

/**
 * Counts, for each operation, how many of its ended "retry now" requests were delivered and how
 * many failed. A request for a whole lane (`OF_LANE`) is not an event, so it counts as neither.
 */
export function stepsOf(rows: readonly EndedRetry[]): readonly OperationStep[] {
  return [...Map.groupBy(rows, ({ operationId }) => operationId)].map(([operationId, ended]) => {
    const events = ended.filter(({ offset }) => Number(offset) !== OF_LANE.offset);
    const delivered = events.filter((each) => each.delivered).length;
    return { operationId, delivered, failed: events.length - delivered };
  });
}

/** SQL: whether a row is a retry. A job that found no handler has a backoff, but no attempt. */
const IS_RETRY = '(attempts > 0 OR waits_since IS NOT NULL)';

/**
 * Stores users' requests to retry waiting events now, ahead of their schedule. The partitions'
 * owners carry them out.
 */
export class RequestedRetryStore {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Requests retries of the events that are waiting now. An event that an earlier operation has
   * already requested stays with that operation. If that leaves no events for the new operation,
   * the earlier operation is returned.
   * @param rowIds the chosen events, or null for all. Earlier events of the same key that they wait
   *   for are added.
   * @param onlyFailed if true, an event that has never failed is included only if `rowIds` names
   *   it, because it may be waiting for an intended delay
   * @param group only the retries of this failure group
   * @param deadRowIds dead letters that the same operation retries too
   * @returns undefined if the subscription was deleted
   */
  async ask(
    operation: NewOperation,
    topics: readonly string[],
    rowIds: readonly number[] | null,
    onlyFailed = false,
    group?: string,
    deadRowIds: readonly string[] = [],
  ): Promise<OperationState | undefined> {
    const named = rowIds ?? (await this.listDelayed(operation, onlyFailed, group));
    const state = await runOnce(this.dataSource, operation, async (manager) => {
      // Wait for a checkpoint that is ending events. Those that end later find this request.
      await shareFloorsOf(manager, topics);
      await askForLanes(manager, operation);
      const { subscriptionUid, id } = operation;
      const parameters = [subscriptionUid, id, rowIds, onlyFailed, new Date(), group, named];
      const asked = await manager.query<unknown[]>(ASK_FOR_EVENTS, parameters);
      const revived = await reviveChosen(manager, operation, deadRowIds);
      return asked.length + revived + (await startParts(manager, operation, askForPart));
    });
    const joinsEarlier = state?.total === 0 && rowIds?.length !== 0;
    return joinsEarlier ? ((await this.running(operation)) ?? state) : state;
  }

  /**
   * Requests the next chunk of retries of an operation that was too large for one transaction. Any
   * process may call it.
   */
  step(): Promise<PartOutcome> {
    return applyNextPart(this.dataSource, 'retry', askForPart);
  }

  /**
   * Fails the requested retries of `deferred` rows that are blocked by an earlier event of their
   * key. A webhook has such requests if its owner evicted a key's events from memory before it knew
   * of the request. They would otherwise stay open until the retries of the earlier events end.
   */
  async failBlocked(): Promise<void> {
    if (!(await mayHaveRows(this.dataSource, 'requested_retries'))) return;
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      const [ended] = await manager.query<[EndedRetry[]]>(
        `DELETE FROM requested_retries WHERE ctid = ANY (ARRAY(
           SELECT ctid FROM requested_retries r
           WHERE (SELECT blocked FROM pending_records e WHERE ${SAME_EVENT}) FOR UPDATE SKIP LOCKED))
         RETURNING operation_id AS "operationId", "offset", false AS delivered`,
      );
      await stepOperations(manager, stepsOf(ended));
    });
  }

  /**
   * For a request that names no events, stores the ids of the matching `deferred` rows in
   * `operation_parts`. There may be millions, so their retries are requested chunk by chunk.
   * @returns the row ids of the retries that are in memory now. The caller must request these by
   *   id, because they may become `deferred` too late to be in the list.
   */
  private async listDelayed(
    operation: NewOperation,
    onlyFailed: boolean,
    group: string | undefined,
  ): Promise<readonly string[]> {
    const parameters = [operation.subscriptionUid, onlyFailed, group];
    const rows = `SELECT id, partition, "offset", updated_at AS version FROM pending_records
      WHERE subscription_uid = $1 AND (NOT $2 OR ${IS_RETRY})
        AND ($3::text IS NULL OR failure_group = $3)`;
    const loaded = await this.dataSource.query<{ id: string }[]>(
      `${rows} AND state = 'active'`,
      parameters,
    );
    const delayed = `${rows} AND state = 'deferred' AND NOT blocked`;
    await listParts(this.dataSource, operation, 'listed', delayed, parameters);
    return loaded.map(({ id }) => id);
  }

  private async running({
    subscriptionUid,
    type,
  }: NewOperation): Promise<OperationState | undefined> {
    const { manager } = this.dataSource;
    const [row] = await manager.query<{ id: string }[]>(
      `SELECT id FROM operations WHERE subscription_uid = $1 AND type = $2 AND finished_at IS NULL
       ORDER BY created_at DESC LIMIT 1`,
      [subscriptionUid, type],
    );
    return row && findOperation(manager, row.id);
  }
}

const requesting = (rows: string): string => `
  INSERT INTO requested_retries (subscription_uid, topic, topic_id, partition, "offset", operation_id)
  SELECT $1::uuid, topic, topic_id, partition, "offset", $2 FROM ${rows}
  ORDER BY topic_id, partition, "offset" ON CONFLICT DO NOTHING RETURNING 1`;

/**
 * Requests the retries of one part. It skips rows that have changed since they were listed, because
 * these have been loaded into memory for an attempt anyway.
 */
const askForPart: ApplyPart = async (manager, part) => {
  await shareFloorsOfLanes(manager, part[0]);
  const sql = requesting(`${LISTED} WHERE updated_at = version AND NOT blocked`);
  return (await manager.query<unknown[]>(sql, part)).length;
};

const IS_UNIQUE = `substr(order_key, length(order_key) - ${UNIQUE.length - 1})
  = '\\x${Buffer.from(UNIQUE, 'latin1').toString('hex')}'`;

/**
 * SQL: for each blocked unique job in `named`, the oldest untried job of its key, whose due time
 * applies to all its duplicates. One retry may come before that job, so two rows are examined.
 */
const OLDEST_DUPLICATES = `
  SELECT oldest.id FROM (
    SELECT subscription_uid AS uid, topic, partition, order_key FROM named
    WHERE blocked AND burst IS NULL AND ${IS_UNIQUE}) AS k,
    LATERAL (${firstRowsOfKey('1')}) AS oldest WHERE NOT ${IS_RETRY}`;

/**
 * SQL: requests retries of the pending records in memory, and of the `deferred` ones among the ids
 * $7. For a blocked row, the request goes to the first row of its key. Only in a queue does the
 * blocked job get a request too, because that ends its delay.
 */
const ASK_FOR_EVENTS = `
  WITH named AS (
    SELECT * FROM (SELECT * FROM pending_records WHERE id = ANY ($7::bigint[]) OFFSET 0) AS e
    WHERE subscription_uid = $1 AND state = 'deferred'
  ), released AS (
    UPDATE pending_records SET due = least(due, $5)
    WHERE id = ANY (ARRAY(SELECT id FROM named WHERE $4 AND attempts = 0
      UNION ALL ${OLDEST_DUPLICATES}))
  ), waiting AS (
    SELECT * FROM (
      SELECT * FROM pending_records
      WHERE subscription_uid = $1 AND ${stateIn('waiting')} AND taken AND lease IS NULL
        AND ($6::text IS NULL OR (failure_group = $6 AND state = 'active'))
      UNION ALL TABLE named
      UNION ALL SELECT first.* FROM named, LATERAL (${firstOfKey('named')}) AS first) AS e
    WHERE NOT $4 OR ${IS_RETRY} OR id = ANY ($3::bigint[])
  ), chosen AS MATERIALIZED (
    SELECT * FROM waiting WHERE id = ANY ($3::bigint[])
  ) ${requesting(`waiting w WHERE ($4 OR NOT blocked) AND ($3::bigint[] IS NULL OR EXISTS (
    SELECT 1 FROM chosen c WHERE c.id = w.id OR (
      (c.state = 'queued' OR c.blocked OR c.operation_id IS NOT NULL)
      AND c.order_key = w.order_key AND c.topic = w.topic AND c.partition = w.partition
      AND (c."offset" > w."offset" OR c.topic_id <> w.topic_id))))`)}`;

/**
 * Adds a request for each lane as a whole (`OF_LANE`), which makes it send at once in spite of the
 * breaker or a `Retry-After`. A lane in catch-up reading has no pending records for the events that
 * it has not read yet, so these cannot be requested one by one.
 */
async function askForLanes(
  manager: EntityManager,
  { id, subscriptionUid }: NewOperation,
): Promise<void> {
  await manager.query(
    `INSERT INTO requested_retries
       (subscription_uid, topic, topic_id, partition, "offset", operation_id)
     SELECT subscription_uid, topic, $3, partition, $4, $2 FROM ${ALL_LANES} l
     WHERE subscription_uid = $1
     ORDER BY topic, partition ON CONFLICT DO NOTHING`,
    [subscriptionUid, id, OF_LANE.topicId, OF_LANE.offset],
  );
}

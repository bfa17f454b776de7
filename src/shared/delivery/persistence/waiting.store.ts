import type { DataSource } from 'typeorm';

import type { RecordPosition } from '#kafka/client/read-record.js';
import type { AttemptFault, EventSummary } from '#kafka/contracts/delivery-shapes.js';
import type { Burst, PendingName } from '../core/checkpoint.js';
import type { RetryPause } from '../core/retry-schedule.js';
import { stateIn, type StateIn } from '../core/stored-states.js';
import type { RetryPlan } from '../status/next-attempt.js';
import { pauseOf, POSTPONED_MS, type PauseColumns } from './pending-records.js';

/** A stored event that waits for delivery. */
export interface StoredWaiting extends RecordPosition, PendingName {
  readonly rowId: number;
  readonly state: StateIn<'undelivered'>;
  /** Failed attempts. */
  readonly attempts: number;
  /** Set for `retry` and `delayed`: time of the next attempt, by the schedule at the time of the failure. */
  readonly due: number | null;
  readonly pause: RetryPause | null;
  readonly burst: Burst | null;
  /** See `RetryPlan`. */
  readonly heldUntil: number | null;
  readonly summary: EventSummary;
  /** Error of the last failed attempt; null: none has failed. */
  readonly error: AttemptFault | null;
  /** For a `parked` event: the event that it waits for. */
  readonly waitsFor: EventSummary | null;
}

/** A position in a list of waiting events: after this row. */
export interface WaitingPosition {
  readonly partition: number;
  readonly offset: number;
  readonly rowId: number;
}

/** Before all waiting events. */
const FIRST_WAITING: WaitingPosition = { partition: 0, offset: 0, rowId: 0 };

/** SQL: `RetryPlan.heldUntil`. A success ends the hold. @param uid an SQL expression */
export const heldUntilOf = (uid: string): string => `(
  SELECT round(extract(epoch FROM held_until) * 1000)::float8 FROM endpoints
  WHERE subscription_uid = ${uid} AND failing_since IS NOT NULL)`;

/** The events of subscriptions that wait for delivery. */
export class WaitingStore {
  constructor(private readonly dataSource: DataSource) {}

  /** A page of waiting events, by partition and offset. */
  async list(
    subscriptionUid: string,
    limit: number,
    { partition, offset, rowId }: WaitingPosition = FIRST_WAITING,
  ): Promise<readonly StoredWaiting[]> {
    const after = [partition, offset, rowId];
    const rows = await this.dataSource.query<WaitingRow[]>(LIST, [
      subscriptionUid,
      limit,
      ...after,
    ]);
    return rows.map(({ waits_since, not_before, ...row }) => ({
      ...row,
      rowId: Number(row.rowId),
      offset: Number(row.offset),
      due: row.due?.getTime() ?? null,
      pause: pauseOf({ waits_since, not_before }),
    }));
  }

  /** The schedule may have changed, so this returns the first record for each number of attempts. */
  async retryPlan(subscriptionUid: string): Promise<RetryPlan> {
    const [{ heldUntil }] = await this.dataSource.query<[Pick<RetryPlan, 'heldUntil'>]>(
      `SELECT ${heldUntilOf('$1')} AS "heldUntil"`,
      [subscriptionUid],
    );
    const rows = await this.dataSource.query<
      (Pick<WaitingRow, 'state' | 'attempts' | 'due'> & PauseColumns)[]
    >(
      `(SELECT DISTINCT ON (state, attempts) state, attempts, due, waits_since, not_before
       FROM pending_records WHERE subscription_uid = $1 AND ${stateIn('retrying')}
       ORDER BY state, attempts, due) UNION ALL (${FIRST_DEFERRED})`,
      [subscriptionUid],
    );
    const records = rows.map((row) => ({
      ...row,
      due: row.due?.getTime() ?? null,
      pause: pauseOf(row),
    }));
    return { heldUntil, records };
  }

  /** The rows of the waiting events with these message ids. */
  async rowIds(
    subscriptionUid: string,
    messageIds: ReadonlySet<string>,
  ): Promise<readonly number[]> {
    // The operators of `json` reject a summary that contains a NUL character.
    const rows = await this.dataSource.query<{ id: string }[]>(
      `SELECT id FROM pending_records WHERE subscription_uid = $1 AND ${stateIn('undelivered')}
         AND substring(summary::text FROM '"messageId":"([^"]*)"') = ANY ($2) ORDER BY id`,
      [subscriptionUid, [...messageIds].filter((id) => !id.includes('\0'))],
    );
    return rows.map(({ id }) => Number(id));
  }
}

/** An index leads to the oldest `delayed` retry of each number of attempts, and to the first due one. */
const FIRST_DEFERRED = `
  WITH RECURSIVE deferred AS NOT MATERIALIZED (
    SELECT * FROM pending_records WHERE subscription_uid = $1 AND state = 'delayed' AND NOT blocked
  ), oldest (id, attempts) AS (
    SELECT (SELECT id FROM deferred ORDER BY due LIMIT 1), 0
    UNION ALL SELECT next.* FROM oldest, LATERAL (
      SELECT id, attempts FROM deferred WHERE attempts > oldest.attempts
      ORDER BY attempts, coalesce(waits_since, due) LIMIT 1) AS next)
  SELECT state, attempts, due + shift, waits_since + shift, not_before + shift
  FROM pending_records e, LATERAL (SELECT ${POSTPONED_MS} * interval '1 millisecond' AS shift) AS s
  WHERE id = ANY (ARRAY(SELECT id FROM oldest))`;

/** In each key, the first event that is not parked blocks the others. */
const LIST = `
  WITH page AS (
    SELECT * FROM pending_records
    WHERE subscription_uid = $1 AND ${stateIn('undelivered')} AND summary IS NOT NULL
      AND (partition, "offset", id) > ($3::bigint, $4::bigint, $5::bigint)
    ORDER BY partition, "offset", id LIMIT $2
  ), heads AS (
    SELECT DISTINCT ON (topic, partition, order_key) topic, partition, order_key, summary
    FROM pending_records
    WHERE subscription_uid = $1 AND ${stateIn('retrying')}
      AND order_key IN (SELECT order_key FROM page WHERE state = 'parked' OR blocked)
    ORDER BY topic, partition, order_key, "offset"
  )
  SELECT p.id AS "rowId", p.subscription_uid AS "subscriptionUid", p.topic, p.topic_id AS "topicId",
    p.partition, p."offset", p.state, p.attempts, p.waits_since, p.not_before, p.summary, p.error,
    CASE WHEN p.lease IS NULL AND NOT (p.blocked AND p.due <= now()) THEN p.due END AS due,
    p.burst, h.summary AS "waitsFor", ${heldUntilOf('$1')} AS "heldUntil"
  FROM page p LEFT JOIN heads h
    ON (p.state = 'parked' OR p.blocked)
      AND h.topic = p.topic AND h.partition = p.partition AND h.order_key = p.order_key
  ORDER BY p.partition, p."offset", p.id`;

type WaitingRow = Omit<StoredWaiting, 'rowId' | 'offset' | 'due' | 'pause'> &
  PauseColumns & { readonly rowId: string; readonly offset: string; readonly due: Date | null };

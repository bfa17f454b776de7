/** Resends of ranges, which any process continues part by part (docs/design/engine.md). */
import type { DataSource, EntityManager } from 'typeorm';

import type { RangePlan } from '#kafka/contracts/delivery-requests.js';
import { withSubscriptionsKept } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import {
  runOnce,
  stepOperations,
  type NewOperation,
} from '#kits/subscriptions/persistence/operations.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { IS_SENDING, WAITS_IN_MEMORY } from '../core/stored-states.js';
import { earlyEndsWithin } from './early-ends.js';
import { shareFloorsOf } from './floors.js';
import { insertResends, type ChosenRecord } from './manual-retry.store.js';

/** Live events may wait behind a part, so its size follows the pace: it lasts about this long. */
const PART_SECONDS = 2;
const PART_EVENTS = { least: 16, most: 1_000 };
/** No part follows while the operation has so many unfinished events, such as retries. */
const MOST_OPEN = 10_000;
/** Nor while the subscription's resends and manual retries have so many bytes in memory. */
const MOST_BYTES = 16 * 1024 * 1024;
/** If a process dies in a part, or cannot read it, the next try waits this long. */
const CLAIM_SECONDS = 10;

/** A resend whose next part this process may read. */
export interface ClaimedResend {
  readonly id: string;
  readonly subscriptionUid: string;
  /** Its `ranges` are those that are left. */
  readonly plan: RangePlan;
  /** The most events of this part. */
  readonly partEvents: number;
  /** The numbers of parts and events so far. */
  readonly parts: number;
  readonly resent: number;
  /** The time since the previous part. */
  readonly seconds: number;
}

/** The next events of a plan, and what is left of it after them. */
export interface ResendPart {
  readonly records: readonly ChosenRecord[];
  readonly rest: RangePlan;
}

/** SQL: the event `e` of the operation `o` has not started. */
const IS_UNSTARTED = `e.operation_id = o.id AND e.attempts = 0 AND e.lease IS NULL AND ${IS_SENDING} IS NOT TRUE`;

/** SQL: the key behind which the event `e` of the resend `r` may wait. */
const LINE = `CASE WHEN r.plan->>'isOrdered' = 'true' THEN e.order_key END`;

/**
 * SQL: the resend `r` of the operation `o` has started most of its previous part. The events of one
 * ordered key count once, because that key may be stuck. Each failure takes storage, so a full one waits.
 */
const HAS_ROOM = `r.resent - o.delivered - o.failed < ${MOST_OPEN} AND (
  SELECT count(DISTINCT ${LINE}) FILTER (WHERE ${IS_UNSTARTED})
      + count(*) FILTER (WHERE ${IS_UNSTARTED} AND ${LINE} IS NULL) <= r.part_events / 2
    AND coalesce(sum(octet_length(record_value)), 0) < ${MOST_BYTES}
  FROM pending_records e
  WHERE e.subscription_uid = r.subscription_uid AND ${WAITS_IN_MEMORY} AND e.operation_id IS NOT NULL)
  AND NOT EXISTS (
    SELECT FROM failure_shares s WHERE s.subscription_uid = r.subscription_uid AND s.level <> 'low')`;

/** SQL: whether the subscription of the resend `r` was purged after that had started. */
const IS_PURGED = `EXISTS (
  SELECT FROM operations purge WHERE purge.subscription_uid = r.subscription_uid
    AND purge.type = 'purge'
    AND purge.created_at > (SELECT created_at FROM operations WHERE id = r.operation_id))`;

/** Stores how far each resend of a range has got, together with the events of each part. */
export class RangeResendStore {
  constructor(private readonly dataSource: DataSource) {}

  /** Starts an operation, unless it exists. @returns undefined if the subscription was deleted */
  start(operation: NewOperation, plan: RangePlan): Promise<OperationState | undefined> {
    return runOnce(this.dataSource, operation, async (manager) => {
      if (plan.ranges.length === 0) return 0;
      await manager.query(`INSERT INTO range_resends VALUES ($1, $2, $3, ${PART_EVENTS.least})`, [
        operation.id,
        operation.subscriptionUid,
        plan,
      ]);
      return Math.max(plan.total, 1);
    });
  }

  /** Takes the resend that has waited longest, among those that have room for a part. */
  async claim(): Promise<ClaimedResend | 'waiting' | 'none'> {
    if (!(await mayHaveRows(this.dataSource, 'range_resends'))) return 'none';
    const [[claimed]] = await this.dataSource.query<[ClaimedResend[]]>(
      `UPDATE range_resends SET claimed_at = now() WHERE operation_id = (
         SELECT o.id FROM range_resends r JOIN operations o ON o.id = r.operation_id
         WHERE (abs(extract(epoch FROM now() - claimed_at)) < ${CLAIM_SECONDS}) IS NOT TRUE
           AND ${HAS_ROOM}
         ORDER BY stepped_at LIMIT 1 FOR UPDATE OF r SKIP LOCKED)
       RETURNING operation_id AS id, subscription_uid AS "subscriptionUid", plan, parts, resent,
         part_events AS "partEvents", extract(epoch FROM now() - stepped_at)::float8 AS seconds`,
    );
    if (claimed !== undefined) return claimed;
    const others = await this.dataSource.query<unknown[]>(`SELECT FROM range_resends LIMIT 1`);
    return others.length > 0 ? 'waiting' : 'none';
  }

  /** Stores a part's events and moves past them, unless another process has stored that part. */
  advance(resend: ClaimedResend, { records, rest }: ResendPart): Promise<void> {
    const { id, plan } = resend;
    return withSubscriptionsKept(this.dataSource, async (manager) => {
      await shareFloorsOf(manager, [plan.topic]);
      const [found] = await manager.query<{ isPurged: boolean }[]>(
        `SELECT ${IS_PURGED} AS "isPurged" FROM range_resends r
         WHERE operation_id = $1 AND parts = $2 FOR UPDATE`,
        [id, resend.parts],
      );
      if (found === undefined) return;
      if (found.isPurged) return end(manager, resend, resend.resent, true);
      // A job may have been cancelled while the part was read.
      const [{ subscriptionUid }, { topic, topicId, ranges }] = [resend, plan];
      const to = (records.at(-1)?.offset ?? ranges[0]!.from) + 1;
      const ended = await earlyEndsWithin(manager, {
        ...ranges[0]!,
        to,
        subscriptionUid,
        topic,
        topicId,
      });
      const wanted = records.filter(({ offset }) => !ended.has(offset));
      const resent = resend.resent + (await insertResends(manager, resend, wanted));
      if (rest.ranges.length === 0) return end(manager, resend, resent, rest.hasGaps);
      // While events are left to read, the total stays above those that can finish.
      await manager.query(
        `WITH counted AS (UPDATE operations SET total = greatest(total, $3 + 1) WHERE id = $1)
         UPDATE range_resends SET plan = $2, resent = $3, part_events = $4, parts = parts + 1,
           stepped_at = now(), claimed_at = NULL WHERE operation_id = $1`,
        [id, rest, resent, nextPartEvents(resend, records.length)],
      );
    });
  }

  /** The offsets of a lane's range whose events were cancelled or superseded. */
  endedEarly(range: Parameters<typeof earlyEndsWithin>[1]): Promise<ReadonlySet<number>> {
    return earlyEndsWithin(this.dataSource.manager, range);
  }
}

function nextPartEvents({ partEvents, seconds }: ClaimedResend, events: number): number {
  if (seconds > 2 * PART_SECONDS) return Math.max(PART_EVENTS.least, Math.floor(partEvents / 2));
  const grows = seconds < PART_SECONDS && events === partEvents;
  return grows ? Math.min(PART_EVENTS.most, 2 * partEvents) : partEvents;
}

/** @param hasMissed whether some events will never be resent. They count as failed. */
async function end(
  manager: EntityManager,
  { id, plan }: ClaimedResend,
  resent: number,
  hasMissed: boolean,
): Promise<void> {
  const failed = hasMissed ? Math.max(1, plan.total - resent) : 0;
  await manager.query(
    `WITH ended AS (DELETE FROM range_resends WHERE operation_id = $1)
     UPDATE operations SET total = $2 WHERE id = $1`,
    [id, resent + failed],
  );
  await stepOperations(manager, [{ operationId: id, delivered: 0, failed }]);
}

/**
 * A seek delivers the events of dead letters again. Until the lane has passed such an event, its
 * letter is set aside: it keeps the only copy if the log loses the event, but nobody can retry it.
 * Then the replay's outcome takes its place. So an event never has two letters, or two jobs.
 */
import type { DataSource, EntityManager } from 'typeorm';

import { withSubscriptionsKept } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type { PendingName, StoredSeek } from '../core/checkpoint.js';
import { AWAITS_REPLAY, columnSetAside, columnWithoutSeek } from '../core/stored-states.js';
import { shareFloorsOfLanes } from './floors.js';
import { LANE_POSITIONS } from './lane-positions.js';

const ENDED_AT_ONCE = 1_000;

const HAS_OWN_ROW = `EXISTS (SELECT FROM pending_records own
  WHERE (own.subscription_uid, own.topic_id, own.partition, own."offset")
    = (e.subscription_uid, ${columnWithoutSeek('e.topic_id')}, e.partition, e."offset") OFFSET 0)`;

/**
 * SQL that ends the wait of the letters `e` that a query selects. Those with `is_replayed`, and
 * those whose event has a newer row, are deleted. The others are ordinary dead letters again.
 */
const ending = (letters: string): string => `
  WITH found AS (SELECT id, is_replayed OR ${HAS_OWN_ROW} AS goes FROM (${letters}) AS e),
  deleted AS (DELETE FROM pending_records WHERE id = ANY (ARRAY(SELECT id FROM found WHERE goes))),
  kept AS (UPDATE pending_records SET topic_id = ${columnWithoutSeek('topic_id')}
    WHERE id = ANY (ARRAY(SELECT id FROM found WHERE NOT goes)))
  SELECT FROM found`;

/** Deletes the letters that were set aside for events that have now died again. */
export async function replaceLetters(
  manager: EntityManager,
  dead: readonly (PendingName & { readonly partition: number })[],
): Promise<void> {
  await manager.query(
    `DELETE FROM pending_records WHERE id = ANY (ARRAY(
       SELECT e.id FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[]) AS n (uid, topic_id, partition, "offset"),
         LATERAL (SELECT id FROM pending_records WHERE (subscription_uid, topic_id, partition, "offset")
           = (n.uid, ${columnSetAside('n.topic_id')}, n.partition, n."offset") OFFSET 0) AS e))`,
    columnsOf(dead, 'subscriptionUid', 'topicId', 'partition', 'offset'),
  );
}

/**
 * A new seek ends the replay of a former one. The letters before its offset stay for good. Those
 * from there on stay aside, unless their events have newer rows.
 */
export async function keepUnreplayed(manager: EntityManager, seek: StoredSeek): Promise<void> {
  await manager.query(
    ending(`SELECT id, subscription_uid, topic_id, partition, "offset", false AS is_replayed
      FROM pending_records e
      WHERE subscription_uid = $1 AND partition = $2 AND topic_id = ${columnSetAside('$3')}
        AND ("offset" < $4 OR ${HAS_OWN_ROW})`),
    [seek.subscriptionUid, seek.partition, seek.topicId, seek.offset],
  );
}

/** A gap, a new topic of the same name, or the compaction of a topic $2 may have kept the event from the lane. */
const WAS_MISSED = `l.topic = ANY ($2) OR e.topic_id <> ${columnSetAside('l.topic_id')} OR EXISTS (
  SELECT FROM gaps g WHERE (g.subscription_uid, g.partition, g.topic_id) = (l.subscription_uid, l.partition, l.topic_id)
    AND g.from_offset <= e."offset" AND e."offset" < g.to_offset)`;

const PASSED = `
  SELECT e.id, e.subscription_uid, l.topic, e.topic_id, e.partition, e."offset", NOT (${WAS_MISSED}) AS is_replayed
  FROM ${LANE_POSITIONS} l, LATERAL (
    SELECT id, subscription_uid, topic_id, partition, "offset" FROM pending_records
    WHERE (subscription_uid, topic, partition) = (l.subscription_uid, l.topic, l.partition)
      AND ${AWAITS_REPLAY} ORDER BY "offset" LIMIT ${ENDED_AT_ONCE}) AS e
  WHERE l.subscription_uid = $1 AND l.sought IS NULL
    AND (e."offset" < l.lowest OR e.topic_id <> ${columnSetAside('l.topic_id')})`;

/** Ends the wait of the letters whose events their lanes have passed. */
export class ReplayedLetters {
  constructor(private readonly dataSource: DataSource) {}

  /** The subscriptions that have letters set aside. */
  async subscriptions(): Promise<readonly string[]> {
    const letters = `pending_records WHERE ${AWAITS_REPLAY}`;
    if (!(await mayHaveRows(this.dataSource, letters))) return [];
    const rows = await this.dataSource.query<{ uid: string }[]>(
      `SELECT DISTINCT subscription_uid AS uid FROM ${letters}`,
    );
    return rows.map(({ uid }) => uid);
  }

  /** Ends the next part. @returns whether more may be left */
  async endSome(uid: string, isCompacted: (topic: string) => Promise<boolean>): Promise<boolean> {
    const due = await this.dataSource.query<{ topic: string }[]>(
      `SELECT DISTINCT topic FROM (${PASSED}) passed`,
      [uid, []],
    );
    if (due.length === 0) return false;
    const compacted: string[] = [];
    for (const { topic } of due) if (await isCompacted(topic)) compacted.push(topic);
    return withSubscriptionsKept(this.dataSource, async (manager) => {
      await shareFloorsOfLanes(manager, uid);
      return (await manager.query<unknown[]>(ending(PASSED), [uid, compacted])).length > 0;
    });
  }
}

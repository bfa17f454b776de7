import type { DataSource } from 'typeorm';

import { LANE_POSITIONS, ROW_IS } from '#engine/persistence/lane-positions.js';
import { MOST_UNFINISHED, type StoredLane } from '../domain/queue-position.js';

const offsetsWhere = (condition: string): string => `ARRAY(
  SELECT e."offset"::float8 FROM pending_records e
  WHERE (e.subscription_uid, e.topic_id, e.partition) = (l.subscription_uid, l.topic_id, l.partition)
    AND ${condition} ORDER BY e."offset" LIMIT ${MOST_UNFINISHED + 1})`;

/** Reads where a queue stands. */
export class PositionStore {
  constructor(private readonly dataSource: DataSource) {}

  /** It is one statement, so positions and rows are of the same moment. */
  lanesOf(uid: string): Promise<readonly StoredLane[]> {
    return this.dataSource.query(
      `SELECT partition, topic_id AS "topicId", passed::float8, from_offset IS NULL AS "followsFloor",
         settled_until::float8 AS "settledUntil", coalesce(unsettled::float8[], '{}') AS unsettled,
         overflow_from IS NOT NULL AS "hasOverflow", sought::float8,
         ${offsetsWhere(ROW_IS.undelivered)} AS waiting,
         ${offsetsWhere(`${ROW_IS.finished} AND e."offset" >= l.passed`)} AS ended
       FROM ${LANE_POSITIONS} l WHERE subscription_uid = $1`,
      [uid],
    );
  }
}

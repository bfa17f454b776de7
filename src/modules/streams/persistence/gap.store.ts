import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';
import { recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import type { UnreadGap } from '#kits/subscriptions/persistence/health.store.js';

import type { GapReason } from '#model/deliveries/delivery-shapes.js';
import type { Position } from '#model/log/position.js';

/** A gap that a reader found in a partition that it leases. */
export interface MetGap extends UnreadGap {
  readonly epoch: number;
  /** Where reading resumes. */
  readonly resumeAt: Position;
  /** The subscription's start in this partition, valid while nothing is committed. */
  readonly startOffset: number;
  /** Number of the subscription's newest filter. */
  readonly filterRevision: number;
}

/** Stores which events a subscription did not get. */
@Injectable()
export class GapStore {
  constructor(@InjectDataSource('streams') private readonly dataSource: DataSource) {}

  /**
   * Records a gap, joins it with touching ones of the same kind, and corrects the committed
   * position. In a truncated or recreated log, offsets name other events. So it raises the lease's
   * epoch: earlier cursors can no longer be committed.
   * @returns the lease's new epoch; undefined: the lease was lost
   */
  async record(met: MetGap): Promise<number | undefined> {
    return this.dataSource.transaction(async (manager) => {
      await lockGroup(manager, met.subscriptionUid);
      const held = await holdsLease(manager, met);
      if (!held) return undefined;
      await recordGaps(manager, [{ ...met, gaps: [met] }]);
      if (keepsOffsets.has(met.gap.reason)) {
        await skipGap(manager, met);
        return met.epoch;
      }
      await resetPosition(manager, met);
      return raiseEpoch(manager, met);
    });
  }
}

/** After these gaps, offsets still name the same events. */
const keepsOffsets: ReadonlySet<GapReason> = new Set(['expired', 'unreadable']);

/** Prevents a concurrent coordination of the group, which also assigns epochs. */
async function lockGroup(manager: EntityManager, subscriptionUid: string): Promise<void> {
  await manager.query(`SELECT 1 FROM groups WHERE subscription_uid = $1 FOR UPDATE`, [
    subscriptionUid,
  ]);
}

async function holdsLease(manager: EntityManager, met: MetGap): Promise<boolean> {
  const rows = await manager.query<unknown[]>(
    `SELECT 1 FROM leases
     WHERE subscription_uid = $1 AND partition = $2 AND epoch = $3 FOR UPDATE`,
    [met.subscriptionUid, met.partition, met.epoch],
  );
  return rows.length > 0;
}

/** Moves a committed position in the gap to its end. An earlier one will find the gap itself. */
async function skipGap(manager: EntityManager, met: MetGap): Promise<void> {
  await manager.query(
    `UPDATE positions SET next_offset = $5, leader_epoch = $6, updated_at = clock_timestamp()
     WHERE subscription_uid = $1 AND partition = $2 AND topic_id = $3
       AND next_offset >= $4 AND next_offset < $5`,
    [
      met.subscriptionUid,
      met.partition,
      met.gap.topicId,
      met.gap.from,
      met.gap.to,
      met.resumeAt.leaderEpoch ?? -1,
    ],
  );
}

async function resetPosition(manager: EntityManager, met: MetGap): Promise<void> {
  const { subscriptionUid, partition, resumeAt, startOffset, filterRevision, epoch } = met;
  await manager.query(
    `INSERT INTO positions
       (subscription_uid, partition, topic_id, next_offset, epoch, filter_revision, leader_epoch)
     VALUES ($1, $2, $3, LEAST($4::bigint, $5::bigint), $6, $7, $8)
     ON CONFLICT (subscription_uid, partition) DO UPDATE
     SET topic_id = excluded.topic_id, epoch = excluded.epoch, updated_at = clock_timestamp(),
       leader_epoch = excluded.leader_epoch,
       next_offset = CASE WHEN positions.topic_id = excluded.topic_id
         THEN LEAST(positions.next_offset, $4::bigint) ELSE $4::bigint END`,
    [
      subscriptionUid,
      partition,
      resumeAt.topicId,
      resumeAt.offset,
      startOffset,
      epoch,
      filterRevision,
      resumeAt.leaderEpoch ?? -1,
    ],
  );
}

async function raiseEpoch(manager: EntityManager, met: MetGap): Promise<number> {
  await manager.query(
    `UPDATE leases SET epoch = epoch + 1 WHERE subscription_uid = $1 AND partition = $2`,
    [met.subscriptionUid, met.partition],
  );
  return met.epoch + 1;
}

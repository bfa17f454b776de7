import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { lockKey, takeLock } from '#lib/database/advisory-lock.js';
import { queryEntities } from '#lib/database/entities.js';
import { faultLimits, type FaultGroup } from '../domain/fault-tally.js';
import { SchemaFaultEntity } from './schema-fault.entity.js';

const OLDEST = `now() - interval '${faultLimits.days} days'`;
const EXPIRED = `last_at < ${OLDEST}`;

const ofLastEvent = (column: string): string =>
  `${column} = CASE WHEN f.last_at > excluded.last_at THEN f.${column} ELSE excluded.${column} END`;

/** Processes take turns. Otherwise, they would lock the same rows in different orders. */
const WRITE_LOCK = lockKey.database('millrace.schema-faults');

const ADD = `
  INSERT INTO schema_faults AS f
    (topic_uid, type, tenant, reason, count, first_at, last_at, detail, partition, last_offset)
  SELECT "topicUid", type, coalesce(tenant, ''), reason, count, "firstAt", "lastAt", detail,
    partition, "offset"
  FROM json_to_recordset($1) AS added("topicUid" uuid, type text, tenant text, reason text,
    count bigint, "firstAt" timestamptz, "lastAt" timestamptz, detail text, partition integer,
    "offset" bigint)
  ON CONFLICT (topic_uid, type, tenant, reason) DO UPDATE
  SET count = f.count + excluded.count, first_at = LEAST(f.first_at, excluded.first_at),
    ${['last_at', 'detail', 'partition', 'last_offset'].map(ofLastEvent).join(', ')}`;

const TRIM = `
  DELETE FROM schema_faults WHERE ctid = ANY(ARRAY(
    SELECT surplus.ctid FROM unnest($1::uuid[]) AS topic(uid), LATERAL (
      SELECT ctid FROM schema_faults WHERE topic_uid = topic.uid
      ORDER BY last_at DESC OFFSET ${faultLimits.groupsPerTopic}
    ) AS surplus
  ))`;

/** It changes no row if another process has moved on from $6, where this check began. */
const ADVANCE = `
  INSERT INTO schema_checks AS c (topic_uid, topic_id, partition, next_offset, skipped_at)
  VALUES ($1, $2, $3, $4, CASE WHEN $5 THEN now() END)
  ON CONFLICT (topic_uid, topic_id, partition) DO UPDATE
  SET next_offset = $4, checked_at = now(), skipped_at = coalesce(excluded.skipped_at, c.skipped_at)
  WHERE c.next_offset = $6 RETURNING 1`;

/** A partition whose records are checked. */
export type CheckedPartition = readonly [topicUid: string, topicId: string, partition: number];

/** A group in the list of its topic. */
export type ListedFaults = Omit<FaultGroup, 'topicUid'>;

async function addIn(manager: EntityManager, groups: readonly FaultGroup[]): Promise<void> {
  await takeLock(manager, WRITE_LOCK);
  await manager.query(`DELETE FROM schema_faults WHERE ${EXPIRED}`);
  await manager.query(ADD, [JSON.stringify(groups)]);
  await manager.query(TRIM, [[...new Set(groups.map(({ topicUid }) => topicUid))]]);
}

/** Adds up the schema faults of all processes. */
@Injectable()
export class SchemaFaultStore {
  constructor(@InjectDataSource('ingest') private readonly dataSource: DataSource) {}

  /** Adds counts. Removes surplus and expired groups, and so those of deleted topics. */
  async add(groups: readonly FaultGroup[]): Promise<void> {
    await this.dataSource.transaction((manager) => addIn(manager, groups));
  }

  /** The first offset that no check has passed; undefined: there was no check yet. */
  async nextOffset(partition: CheckedPartition): Promise<number | undefined> {
    const [row] = await this.dataSource.query<{ next: number }[]>(
      `SELECT next_offset::float8 AS next FROM schema_checks
       WHERE (topic_uid, topic_id, partition) = ($1, $2, $3)`,
      [...partition],
    );
    return row?.next;
  }

  /**
   * Adds the faults of some records together with the check's progress, so that each counts once.
   * @param check `was` is what `nextOffset` has returned
   * @returns false if another process was faster
   */
  addChecked(
    partition: CheckedPartition,
    check: { readonly was: number | undefined; readonly next: number; readonly skipped: boolean },
    groups: readonly FaultGroup[],
  ): Promise<boolean> {
    return this.dataSource.transaction(async (manager) => {
      const values = [...partition, check.next, check.skipped, check.was ?? -1];
      const isOwn = (await manager.query<unknown[]>(ADVANCE, values)).length > 0;
      if (isOwn && groups.length > 0) await addIn(manager, groups);
      return isOwn;
    });
  }

  /** Whether checks have left records of a topic out, within the time for which faults are kept. */
  async isSample(topicUid: string): Promise<boolean> {
    const rows = await this.dataSource.query<unknown[]>(
      `SELECT FROM schema_checks WHERE topic_uid = $1 AND skipped_at > ${OLDEST} LIMIT 1`,
      [topicUid],
    );
    return rows.length > 0;
  }

  /** Removes the progress of other topics, once it is so old that they cannot be new ones. */
  async keepChecksOf(topicUids: readonly string[]): Promise<void> {
    await this.dataSource.query(
      `DELETE FROM schema_checks WHERE topic_uid <> ALL($1::uuid[]) AND checked_at < ${OLDEST}`,
      [topicUids],
    );
  }

  /**
   * Returns all groups of a topic, the most recent first.
   * @param tenant null: all tenants
   */
  list(topicUid: string, tenant: string | null): Promise<readonly ListedFaults[]> {
    return queryEntities(
      this.dataSource.manager,
      SchemaFaultEntity,
      `SELECT * FROM schema_faults
       WHERE topic_uid = $1 AND ($2::text IS NULL OR tenant = $2) AND NOT ${EXPIRED}
       ORDER BY last_at DESC, last_offset DESC`,
      [topicUid, tenant],
    );
  }

  /** Removes the groups of a deleted tenant, whose details quote its events. @returns how many */
  async deleteOfTenant({ manager }: UnitOfWorkTransaction, { id }: ClearRequest): Promise<number> {
    await takeLock(manager, WRITE_LOCK);
    return (await manager.delete(SchemaFaultEntity, { tenant: id })).affected!;
  }
}

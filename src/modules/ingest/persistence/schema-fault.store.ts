import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource } from 'typeorm';

import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { lockKey, takeLock } from '#lib/database/advisory-lock.js';
import { queryEntities } from '#lib/database/entities.js';
import { faultLimits, type FaultGroup } from '../domain/fault-tally.js';
import { SchemaFaultEntity } from './schema-fault.entity.js';

const EXPIRED = `last_at < now() - interval '${faultLimits.days} days'`;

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

/** A group in the list of its topic. */
export type ListedFaults = Omit<FaultGroup, 'topicUid'>;

/** Adds up the schema faults of all processes. */
@Injectable()
export class SchemaFaultStore {
  constructor(@InjectDataSource('ingest') private readonly dataSource: DataSource) {}

  /** Adds counts. Removes surplus and expired groups, and so those of deleted topics. */
  async add(groups: readonly FaultGroup[]): Promise<void> {
    await this.dataSource.transaction(async (manager) => {
      await takeLock(manager, WRITE_LOCK);
      await manager.query(`DELETE FROM schema_faults WHERE ${EXPIRED}`);
      await manager.query(ADD, [JSON.stringify(groups)]);
      await manager.query(TRIM, [[...new Set(groups.map(({ topicUid }) => topicUid))]]);
    });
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

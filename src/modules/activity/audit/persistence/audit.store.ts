import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { AuditAction, AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { hasScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { GroupCommit } from '#lib/async/group-commit.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { rowOf } from '#lib/database/entities.js';
import type { CrowdedGroup, EntryGroup } from '../domain/fair-shares.js';
import { AuditEntity } from './audit.entity.js';

/** Selects entries. A missing field selects all. */
export interface AuditFilter {
  readonly action?: AuditAction;
  readonly keyId?: string;
  readonly person?: string;
  /** The id of the subject. */
  readonly subject?: string;
  /** The tenant of the subject. */
  readonly tenant?: string;
  readonly since?: Date;
  readonly until?: Date;
}

/** The last entry of the previous page. */
export interface AuditPosition {
  readonly at: Date;
  readonly id: string;
}

const DELETED_AT_ONCE = 10_000;

/**
 * A key sees the entries about the entities that it may see: the rules of permissions.ts. A tenant
 * sees nothing of a former owner of its id.
 */
const VISIBLE = `(CAST(:ownTenant AS text) IS NULL OR tenant = :ownTenant AND at > coalesce(
    (SELECT cleared_at FROM tenant_fences fence WHERE fence.id = :ownTenant), '-infinity'))
  AND CASE subject_type
  WHEN 'key' THEN CAST(:isAdmin AS boolean)
  WHEN 'person' THEN CAST(:isAdmin AS boolean)
  WHEN 'encryption-key' THEN CAST(:isAdmin AS boolean)
  WHEN 'database' THEN true
  WHEN 'subscription' THEN
    (CAST(:subscriptions AS text[]) IS NULL OR subject_id = ANY (:subscriptions))
    AND (CAST(:subscriptionTopics AS text[]) IS NULL OR topic = ANY (:subscriptionTopics))
  ELSE CAST(:topics AS text[]) IS NULL OR topic = ANY (:topics) END`;

const CONDITIONS: Readonly<Record<keyof AuditFilter, string>> = {
  action: 'action = :action',
  // A tenant must not find the ids of the operator's keys by trying them.
  keyId: 'key_id = :keyId AND (CAST(:ownTenant AS text) IS NULL OR key_tenant = :ownTenant)',
  person: 'person = :person AND CAST(:ownTenant AS text) IS NULL',
  subject: 'subject_id = :subject',
  tenant: 'tenant = :tenant',
  since: 'at >= :since',
  until: 'at < :until',
};

function auditRowOf(entry: AuditEntry) {
  const { at, id, action, actor, subject } = entry;
  const { type: subjectType, id: subjectId, topic, tenant } = subject;
  const { keyUid, keyId, person = null } = actor;
  const ofActor = { keyUid, keyId, person, keyTenant: actor.tenant };
  const ofSubject = { subjectType, subjectId, topic, tenant };
  return rowOf<AuditEntity>({ at: new Date(at), id, action, ...ofActor, ...ofSubject, entry });
}

/** The audit log in Postgres. */
@Injectable()
export class AuditStore {
  private readonly group = new GroupCommit<AuditEntry, void>((entries) =>
    this.add(this.dataSource.manager, ...entries),
  );

  constructor(@InjectDataSource('activity') private readonly dataSource: DataSource) {}

  /** Stores the entries that are not known yet. */
  async add(manager: EntityManager, ...entries: AuditEntry[]): Promise<void> {
    const rows = entries.map(auditRowOf);
    await manager.createQueryBuilder().insert().into(AuditEntity).values(rows).orIgnore().execute();
  }

  /** Like `add`. Concurrent callers share a statement, and its failure. */
  addWithOthers(entry: AuditEntry): Promise<void> {
    return this.group.run(entry, 1);
  }

  /** The entries that a key may see, newest first. */
  async list(
    viewer: Principal,
    filter: AuditFilter,
    limit: number,
    after?: AuditPosition,
  ): Promise<readonly AuditEntry[]> {
    const { tenant: ownTenant, topics, subscriptionTopics, subscriptions } = viewer;
    const isAdmin = hasScope(viewer, 'admin');
    const query = this.dataSource
      .createQueryBuilder(AuditEntity, 'audit')
      .select('entry')
      .where(`(${VISIBLE})`, { ownTenant, isAdmin, topics, subscriptionTopics, subscriptions })
      .orderBy({ at: 'DESC', id: 'DESC' })
      .limit(limit);
    for (const [name, condition] of Object.entries(CONDITIONS)) {
      const value = filter[name as keyof AuditFilter];
      if (value !== undefined) query.andWhere(condition, { [name]: value });
    }
    if (after) query.andWhere('(at, id) < (:at, :id)', after);
    return (await query.getRawMany<{ entry: AuditEntry }>()).map(({ entry }) => entry);
  }

  /** Deletes the entries that are older than this. @returns how many */
  deleteOlder(seconds: number): Promise<number> {
    return this.deleteAll(
      `SELECT at, id FROM audit_entries
       WHERE at < to_timestamp(greatest(0, extract(epoch FROM now()) - $1::bigint))`,
      [seconds],
    );
  }

  /** Counts the entries of each group. @returns nothing if the log has at most `capacity` */
  groupsBeyond(capacity: number): Promise<readonly EntryGroup[]> {
    return this.dataSource.query(
      `SELECT key_uid AS "keyUid", action, tenant, min(key_id) AS "keyId",
         min(key_tenant) AS "keyTenant", count(*)::int AS count
       FROM audit_entries WHERE (SELECT count(*) FROM audit_entries) > $1::bigint
       GROUP BY key_uid, action, tenant`,
      [capacity],
    );
  }

  /** Keeps the newest entries of each group. @returns how many it has deleted */
  shrink(groups: readonly CrowdedGroup[]): Promise<number> {
    return this.deleteAll(
      `SELECT oldest.at, oldest.id
       FROM unnest($1::text[], $2::text[], $3::text[], $4::int[])
           AS crowded (key_uid, action, tenant, share),
         LATERAL (SELECT at, id FROM audit_entries e
           WHERE (e.key_uid, e.action, e.tenant) = (crowded.key_uid, crowded.action, crowded.tenant)
           ORDER BY at DESC, id DESC OFFSET crowded.share) AS oldest`,
      columnsOf(groups, 'keyUid', 'action', 'tenant', 'share'),
    );
  }

  /** Deletes in parts, so that no statement reaches its time limit. */
  private async deleteAll(selection: string, parameters: unknown[]): Promise<number> {
    for (let total = 0; ;) {
      const [, deleted] = await this.dataSource.query<[unknown, number]>(
        `DELETE FROM audit_entries WHERE (at, id) IN (${selection} LIMIT ${DELETED_AT_ONCE})`,
        parameters,
      );
      total += deleted;
      if (deleted < DELETED_AT_ONCE) return total;
    }
  }
}

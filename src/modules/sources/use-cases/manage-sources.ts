import { Injectable } from '@nestjs/common';

import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { seesTenant, seesTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { CLEARED_AT_ONCE } from '#kits/auth/tenant-fence/tenant-fence.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { byInteger, byText, readPage, type Page } from '#lib/collections/paging.js';
import { sortedPage } from '#lib/collections/sorted-page.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { healthOf, type Refusal } from '../domain/source-activity.js';
import { SourceNotFound } from '../domain/source.errors.js';
import type { Source } from '../domain/source.js';
import { ActivityStore } from '../persistence/activity.store.js';
import { SourceStore } from '../persistence/source.store.js';

/** A source of another tenant or topic than the key's looks like a missing one. @throws SourceNotFound */
export function requireVisible(principal: Principal, source: Source | undefined): Source {
  const isVisible =
    source !== undefined &&
    seesTenant(principal, source.tenant) &&
    seesTopic(principal, source.topic);
  if (!isVisible) throw new SourceNotFound();
  return source;
}

const URGENCY = { healthy: 0, waiting: 0, warning: 1, failing: 2 };

interface SourceQuery {
  readonly sort?: 'id' | 'health';
  readonly topic?: string;
  readonly tenant?: string;
  readonly limit: number;
  readonly cursor?: string;
}

/** Reads and deletes sources. `PutSource` creates and changes them. */
@Injectable()
export class ManageSources {
  constructor(
    private readonly store: SourceStore,
    private readonly activity: ActivityStore,
    @InjectUnitOfWork('sources') private readonly unitOfWork: UnitOfWork,
  ) {}

  /** Returns a source. @throws SourceNotFound */
  async get(principal: Principal, id: string): Promise<Source> {
    return requireVisible(principal, await this.store.find(id));
  }

  /** Returns a page of the sources that the caller may see. @throws CursorInvalid */
  async list(principal: Principal, query: SourceQuery, now: Date): Promise<Page<Source>> {
    const { topic, tenant } = query;
    const tenants = [principal.tenant, tenant].filter((each) => typeof each === 'string');
    const selection = { tenants, topic, amongTopics: principal.topics };
    if (query.sort !== 'health')
      return readPage(query, byText('id'), (limit, afterId = '') =>
        this.store.list({ ...selection, afterId, limit }),
      );
    // A warning depends on the time, so Postgres cannot sort by it.
    const health = ({ activity }: Source) => URGENCY[healthOf(activity, now.getTime()).state];
    return sortedPage(
      await this.store.list({ ...selection, afterId: '' }),
      { columns: { health }, identity: ({ id }) => [id, 0] },
      { ...query, sort: 'health', order: 'desc' },
    );
  }

  /**
   * Returns a page of the last refusals of a source, from all processes, newest first.
   * @throws SourceNotFound, CursorInvalid
   */
  async refusals(
    principal: Principal,
    id: string,
    { limit, cursor }: { readonly limit: number; readonly cursor?: string },
  ): Promise<Page<Refusal>> {
    const { uid } = await this.get(principal, id);
    return readPage({ limit, cursor }, byInteger('id'), (count, before = 0) =>
      this.activity.refusalsOf(uid, before, count),
    );
  }

  /**
   * Deletes a source, which closes its URL in every process.
   * @throws SourceNotFound, PreconditionFailed
   */
  async delete(principal: Principal, id: string, ifMatch: string | undefined): Promise<void> {
    await this.unitOfWork.run(async (tx) => {
      const source = requireVisible(principal, await this.store.lockId(tx.manager, id));
      requireIfMatch(ifMatch, source);
      await this.remove(tx, principal, source);
    });
  }

  /** Deletes some sources of a deleted tenant. @returns how many */
  async deleteOfTenant(tx: UnitOfWorkTransaction, { id, actor }: ClearRequest): Promise<number> {
    const sources = await this.store.lockByTenant(tx.manager, id, CLEARED_AT_ONCE);
    for (const source of sources) await this.remove(tx, actor, source);
    return sources.length;
  }

  private async remove(
    tx: UnitOfWorkTransaction,
    actor: ClearRequest['actor'],
    source: Source,
  ): Promise<void> {
    await this.store.remove(tx, source);
    recordAction(tx, auditEntry(actor, 'source.deleted', subjectOf('source', source)));
  }
}

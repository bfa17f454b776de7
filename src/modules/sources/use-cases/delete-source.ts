import { Injectable } from '@nestjs/common';

import { requireIfMatch } from '#common/entities/etag.js';
import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import type { Principal } from '#shared/auth/principal.js';
import { CLEARED_AT_ONCE } from '#shared/auth/tenant-fence/tenant-fence.js';
import type { Source } from '../domain/source.js';
import { SourceStore } from '../persistence/source.store.js';
import { requireVisible } from './get-source.js';

/** Deletes a source, which closes its URL in every process. */
@Injectable()
export class DeleteSource {
  constructor(
    @InjectUnitOfWork('sources') private readonly unitOfWork: UnitOfWork,
    private readonly store: SourceStore,
  ) {}

  /** @throws SourceNotFound, PreconditionFailed */
  async execute(principal: Principal, id: string, ifMatch: string | undefined): Promise<void> {
    await this.unitOfWork.run(async (tx) => {
      const source = requireVisible(principal, await this.store.lockId(tx.manager, id));
      requireIfMatch(ifMatch, source);
      await this.remove(tx, principal, source);
    });
  }

  /** Deletes some sources of a deleted tenant. @returns how many */
  async ofTenant(tx: UnitOfWorkTransaction, { id, actor }: ClearRequest): Promise<number> {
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

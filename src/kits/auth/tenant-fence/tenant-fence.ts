import { Injectable } from '@nestjs/common';
import type { EntityManager } from 'typeorm';

import type { Cleared, ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportRegistry } from '#kafka/transport/transport-registry.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { waitAtMost } from '#lib/async/wait.js';
import { systemClock } from '#lib/time/clock.js';
import type { TenantState } from '#model/access/tenant-state.js';
import { TenantDeleted } from '#model/events/tenant.errors.js';
import type { ModuleName } from '#model/module-names.js';
import { TenantDirectory } from '../tenant-directory.js';
import { lockFence, raiseFence, shareFences } from './persistence/fences.js';

/** How many definitions one step of a deletion removes. */
export const CLEARED_AT_ONCE = 100;
/** The wait holds locks and a connection, and Postgres ends a transaction that idles for 10 s. */
const CONFIRMED_WITHIN_MS = 5_000;

/**
 * Orders the creation of a tenant's things and the tenant's deletion, by locks in the module's own
 * schema (ADR 184). A state table alone cannot do that, because it may be behind.
 */
@Injectable()
export class TenantFence {
  constructor(
    @InjectStateTable(tenantsState) private readonly table: StateTable<TenantState>,
    private readonly tenants: TenantDirectory,
    private readonly transports: TransportRegistry,
  ) {}

  /**
   * Call it first in a transaction that creates things of these tenants (null: the operator). Then
   * a deletion either finds those things, or this call refuses them.
   * @throws TenantDeleted, TransportUnavailable
   */
  async pass(
    manager: EntityManager,
    tenants: readonly (string | null | undefined)[],
  ): Promise<void> {
    const ids = [...new Set(tenants.flatMap((id) => id ?? []))];
    if (ids.length === 0) return;
    const findDeleted = () => ids.find((id) => this.tenants.isDeleted(id));
    if (!(await shareFences(manager, ids)) && findDeleted() === undefined) return;
    const isCurrent = await waitAtMost(CONFIRMED_WITHIN_MS, this.table.caughtUp());
    const deleted = findDeleted();
    if (deleted !== undefined) throw TenantDeleted.of(deleted);
    if (!isCurrent)
      throw new TransportUnavailable('Kafka cannot confirm now whether this tenant is deleted.');
  }

  /**
   * Runs one step of a deletion. It confirms the deletion while it holds the fence, so a late
   * request never meets the things of the id's next owner.
   * @param remove deletes some things, and returns how many; 0: none is left
   * @throws TransportUnavailable unless the tenant is being deleted now
   */
  async clear(
    module: ModuleName,
    { uid, id }: ClearRequest,
    remove: (tx: UnitOfWorkTransaction) => Promise<number>,
  ): Promise<Cleared> {
    const { unitOfWork } = this.transports.find(module)!;
    await unitOfWork.runWithoutWaiting(({ manager }) => raiseFence(manager, id));
    const deleted = await unitOfWork.run(async (tx) => {
      await lockFence(tx.manager, id, systemClock.now());
      const isCurrent = await waitAtMost(CONFIRMED_WITHIN_MS, this.table.caughtUp());
      const state = isCurrent ? this.table.get(uid) : undefined;
      if (state?.id !== id || state.status !== 'deleting')
        throw new TransportUnavailable('Kafka does not confirm that this tenant is being deleted.');
      return remove(tx);
    });
    return { deleted, done: deleted === 0 };
  }
}

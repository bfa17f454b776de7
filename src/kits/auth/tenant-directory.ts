import { Injectable } from '@nestjs/common';

import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { idKey, type StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import type { TenantState } from '#model/access/tenant-state.js';

/** The registered tenants, in memory. A tenant without a record works, and has no limits. */
@Injectable()
export class TenantDirectory {
  private readonly byId: StateIndex<TenantState>;
  private readonly byLimit: StateIndex<TenantState>;

  constructor(@InjectStateTable(tenantsState) private readonly table: StateTable<TenantState>) {
    this.byId = table.indexBy(idKey);
    this.byLimit = table.indexBy(({ limits }) =>
      limits.eventsPerSecond === null ? undefined : 'rate',
    );
  }

  /** For hot paths. A change arrives here within a second. @param id null: the operator */
  get(id: string | null | undefined): TenantState | undefined {
    return id === null || id === undefined ? undefined : this.byId.get(id);
  }

  /** The ids of the tenants that have a limit `eventsPerSecond`. */
  withRateLimit(): readonly string[] {
    return this.byLimit.all('rate').map(({ id }) => id);
  }

  /**
   * For management writes: like `get`, but it knows every change that was answered before this
   * call. If Kafka does not confirm that in time, it returns what it has.
   */
  async current(id: string | null): Promise<TenantState | undefined> {
    if (id !== null) await this.table.caughtUp();
    return this.get(id);
  }

  /** Whether the id is refused, because its tenant is being deleted or is not released yet. */
  isDeleted(id: string): boolean {
    return (this.byId.get(id)?.status ?? 'active') !== 'active';
  }
}

import { Injectable } from '@nestjs/common';

import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { CLEARED_AT_ONCE } from '#kits/auth/tenant-fence/tenant-fence.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { DueEventStore } from '../persistence/due-event.store.js';
import { ScheduleStore } from '../persistence/schedule.store.js';

/** Deletes the schedules of a deleted tenant, and then its events: a schedule would add new ones. */
@Injectable()
export class ClearTenant {
  constructor(
    private readonly schedules: ScheduleStore,
    private readonly events: DueEventStore,
  ) {}

  /** Deletes some of them. @returns how many */
  async deleteOfTenant(tx: UnitOfWorkTransaction, { id, actor }: ClearRequest): Promise<number> {
    const schedules = await this.schedules.lockByTenant(tx.manager, id, CLEARED_AT_ONCE);
    for (const schedule of schedules) {
      await this.schedules.remove(tx.manager, schedule);
      recordAction(tx, auditEntry(actor, 'schedule.deleted', subjectOf('schedule', schedule)));
    }
    return schedules.length > 0 ? schedules.length : this.events.removeOfTenant(tx.manager, id);
  }
}

import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogTopicGone } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, tenantSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import type { TopicState } from '#model/topics/topic-state.js';
import {
  DeletionUnfinished,
  TenantEventsRemain,
  TenantNotDeleted,
} from '../domain/access.errors.js';
import { finishOf } from '../domain/tenant-deletion.js';
import { TenantStore } from '../persistence/tenant.store.js';
import { DeleteTenant } from './delete-tenant.js';

/** Covers events that were on their way at the deletion, and clocks that differ. */
const LATE_EVENTS_MS = 60_000;

/** Frees the id of a deleted tenant. Events name only the id, so its next owner could read them. */
@Injectable()
export class ReleaseTenant {
  constructor(
    private readonly deletions: DeleteTenant,
    private readonly tenants: TenantStore,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectUnitOfWork('access') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * @param force whether to release the id although topics may still have its events
   * @throws TenantNotDeleted, DeletionUnfinished, TenantEventsRemain, TransportUnavailable, LogError
   */
  async execute(caller: Principal, id: string, force: boolean): Promise<void> {
    const { tenant, parts } = await this.deletions.find(id);
    const finishedAt = finishOf(parts);
    if (finishedAt === null) {
      const unfinished = parts.filter((part) => part.finishedAt === null);
      throw new DeletionUnfinished(unfinished.map(({ module }) => module));
    }
    if (!force) await this.requireNoEventsBefore(finishedAt.getTime() + LATE_EVENTS_MS);
    await this.unitOfWork.run(async (tx) => {
      const present = await this.tenants.lockId(tx.manager, id);
      if (present?.uid !== tenant.uid) throw new TenantNotDeleted(id);
      await this.tenants.remove(tx, present);
      // The entry belongs to no tenant: the id's next owner must not see it.
      const subject = { ...tenantSubject(present), tenant: null };
      recordAction(tx, auditEntry(caller, 'tenant.released', subject, { force }));
    });
  }

  /** It asks Kafka and not the retention settings, because Kafka deletes only whole segments. */
  private async requireNoEventsBefore(timestamp: number): Promise<void> {
    if (!(await this.topics.caughtUp()))
      throw new TransportUnavailable('Kafka cannot confirm now which topics exist.');
    for (const { name } of this.topics.values())
      if (await this.hasEventsBefore(name, timestamp)) throw new TenantEventsRemain(name);
  }

  private async hasEventsBefore(topic: string, timestamp: number): Promise<boolean> {
    try {
      const starts = await this.log.admin.offsets(topic, 'earliest');
      const later = await this.log.admin.offsets(topic, { timestamp });
      return [...later].some(([partition, offset]) => offset > (starts.get(partition) ?? 0));
    } catch (error) {
      if (error instanceof LogTopicGone) return false;
      throw error;
    }
  }
}

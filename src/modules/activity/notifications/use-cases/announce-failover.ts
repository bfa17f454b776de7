import { Injectable } from '@nestjs/common';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { AuditStore } from '../../audit/persistence/audit.store.js';
import { IncidentStore } from '../persistence/incident.store.js';
import { SendNotifications } from './send-notifications.js';

/** Makes one notification and one entry of the audit log of all modules' reports of a failover. */
@Injectable()
export class AnnounceFailover {
  constructor(
    private readonly incidents: IncidentStore,
    private readonly audit: AuditStore,
    private readonly send: SendNotifications,
    @InjectUnitOfWork('activity') private readonly unitOfWork: UnitOfWork,
  ) {}

  /** @param within the handler's transaction, if it has one */
  async execute(entry: AuditEntry, within?: UnitOfWorkTransaction): Promise<void> {
    const { at, subject, details } = entry;
    const window = { since: details.since!, until: details.until! };
    const incident = { type: 'database.failed-over', uid: subject.uid, at, ...window } as const;
    const store = async ({ manager }: UnitOfWorkTransaction): Promise<void> => {
      if (await this.incidents.add(manager, incident)) await this.audit.add(manager, entry);
    };
    await this.unitOfWork.run(store, { within });
    this.send.soon();
  }
}

import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { RETENTION_ACTOR } from '#kafka/contracts/audit.contracts.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { overdueSeconds } from '#kits/subscriptions/domain/failure-retention.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { ScheduledEventStore } from '../persistence/scheduled-event.store.js';

const EVERY_MS = 15_000;
const EXPIRED = 'scheduled-events.expired';

/** Deletes the failed events that are older than `MILLRACE_FAILURES_SECONDS`, and announces that. */
@Injectable()
export class ExpireFailedEvents {
  constructor(
    private readonly store: ScheduledEventStore,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    @Inject(storageConfig.KEY) { failureSeconds }: ConfigType<typeof storageConfig>,
    tasks: TaskRunner,
  ) {
    if (failureSeconds === undefined) return;
    tasks.add({
      name: 'Expiring failed scheduled events',
      everyMs: EVERY_MS,
      run: (stopped) => this.execute(failureSeconds, stopped),
    });
  }

  /** @param seconds count from the time at which an event was due @throws DatabaseUnavailable */
  async execute(seconds: number, stopped?: AbortSignal): Promise<void> {
    for (const { list } of await this.store.listsWithFailures(overdueSeconds(seconds)))
      while (await this.deleteSome(list, seconds)) if (stopped?.aborted) return;
  }

  /** A due list has the events of one topic and tenant. @returns whether more may be left */
  private deleteSome(list: string, seconds: number): Promise<boolean> {
    return this.unitOfWork.runWithoutWaiting(async (transaction) => {
      const events = await this.store.removeFailed(transaction.manager, list, seconds);
      const count = events.length;
      if (count === 0) return false;
      const { topicUid: uid, topic, tenant } = events[0]!;
      const about = { uid, id: topic, topic, tenant };
      const entry = auditEntry(RETENTION_ACTOR, EXPIRED, subjectOf('topic', about), { count });
      recordAction(transaction, entry);
      transaction.publishEvent(incidentReported, uid, {
        type: EXPIRED,
        at: entry.at,
        ...about,
        count,
      });
      return true;
    });
  }
}

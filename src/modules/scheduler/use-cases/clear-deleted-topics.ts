import { Injectable, Logger } from '@nestjs/common';

import { checkTopic } from '#kafka/contracts/catalog.contracts.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectRequestClient, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { KnownTopics, type OfTopic } from '../persistence/known-topics.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { ScheduledEventStore } from '../persistence/scheduled-event.store.js';
import { reportSchedule } from './store-steps.js';

/** Deletes the schedules and events of deleted topics, and announces what was not published. */
@Injectable()
export class ClearDeletedTopics {
  private readonly logger = new Logger('Scheduler');

  constructor(
    private readonly topics: KnownTopics,
    private readonly schedules: ScheduleStore,
    private readonly events: ScheduledEventStore,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    @InjectRequestClient('scheduler') private readonly requests: RequestClient,
  ) {}

  /** @throws DatabaseUnavailable, and the errors of a request to the catalog */
  async execute(stopped?: AbortSignal): Promise<void> {
    const used = await this.events.usedTopics();
    if (used.length === 0 || !(await this.topics.caughtUp())) return;
    for (const each of used) {
      if (!this.topics.isDeleted(each)) continue;
      // A restore brings a topic back, but Kafka keeps its tombstone until the catalog has run.
      const asked = { name: each.topic, uid: each.topicUid };
      if ((await this.requests.request(checkTopic, asked)).exists) continue;
      this.logger.warn(
        `The schedules and scheduled events of the deleted topic ${each.topic} are being deleted.`,
      );
      while (await this.unitOfWork.runWithoutWaiting((tx) => this.deleteSome(tx, each)))
        if (stopped?.aborted) return;
    }
  }

  /** Schedules go first, because they would add events. @returns whether more may be left */
  private async deleteSome(
    tx: UnitOfWorkTransaction,
    { topic, topicUid: uid }: OfTopic,
  ): Promise<boolean> {
    const at = (await this.schedules.now(tx.manager)).toISOString();
    const reason = new TopicNotFound(topic).code;
    const schedules = await this.schedules.removeOfTopic(tx.manager, uid);
    for (const schedule of schedules) reportSchedule(tx, 'schedule.failed', schedule, reason, at);
    if (schedules.length > 0) return true;
    const events = await this.events.removeOfTopic(tx.manager, uid);
    const waiting = events.filter(({ status }) => status === 'waiting' || status === 'publishing');
    const incident = { type: 'scheduled-event.failed', at, uid, topic, reason } as const;
    for (const [tenant, id] of new Map(waiting.map((event) => [event.tenant, event.id])))
      tx.publishEvent(incidentReported, uid, { ...incident, tenant, id });
    return events.length > 0;
  }
}

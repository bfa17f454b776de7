import { Inject, Injectable } from '@nestjs/common';

import type { MillraceError } from '#common/errors/millrace-error.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { IngestClient, isFinal, isRateLimited } from '#shared/publishing/ingest-client.js';
import { SchedulerMetrics } from '../dispatching/scheduler-metrics.js';
import { incidentsOf, refusalOf, type DueEvent } from '../domain/round.js';
import { fromKept } from '../domain/scheduled-event.js';
import { DroppedAsDuplicate } from '../domain/scheduler.errors.js';
import { DueEventStore } from '../persistence/due-event.store.js';

/** The longest that `ingest` allows: the scheduler may be down for long after a crash. */
const DEDUPLICATION_SECONDS = 604_800;

const isUndecided = (error: Error | undefined): boolean =>
  error !== undefined && !isFinal(error) && !isRateLimited(error);

/**
 * Publishes one round of a topic's due events (docs/design/publishing.md). Postgres marks the
 * events first, and removes them last. After a crash in between they are sent again, and `ingest`
 * drops the repeats.
 */
@Injectable()
export class PublishDueEvents {
  constructor(
    private readonly store: DueEventStore,
    private readonly ingest: IngestClient,
    private readonly metrics: SchedulerMetrics,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * @returns an error because of which events must be sent again, if there was one
   * @throws DatabaseUnavailable
   */
  async execute(topic: string): Promise<Error | undefined> {
    const startedAt = this.clock.monotonicMs();
    const round = await this.store.take(topic);
    if (round.lists.length === 0) return undefined;
    const { events } = round;
    const errors = await Promise.all(events.map((due) => this.publish(topic, due)));
    const seconds = (this.clock.monotonicMs() - startedAt) / 1_000;
    const outcomes = {
      published: events.filter((_, at) => errors[at] === undefined),
      undecided: events.filter((_, at) => isUndecided(errors[at])),
      limited: events.filter((_, at) => isRateLimited(errors[at])),
      refused: events.flatMap((due, at) =>
        isFinal(errors[at]) ? { ...due, error: refusalOf(errors[at] as MillraceError, due) } : [],
      ),
    };
    const stored = await this.unitOfWork.runWithoutWaiting(async (transaction) => {
      const settled = await this.store.settle(transaction.manager, round, outcomes);
      for (const incident of incidentsOf(topic, settled, this.clock.now()))
        transaction.publishEvent(incidentReported, incident.uid, incident);
      return settled;
    });
    this.metrics.count(stored, seconds);
    return errors.find(isUndecided);
  }

  /** The key's rights were checked when the event was accepted. Its revocation takes nothing back. */
  private publish(topic: string, due: DueEvent): Promise<Error | undefined> {
    const event = fromKept(due);
    return this.ingest
      .publish({
        topic,
        topicUid: due.topicUid ?? undefined,
        principal: { keyUid: 'scheduler', tenant: event.tenant ?? null, publishTopics: null },
        event,
        deduplication: { key: due.uid, windowSeconds: DEDUPLICATION_SECONDS, exclusive: true },
      })
      .then(
        ({ foreign, partition, offset }) => foreign && new DroppedAsDuplicate(partition, offset),
        (error: Error) => error,
      );
  }
}

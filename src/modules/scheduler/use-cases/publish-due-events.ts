import { Inject, Injectable } from '@nestjs/common';

import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { SCHEDULER_KEY } from '#kits/publishing/check-entry.js';
import { IngestClient, isFinal, isRateLimited } from '#kits/publishing/ingest-client.js';
import type { MillraceError } from '#lib/errors/millrace-error.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { SchedulerMetrics } from '../dispatching/scheduler-metrics.js';
import {
  allowedAfter,
  incidentsOf,
  refusalOf,
  type DueEvent,
  type Outcomes,
  type Round,
} from '../domain/round.js';
import { fromKept } from '../domain/scheduled-event.js';
import { DroppedAsDuplicate } from '../domain/scheduler.errors.js';
import { DueEventStore, type PublishedAt } from '../persistence/due-event.store.js';

/** The longest that `ingest` allows: the scheduler may be down for long after a crash. */
const DEDUPLICATION_SECONDS = 604_800;

const isUndecided = (error: Error | undefined): boolean =>
  error !== undefined && !isFinal(error) && !isRateLimited(error);

interface TimedRound extends Round {
  /** In monotonic milliseconds. */
  readonly takenAt: number;
}

/** A round whose events all have their outcome. */
interface SentRound {
  readonly round: Round;
  readonly outcomes: Outcomes;
  readonly positions: readonly PublishedAt[];
  readonly seconds: number;
  /** Why events must be sent again. */
  readonly error: Error | undefined;
}

/**
 * Publishes a topic's due events in rounds (docs/design/publishing.md). Postgres marks the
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
   * While a large round is on its way, Postgres settles the one before and reads the next.
   * @param mayContinue whether another round may follow at once
   * @returns an error because of which events must be sent again, if there was one
   * @throws DatabaseUnavailable
   */
  async execute(topic: string, mayContinue = () => false): Promise<Error | undefined> {
    let round: TimedRound | undefined = await this.take(topic);
    let sent: SentRound | undefined;
    let error: Error | undefined;
    while (round !== undefined && round.lists.length > 0) {
      const readAhead: boolean = round.isLarge && !error && mayContinue();
      const sending = this.send(round);
      const [next]: [TimedRound | undefined, unknown] = await Promise.all([
        this.prepareNext(sent, round, readAhead).finally(() => sending),
        sending,
      ]);
      sent = await sending;
      error ??= sent.error;
      round = next && { ...next, ...allowedAfter(sent.outcomes, next) };
    }
    if (sent) await this.settle(sent);
    return error;
  }

  private async prepareNext(sent: SentRound | undefined, round: Round, readAhead: boolean) {
    if (sent) await this.settle(sent, round);
    return readAhead ? this.take(round.topic, round) : undefined;
  }

  private async take(topic: string, after?: Round): Promise<TimedRound> {
    const takenAt = this.clock.monotonicMs();
    return { ...(await this.store.take(topic, after)), takenAt };
  }

  private async send(round: TimedRound): Promise<SentRound> {
    const { topic, events, takenAt } = round;
    const results = await Promise.all(events.map((due) => this.publish(topic, due)));
    const errors = results.map((result) => ('seq' in result ? undefined : result));
    const positions = results.filter((result) => 'seq' in result);
    const seconds = (this.clock.monotonicMs() - takenAt) / 1_000;
    const outcomes = {
      published: events.filter((_, at) => errors[at] === undefined),
      undecided: events.filter((_, at) => isUndecided(errors[at])),
      limited: events.filter((_, at) => isRateLimited(errors[at])),
      refused: events.flatMap((due, at) =>
        isFinal(errors[at]) ? { ...due, error: refusalOf(errors[at] as MillraceError, due) } : [],
      ),
    };
    return { round, outcomes, positions, seconds, error: errors.find(isUndecided) };
  }

  private async settle(
    { round, outcomes, positions, seconds }: SentRound,
    next?: Round,
  ): Promise<void> {
    const stored = await this.unitOfWork.runWithoutWaiting(async (transaction) => {
      const settled = await this.store.settle(transaction.manager, round, outcomes, next);
      await this.store.savePositions(transaction.manager, positions);
      for (const incident of incidentsOf(round.topic, settled, this.clock.now()))
        transaction.publishEvent(incidentReported, incident.uid, incident);
      return settled;
    });
    this.metrics.count(stored, seconds);
  }

  /** The key's rights were checked when the event was accepted. Its revocation takes nothing back. */
  private publish(topic: string, due: DueEvent): Promise<Error | PublishedAt> {
    const event = fromKept(due);
    return this.ingest
      .publish({
        topic,
        topicUid: due.topicUid,
        principal: { keyUid: SCHEDULER_KEY, tenant: event.tenant ?? null, publishTopics: null },
        event,
        deduplication: { key: due.uid, windowSeconds: DEDUPLICATION_SECONDS, exclusive: true },
      })
      .then(
        ({ foreign, partition, offset }) =>
          foreign ? new DroppedAsDuplicate(partition, offset) : { seq: due.seq, partition, offset },
        (error: Error) => error,
      );
  }
}

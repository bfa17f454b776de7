import { setTimeout as pause } from 'node:timers/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';

import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import type { Position, PublishOutcome } from '#kits/publishing/domain/stored-events.js';
import { PublishMetrics } from '#kits/publishing/writing/publish-metrics.js';
import { translateDatabaseError } from '#lib/database/database.errors.js';
import { messageOf } from '#lib/errors/message-of.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import type { Holder } from '#lib/quota/quota.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { identitiesOf, type Deduplication } from '../domain/deduplication.js';
import { PostgresReservationStore } from '../persistence/reservation.store.js';
import {
  Deduplicator,
  type OnceRequest,
  type Send,
} from '../publishing/deduplication/deduplicator.js';
import { TopicLogs } from '../publishing/deduplication/topic-logs.js';

/** Events that may be repeats. */
export interface OncePublication extends Pick<OnceRequest, 'partial' | 'onReserved'> {
  readonly topic: TopicState;
  readonly accepted: readonly AcceptedEvent[];
  /** The caller's keys, by the index of the event. */
  readonly deduplication: readonly (Deduplication | undefined)[] | undefined;
  readonly holder: Holder;
}

/** Stores events unless they repeat a caller's key, or an id within the topic's window. */
@Injectable()
export class StoreOnce {
  private readonly logger = new Logger('Deduplication');
  private readonly deduplicator: Deduplicator;

  constructor(
    store: PostgresReservationStore,
    @Inject(CLOCK) clock: Clock,
    private readonly logs: TopicLogs,
    private readonly metrics: PublishMetrics,
  ) {
    this.deduplicator = new Deduplicator({
      store,
      clock,
      pause,
      onTakeover: (reservations) => metrics.countTakeovers(reservations),
      onReleaseFailed: (error) =>
        this.logger.warn(`Cannot release reservations: ${messageOf(error)}`),
    });
  }

  /**
   * @returns the outcome of each event; a repeat has the position of its original
   * @throws IdempotencyKeyReused, RepeatUndecided, DatabaseUnavailable, LogError; nothing was stored
   */
  execute(publication: OncePublication, send: Send): Promise<readonly PublishOutcome[]> {
    return this.run(publication, (request) => this.deduplicator.publish(request, send));
  }

  /**
   * Stores nothing.
   * @returns for each repeat, the position of its original
   * @throws as `execute` does
   */
  findRepeats(publication: OncePublication): Promise<readonly (Position | undefined)[]> {
    return this.run(publication, (request) => this.deduplicator.findRepeats(request));
  }

  private async run<T>(
    { topic, accepted, deduplication, holder, partial, onReserved }: OncePublication,
    work: (request: OnceRequest) => Promise<T>,
  ): Promise<T> {
    try {
      const log = await this.logs.open(topic, holder);
      const identities = accepted.map(({ event }, index) =>
        identitiesOf(
          topic.uid + log.id,
          topic.deduplicationSeconds ?? 0,
          event,
          deduplication?.[index],
        ),
      );
      return await work({ log, accepted, identities, partial, onReserved });
    } catch (cause) {
      const error = translateDatabaseError(cause);
      if (error instanceof MillraceError && error.kind === 'unavailable')
        this.metrics.countUndecided();
      throw error;
    }
  }
}

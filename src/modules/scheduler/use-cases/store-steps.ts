import { Injectable, Logger } from '@nestjs/common';
import type { Counter } from 'prom-client';

import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { eventOfRun, RUN_ID_TAKEN } from '../domain/run-event.js';
import type { Schedule, Step } from '../domain/schedule.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { ScheduledEventStore } from '../persistence/scheduled-event.store.js';
import { DispatchEvents } from './dispatch-events.js';

/** Raises a notification about a schedule. @param at in RFC 3339 */
export function reportSchedule(
  transaction: UnitOfWorkTransaction,
  type: 'schedule.failed' | 'schedule.skipped',
  { uid, id, topic, tenant }: Schedule,
  reason: string,
  at: string,
): void {
  transaction.publishEvent(incidentReported, uid, { type, at, uid, id, topic, tenant, reason });
}

/** Turns runs into scheduled events, in the transaction that moves their schedules past them. */
@Injectable()
export class StoreSteps {
  private readonly logger = new Logger('Schedules');
  private readonly runs: Counter;
  private readonly skips: Counter<'reason'>;

  constructor(
    private readonly schedules: ScheduleStore,
    private readonly events: ScheduledEventStore,
    private readonly dispatcher: DispatchEvents,
    registry: MetricsRegistry,
  ) {
    this.runs = registry.counter(
      'millrace_schedule_runs_total',
      'Runs of schedules that have started.',
    );
    this.skips = registry.counter(
      'millrace_schedule_skips_total',
      'Times that a schedule has left out one or more runs.',
      ['reason'],
    );
    for (const reason of ['missed', 'changed']) this.skips.inc({ reason }, 0);
  }

  /** The schedules must be locked. Call it once in a transaction, and `committed` after it. */
  async execute(transaction: UnitOfWorkTransaction, steps: readonly Step[]): Promise<void> {
    const { manager } = transaction;
    const runs = steps.map(({ schedule, runs: times }) =>
      times.map((publishAt) => ({
        topic: schedule.topic,
        topicUid: schedule.topicUid,
        event: eventOfRun(schedule, publishAt),
        timing: { publishAt },
        keyId: schedule.keyId,
        scheduleUid: schedule.uid,
        scheduleId: schedule.id,
      })),
    );
    const added = runs.some(({ length }) => length > 0)
      ? await this.events.add(manager, runs.flat())
      : [];
    const progress = steps.map(({ schedule, skipped, runs: times }) => {
      const own = added.splice(0, times.length);
      if (skipped)
        reportSchedule(transaction, 'schedule.skipped', schedule, skipped.reason, skipped.until);
      const lost = times.find((_, at) => own[at]!.outcome === 'taken');
      if (lost)
        reportSchedule(
          transaction,
          'schedule.failed',
          schedule,
          RUN_ID_TAKEN.code,
          lost.toISOString(),
        );
      const last = own.at(-1);
      return {
        schedule,
        messageId: last?.outcome === 'taken' ? RUN_ID_TAKEN.code : last?.scheduled.messageId,
      };
    });
    await this.schedules.saveProgress(manager, progress);
  }

  /** Wakes the dispatcher, and counts and logs the steps. */
  committed(steps: readonly Step[]): void {
    for (const { schedule, runs, skipped } of steps) {
      this.runs.inc(runs.length);
      if (skipped === undefined) continue;
      const { from, until, reason } = skipped;
      this.skips.inc({ reason });
      this.logger.warn(
        `The schedule ${schedule.id} has skipped its runs from ${from} to ${until}.`,
      );
    }
    if (steps.some(({ runs }) => runs.length > 0)) this.dispatcher.wake();
  }
}

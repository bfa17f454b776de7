import { Injectable, Logger } from '@nestjs/common';
import { Counter } from 'prom-client';

import { messageId } from '#common/events/message-id.js';
import { MetricsRegistry } from '#common/metrics/metrics-registry.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { eventOfRun } from '../domain/run-event.js';
import type { Step } from '../domain/schedule.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { ScheduledEventStore } from '../persistence/scheduled-event.store.js';
import { DispatchEvents } from './dispatch-events.js';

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
    this.runs = new Counter({
      name: 'millrace_schedule_runs_total',
      help: 'Runs of schedules that have started.',
      registers: [registry],
    });
    this.skips = new Counter({
      name: 'millrace_schedule_skips_total',
      help: 'Times that a schedule has left out one or more runs.',
      labelNames: ['reason'],
      registers: [registry],
    });
    for (const reason of ['missed', 'changed']) this.skips.inc({ reason }, 0);
  }

  /** The schedules must be locked. Call it once in a transaction, and `committed` after it. */
  async execute(transaction: UnitOfWorkTransaction, steps: readonly Step[]): Promise<void> {
    const { manager } = transaction;
    const runs = steps.map(({ schedule, runs: times }) =>
      times.map((publishAt) => ({
        topic: schedule.topic,
        topicUid: null,
        event: eventOfRun(schedule, publishAt),
        timing: { publishAt },
        keyId: schedule.keyId,
        scheduleUid: schedule.uid,
        scheduleId: schedule.id,
      })),
    );
    const progress = steps.map(({ schedule }, index) => {
      const last = runs[index]!.at(-1);
      return { schedule, messageId: last && messageId(last.topic, last.event) };
    });
    await this.schedules.saveProgress(manager, progress);
    if (runs.some(({ length }) => length > 0)) await this.events.add(manager, runs.flat());
    for (const { schedule, skipped } of steps) {
      if (skipped === undefined) continue;
      const { uid, id, topic, tenant } = schedule;
      const { until: at, reason } = skipped;
      const incident = { type: 'schedule.skipped', at, uid, id, topic, tenant, reason } as const;
      transaction.publishEvent(incidentReported, uid, incident);
    }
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

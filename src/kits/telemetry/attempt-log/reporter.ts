import { setImmediate as yieldToOthers } from 'node:timers/promises';

import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { Counter } from 'prom-client';

import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { within } from '#lib/async/wait.js';
import { attemptsConfig } from '#lib/config/attempts.config.js';
import { messageOf } from '#lib/errors/message-of.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { MINUTE_MS } from '#lib/time/units.js';
import type { AttemptFacts } from '#model/deliveries/attempt-report.js';
import type { AttemptRange } from './attempt-ranges.js';
import { AttemptTally } from './attempt-tally.js';
import type { AttemptRecorder, ReportedSubscription, ReportSource } from './ports.js';
import { reportBodies } from './report-bodies.js';
import { ReportQueue } from './report-queue.js';
import { ReportTopic } from './report-topic.js';

const TICK_MS = 1_000;
/** A row costs far more than an attempt in it. So many rows wait longer, and collect more. */
const WAIT_PER_ROW_MS = 10;
const LONGEST_WAIT_MS = 30_000;
const QUEUE_LENGTH = 16 * 1024 * 1024;
const DRAIN_MS = 3_000;
/** A process that makes attempts reports at least this often, even if the report is empty. */
const HEARTBEAT_MS = 5_000;
/** After this time without a report, `activity` assumes that such a process was killed. */
const SILENT_AFTER_MS = 10_000;

/** Whether to report a source now. Counts never wait past their minute. Unix milliseconds. */
export const isDue = (rows: number, since: number, now: number): boolean =>
  Math.abs(now - since) + TICK_MS >= Math.min(LONGEST_WAIT_MS, rows * WAIT_PER_ROW_MS) ||
  Math.floor(now / MINUTE_MS) !== Math.floor(since / MINUTE_MS);

/**
 * Reports the attempts and counts of all modules of a process to `activity`
 * (docs/design/activity.md). Its callers never wait and never get an error. It has no timer while
 * there is nothing to report.
 */
@Injectable()
export class Reporter implements AttemptRecorder {
  /** If false, nothing is reported, and sources must collect nothing. */
  readonly enabled: boolean;
  /** Gets each failed attempt at once. It must not throw. */
  onFailure?: AttemptRecorder['record'];
  private readonly logger = new Logger(Reporter.name);
  private readonly successes = new AttemptTally(true);
  private readonly failures = new AttemptTally(false);
  /** The sources that have items, and since when. */
  private readonly expected = new Map<ReportSource, number>();
  private readonly queue: ReportQueue;
  private readonly task = this.tasks.add({
    name: 'Reporting attempts',
    pauseMs: () => TICK_MS,
    run: () => this.reportDue(),
    isNeeded: () => this.expected.size > 0 || this.heartbeatAt !== undefined,
    lastSaveMs: DRAIN_MS,
    drain: () => this.sendRest(),
  });
  private packing = Promise.resolve();
  private closed = false;
  /** When the next report is due, as monotonic time. Undefined: `activity` expects none. */
  private heartbeatAt: number | undefined;

  constructor(
    @Inject(attemptsConfig.KEY) attempts: ConfigType<typeof attemptsConfig>,
    @Inject(CLOCK) private readonly clock: Clock,
    topic: ReportTopic,
    registry: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {
    this.enabled = attempts.enabled;
    const dropped = new Counter({
      name: 'millrace_reports_dropped_total',
      help: 'Reports of attempts that were dropped because Kafka did not take them in time.',
      registers: [registry],
    });
    this.queue = new ReportQueue({
      clock,
      maxLength: QUEUE_LENGTH,
      retryMs: TICK_MS,
      send: (text) => topic.send(text),
      onDropped: () => dropped.inc(),
      warn: (message) => this.logger.warn(message),
    });
  }

  /** For code that saves the work of describing attempts if nothing is reported. */
  get recorder(): AttemptRecorder | undefined {
    return this.enabled ? this : undefined;
  }

  record(subscription: ReportedSubscription, facts: AttemptFacts, range: AttemptRange): void {
    if (!this.enabled) return;
    const tally = facts.error === undefined ? this.successes : this.failures;
    tally.record(subscription, facts, range);
    if (tally === this.failures) this.onFailure?.(subscription, facts, range);
    this.expect(tally);
    if (this.heartbeatAt === undefined && !this.closed) this.sendHeartbeat(true);
  }

  /** Counts deliveries that have no entry in the attempt log, such as those of a stream. */
  countDelivered(subscription: ReportedSubscription, events: number, failedAttempts = 0): void {
    if (!this.enabled) return;
    this.successes.count(subscription, events, failedAttempts);
    this.expect(this.successes);
  }

  /** Takes the items of a source within seconds, once. Call it whenever the source gets an item. */
  expect(source: ReportSource): void {
    if (this.expected.has(source) || !this.enabled || this.closed) return;
    this.expected.set(source, this.clock.now().getTime());
    this.task.start();
  }

  /** Sends the last reports. Deliveries have ended, and the connections to Kafka are still open. */
  private async sendRest(): Promise<void> {
    this.closed = true;
    for (const [source, since] of this.expected) this.report(source, since);
    if (this.heartbeatAt !== undefined) this.sendHeartbeat(false);
    await this.packing;
    try {
      await within(DRAIN_MS, this.queue.close(), () => {
        return new TransportUnavailable(`Kafka did not acknowledge within ${DRAIN_MS} ms.`);
      });
    } catch (error) {
      this.logger.warn(`The last attempts may be missing in the attempt log: ${messageOf(error)}`);
    }
  }

  private reportDue(): void {
    const now = this.clock.now().getTime();
    for (const [source, since] of this.expected) {
      if (isDue(source.rows, since, now)) this.report(source, since);
    }
    if (this.clock.monotonicMs() >= (this.heartbeatAt ?? Infinity))
      this.sendHeartbeat(this.expected.size > 0);
  }

  /** Sends an empty report. Without `continues`, it says that all attempts have been reported. */
  private sendHeartbeat(continues: boolean): void {
    this.send(this.clock.now().getTime(), ['"attempts":[]'], continues);
  }

  private report(source: ReportSource, since: number): void {
    this.expected.delete(source);
    this.send(since, reportBodies(source.take()), this.heartbeatAt !== undefined);
  }

  private send(at: number, bodies: Iterable<string>, continues: boolean): void {
    const nextBy = continues ? this.clock.now().getTime() + SILENT_AFTER_MS : undefined;
    this.heartbeatAt = continues ? this.clock.monotonicMs() + HEARTBEAT_MS : undefined;
    this.packing = this.packing
      .then(() => this.enqueue(at, bodies, nextBy))
      .catch((error: unknown) => this.logger.error(`A report is lost: ${messageOf(error)}`));
  }

  private async enqueue(at: number, bodies: Iterable<string>, nextBy?: number): Promise<void> {
    for (const body of bodies) {
      this.queue.add(at, body, nextBy);
      await yieldToOthers();
    }
  }
}

import { Inject, Injectable } from '@nestjs/common';

import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { HealthLimits } from '../domain/assess-health.js';
import { DecodingStore, type UndecodableCounts } from '../persistence/decoding.store.js';
import { HEALTH_LIMITS } from './health-limits.js';
import { TransformWatch } from './transform-watch.js';
import { WithheldEvents } from './withheld-events.js';

/** Without another failure in this time, nothing asks the registry for the subscription any more. */
const FORGET_AFTER_MS = 20_000;
const RENEW_AFTER_MS = 5_000;
const LAST_REPORT_MS = 500;

/** Reports that a subscription waits for the registry, or cannot decode or shape its events. */
@Injectable()
export class DecodingReports {
  /** By uid. The failures are monotonic times. */
  private readonly waiting = new Map<string, { since: Date; firstAt: number; lastAt: number }>();
  private readonly counts = new Map<string, UndecodableCounts>();
  private readonly unshapedUids = new Set<string>();
  /** The waits that the store has, and since when. */
  private stored = { uids: new Set<string>(), at: 0 };
  private readonly task: PeriodicTask;

  constructor(
    @Inject(HEALTH_LIMITS) private readonly limits: HealthLimits,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: DecodingStore,
    private readonly transforms: TransformWatch,
    tasks: TaskRunner,
    private readonly withheldEvents: WithheldEvents,
  ) {
    this.task = tasks.add({
      name: 'Saving problems with decoding',
      everyMs: limits.checkEveryMs / 2,
      run: () => this.report(),
      isNeeded: () =>
        this.waiting.size + this.counts.size + this.unshapedUids.size + this.stored.uids.size > 0,
      lastSaveMs: LAST_REPORT_MS,
    });
  }

  /**
   * Call it whenever the registry has failed a subscription. After failures for `failsAfterMs`, the
   * subscription is stalled. That ends with `goesOn`, or 20 s after the last failure.
   */
  waits(uid: string): void {
    const now = this.clock.monotonicMs();
    const { since = this.clock.now(), firstAt = now } = this.waiting.get(uid) ?? {};
    this.waiting.set(uid, { since, firstAt, lastAt: now });
    this.task.start();
  }

  /** The registry has answered what it had failed to answer. */
  goesOn(uid: string): void {
    this.waiting.delete(uid);
  }

  /** Counts events that a subscription got as bytes, because they could not be decoded. */
  undecodable(uid: string, events = 1): void {
    this.count(uid, events, 0);
  }

  /** Counts a record that a subscription's filter has skipped, because it could not be decoded. */
  skipped(uid: string): void {
    this.count(uid, 0, 1);
  }

  /** See `WithheldEvents`. */
  withheld(...what: Parameters<WithheldEvents['note']>): void {
    this.withheldEvents.note(...what);
  }

  /** Notes that a subscription has used its transform. */
  transformed(uid: string): void {
    this.transforms.used(uid);
  }

  /** Notes that an event of a subscription could not be shaped. */
  unshaped(uid: string): void {
    this.unshapedUids.add(uid);
    this.task.start();
  }

  /** Stores what has changed. @throws an error of the store */
  async report(): Promise<void> {
    const now = this.clock.monotonicMs();
    const waits = new Map<string, Date>();
    for (const [uid, { since, firstAt, lastAt }] of this.waiting) {
      if (now - lastAt > FORGET_AFTER_MS) this.waiting.delete(uid);
      else if (lastAt - firstAt >= this.limits.failsAfterMs) waits.set(uid, since);
    }
    const { uids, at } = this.stored;
    const isSame = uids.size === waits.size && [...uids].every((uid) => waits.has(uid));
    const isFresh = uids.size === 0 || now - at < RENEW_AFTER_MS;
    if (isSame && isFresh && this.counts.size + this.unshapedUids.size === 0) return;
    const counts = new Map(this.counts);
    const unshaped = [...this.unshapedUids];
    await this.store.put(waits, counts, unshaped);
    for (const uid of unshaped) this.unshapedUids.delete(uid);
    this.stored = { uids: new Set(waits.keys()), at: now };
    for (const [uid, { events, skipped }] of counts) this.count(uid, -events, -skipped);
  }

  /** Changes the counts that are not stored yet. */
  private count(uid: string, events: number, skipped: number): void {
    const before = this.counts.get(uid) ?? { events: 0, skipped: 0 };
    const after = { events: before.events + events, skipped: before.skipped + skipped };
    if (after.events + after.skipped > 0) this.counts.set(uid, after);
    else this.counts.delete(uid);
    this.task.start();
  }
}

import { HOUR_MS } from '#lib/time/units.js';
import { hourOf } from '../../domain/layout.js';
import type { BatchBuilder } from './batch-builder.js';
import { checkPosition } from './check-position.js';
import { Fenced, type OwnedPartition } from './owned-partition.js';

/** An hour stays open for this long after its end, for events that are on their way. */
const GRACE_MS = 60_000;

/** Work that waits until the events that the log has now are read. */
interface Goal {
  readonly endOffset: number;
  /** When to look the end up again, because the log may have lost it. On the monotonic clock. */
  readonly checkAt: number;
  readonly flushes: readonly string[];
  /** The latest hour that had begun, with its grace, when the end was looked up. */
  readonly hour: number;
}

/** The work of a writer that no event causes: timers, flushes, complete hours, saving progress. */
export class WriterTimers {
  private readonly flushes = new Set<string>();
  private goal: Goal | undefined;
  private savedAt: number;
  /** When a former owner opened the batch that this one collects again. */
  private readonly inherited: number | null;

  constructor(
    private readonly owned: OwnedPartition,
    private readonly builder: BatchBuilder,
  ) {
    this.savedAt = owned.services.clock.monotonicMs();
    this.inherited = owned.progress.openedAt;
  }

  /** The time until `run` has work, unless events arrive. */
  get dueInMs(): number {
    return Math.min(this.builder.dueInMs, this.saveInMs, this.goalInMs);
  }

  /** @returns whether one of the operations is new */
  flush(operationIds: readonly string[]): boolean {
    const { size } = this.flushes;
    for (const id of operationIds) this.flushes.add(id);
    return this.flushes.size > size;
  }

  /** Does the work that is due. @throws LogUnavailable, and the errors of `writeBatch` */
  async run(): Promise<void> {
    if (this.builder.dueInMs <= 0) await this.builder.close();
    if (this.goalInMs <= 0) this.goal = await this.lookUpGoal();
    if (this.goal && this.builder.position.offset >= this.goal.endOffset)
      await this.reach(this.goal);
    if (this.saveInMs <= 0) await this.save();
  }

  /** Stores the progress that needs no file. */
  async save(): Promise<void> {
    const { unsaved } = this.builder;
    if (unsaved !== undefined) await this.owned.advance(unsaved);
    this.savedAt = this.owned.services.clock.monotonicMs();
  }

  private get now(): number {
    return this.owned.services.clock.now().getTime();
  }

  private get saveInMs(): number {
    const { clock, times } = this.owned.services;
    return this.builder.unsaved ? this.savedAt + times.saveMs - clock.monotonicMs() : Infinity;
  }

  private get goalInMs(): number {
    if (this.goal) return this.goal.checkAt - this.owned.services.clock.monotonicMs();
    if (this.flushes.size > 0) return 0;
    const hourEnds = this.passesHours ? this.owned.progress.hour + HOUR_MS + GRACE_MS : Infinity;
    return Math.min(hourEnds - this.now, this.inheritedInMs);
  }

  /** Without this, an idle partition would keep every hour from being marked. */
  private get passesHours(): boolean {
    return this.owned.services.subscription.settings.files.successMarker && !this.builder.isOpen;
  }

  private get inheritedInMs(): number {
    const { progress, batchWaitMs } = this.owned;
    if (this.inherited === null || this.inherited !== progress.openedAt) return Infinity;
    return this.inherited + batchWaitMs - this.now;
  }

  private async lookUpGoal(): Promise<Goal> {
    const { clock, times } = this.owned.services;
    const hour = hourOf(this.now - GRACE_MS);
    const goal = this.goal ?? { flushes: [...this.flushes], hour, endOffset: Infinity };
    const endOffset = Math.min(goal.endOffset, await this.owned.endOffset());
    return { ...goal, endOffset, checkAt: clock.monotonicMs() + times.saveMs };
  }

  private async reach({ flushes, hour }: Goal): Promise<void> {
    const { owned, builder } = this;
    this.goal = undefined;
    if (flushes.length > 0 || this.inheritedInMs <= 0) await builder.close();
    if (builder.isOpen) return;
    await this.save();
    // The end of a truncated or recreated log says nothing about a position in the former one.
    if (await checkPosition(owned)) throw new Fenced();
    const passed = Math.max(owned.progress.hour, this.passesHours ? hour : 0);
    await owned.save({ openedAt: null, hour: passed }, { flushed: flushes });
    for (const id of flushes) this.flushes.delete(id);
  }
}

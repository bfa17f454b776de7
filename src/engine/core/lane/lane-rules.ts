import type { PendingRecord } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { LaneChanges } from './lane-journal.js';
import type { Offer } from './lane-options.js';
import type { GroupedEvent } from '../order-key.js';

/**
 * An optional rule of a lane, such as debounce. The lane's parts know no rule by name. They ask
 * each rule the questions below, and tell it what happens through the remaining methods. A
 * rule keeps its own data about a delivery.
 */
export interface LaneRule {
  /**
   * Until when must this delivery wait, in Unix milliseconds? Returns undefined if the rule does
   * not delay it. A rule that returns a time is responsible for giving the delivery its pending
   * record, and for taking it out of `LaneOrder.keptBack`.
   */
  dueOf?(delivery: Delivery): number | undefined;
  /**
   * Should catch-up reading go `lookAhead` events ahead? The value says whether the lane keeps only
   * the offsets of those events, or their whole Kafka records.
   */
  readonly readsAhead?: 'offsets' | 'records' | undefined;
  /** Must catch-up reading stop for now? */
  readonly stopsReading?: boolean;
  /**
   * Must the lane switch from the partition's shared reader to catch-up reading, because the rule
   * holds too much?
   */
  readonly overflows?: boolean;
  /** Does it keep events in the log that may come before this one in its key? */
  precedes?(event: GroupedEvent): boolean;
  /** How many deliveries does it keep in memory that neither hold the floor nor have rows? */
  readonly fedWithoutRows?: number;

  /** A delivery was read or restored, and is about to enter `LaneOrder`. */
  entered?(delivery: Delivery, source: Offer | PendingRecord): void;
  /** An attempt has failed. @param counts whether that uses up one of the delivery's attempts */
  failed?(delivery: Delivery, counts: boolean): void;
  /** A delivery has left memory: it has ended, or only its pending record remains. */
  left?(delivery: Delivery): void;
  /** The lane has dropped these waiting deliveries, and will read their events again. */
  dropped?(deliveries: ReadonlySet<Delivery>): void;
  /** A checkpoint is about to collect the lane's changes. */
  beforeCollect?(): void;
  /** A checkpoint begins. @returns its changes, with those of the rule */
  collect?(changes: LaneChanges): LaneChanges;
  /** Postgres has confirmed the checkpoint with these changes. */
  stored?(changes: LaneChanges): void;
}

/** The rules of one lane, and their combined answers. Pure. */
export class LaneRules {
  readonly all: LaneRule[] = [];
  /** The rules that take part in the life of each delivery. Asking all of them would slow each one. */
  readonly perDelivery: LaneRule[] = [];

  add(...rules: readonly LaneRule[]): void {
    this.all.push(...rules);
    this.perDelivery.push(...rules.filter((rule) => rule.dueOf ?? rule.entered ?? rule.left));
  }

  /**
   * Until when a rule such as debounce makes the delivery wait, in Unix milliseconds. The first
   * rule that returns a time decides. Returns undefined if no rule delays it.
   */
  dueOf(delivery: Delivery): number | undefined {
    let due: number | undefined;
    for (const rule of this.perDelivery) due ??= rule.dueOf?.(delivery);
    return due;
  }

  /**
   * Whether a rule decides when the delivery is due. That is the case for a debounced delivery. The
   * rule then also decides when it gets a pending record.
   */
  schedules(delivery: Delivery): boolean {
    return this.dueOf(delivery) !== undefined;
  }

  precedes(event: GroupedEvent): boolean {
    return this.all.some((rule) => rule.precedes?.(event));
  }

  get readsAhead(): LaneRule['readsAhead'] {
    return this.all.find((rule) => rule.readsAhead)?.readsAhead;
  }

  get stopsReading(): boolean {
    return this.all.some((rule) => rule.stopsReading);
  }

  get fedWithoutRows(): number {
    return this.all.reduce((sum, rule) => sum + (rule.fedWithoutRows ?? 0), 0);
  }

  get overflows(): boolean {
    return this.all.some((rule) => rule.overflows);
  }
}

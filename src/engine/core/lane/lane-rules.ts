import type { PendingRecord } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { LaneChanges } from './lane-journal.js';
import type { Offer } from './lane-options.js';

/**
 * An optional rule of a lane, such as debounce. The lane's parts know no rule by name. They ask
 * these four questions, and report what happens. A rule keeps its own data about a delivery.
 */
export interface LaneRule {
  /**
   * Until when does the rule keep a delivery back, in Unix milliseconds? Undefined: not at all. A
   * rule that answers must give the delivery its row, and take it out of `LaneOrder.keptBack`.
   */
  dueOf?(delivery: Delivery): number | undefined;
  /** Should a lane that is behind read `lookAhead` events ahead, keeping offsets or records? */
  readonly readsAhead?: 'offsets' | 'records' | undefined;
  /** Must a lane that is behind stop reading for now? */
  readonly stopsReading?: boolean;
  /** Must the lane leave the live reader, because the rule holds too much? */
  readonly overflows?: boolean;

  /** A delivery was read or restored, and is about to enter `LaneOrder`. */
  entered?(delivery: Delivery, source: Offer | PendingRecord): void;
  /** An attempt has failed. @param counts whether that uses up one of the delivery's attempts */
  failed?(delivery: Delivery, counts: boolean): void;
  /** A delivery has ended, or only its row remains. */
  left?(delivery: Delivery): void;
  /** The lane has dropped these waiting deliveries, and will read their events again. */
  dropped?(deliveries: ReadonlySet<Delivery>): void;
  /** A checkpoint begins. @returns its changes, with those of the rule */
  collect?(changes: LaneChanges): LaneChanges;
  /** Postgres has confirmed the checkpoint with these changes. */
  stored?(changes: LaneChanges): void;
}

/** The rules of one lane, and their combined answers. Pure. */
export class LaneRules {
  readonly all: LaneRule[] = [];

  /** The first rule that answers decides. */
  dueOf(delivery: Delivery): number | undefined {
    let due: number | undefined;
    for (const rule of this.all) due ??= rule.dueOf?.(delivery);
    return due;
  }

  /** Whether a rule decides when the delivery is due. */
  schedules(delivery: Delivery): boolean {
    return this.dueOf(delivery) !== undefined;
  }

  get readsAhead(): LaneRule['readsAhead'] {
    return this.all.find((rule) => rule.readsAhead)?.readsAhead;
  }

  get stopsReading(): boolean {
    return this.all.some((rule) => rule.stopsReading);
  }

  get overflows(): boolean {
    return this.all.some((rule) => rule.overflows);
  }
}

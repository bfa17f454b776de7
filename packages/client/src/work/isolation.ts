/**
 * Finds the bad records in batches that fail, for workers and for `eachBatch` alike
 * (docs/design/node-client.md#batches). Pure.
 */
import type { Settlement } from './settler.js';

/** Where a record stands in its topic. */
export interface Place {
  readonly partition: number;
  readonly offset: number;
}

/** So many suspects of a partition are remembered. One that is forgotten is only searched for again. */
const MOST_SUSPECTS = 5_000;
const MOST_LISTED = 50;
/** Replaces a suspect's time once it has been tried again after another record's success. */
const TRIED_AFTER_SUCCESS = -1;
/** So many failures in a row look like an outage, which is for the queue's circuit breaker. */
export const MOST_IN_A_ROW = 5;

/** What the calls of one handler have shown so far. */
export class Isolation {
  /**
   * The most records for a call. It is the distance between the last two bad ones, and doubles with
   * each success. So a long run of bad records costs one call each.
   */
  limit = Infinity;
  /** How often records that are not known to be bad have failed alone since the last success. */
  inARow = 0;
  /** The first few of those records. */
  unproven: Place[] = [];
  #clock = 0;
  /** The latest start of a call that has succeeded. */
  #workedAt = 0;
  #sinceFailure = Infinity;
  /** By partition and offset: when a record first failed alone. */
  readonly #suspects = new Map<number, Map<number, number>>();

  /** Call it before each call, with the first record. @returns its start, for `succeeded` */
  begin({ partition, offset }: Place): number {
    const suspects = this.#suspects.get(partition);
    // Not at the call's end: it may have failed just before an outage ended.
    if (suspects && suspects.get(offset)! < this.#workedAt)
      suspects.set(offset, TRIED_AFTER_SUCCESS);
    return ++this.#clock;
  }

  isSuspect({ partition, offset }: Place): boolean {
    return this.#suspects.get(partition)?.has(offset) === true;
  }

  succeeded(done: readonly Place[], startedAt: number): void {
    if (done.length === 0) return;
    // A suspect runs alone.
    if (done.length === 1) this.#suspects.get(done[0]!.partition)?.delete(done[0]!.offset);
    this.#workedAt = Math.max(this.#workedAt, startedAt);
    this.#sinceFailure += done.length;
    this.limit *= 2;
    [this.inARow, this.unproven] = [0, []];
  }

  /**
   * Judges a record that has failed alone. It is bad if it has done so before, and another one has
   * succeeded in between.
   * @param isKnown whether it has used an attempt already
   * @returns what to tell the queue
   */
  failedAlone({ partition, offset }: Place, settlement: Settlement, isKnown = false): Settlement {
    if (settlement.verb === 'release') return settlement;
    const suspects = this.#suspects.get(partition) ?? new Map<number, number>();
    if (!suspects.has(offset)) {
      [this.limit, this.#sinceFailure] = [Math.max(1, this.#sinceFailure), 0];
      if (suspects.size === MOST_SUSPECTS) suspects.delete(suspects.keys().next().value!);
      this.#suspects.set(partition, suspects.set(offset, ++this.#clock));
    }
    if (settlement.verb !== 'nack') return settlement;
    const isBad = isKnown || suspects.get(offset) === TRIED_AFTER_SUCCESS;
    if (isBad) return settlement;
    this.inARow += 1;
    const isListed = this.unproven.some(
      (each) => each.partition === partition && each.offset === offset,
    );
    if (!isListed && this.unproven.length < MOST_LISTED) this.unproven.push({ partition, offset });
    return { ...settlement, mayBeOutage: true };
  }
}

/** Sizes the calls for one sequence of records, so that a failed batch comes again in halves. */
export class Halving {
  /** How many of the next records have one among them that fails. */
  #left = 0;

  constructor(private readonly isolation: Isolation) {}

  get isSearching(): boolean {
    return this.#left > 0;
  }

  /** How many of the waiting records the next call gets. A suspect comes alone. */
  sizeOf(waiting: readonly Place[]): number {
    const { isolation } = this;
    const most = this.isSearching ? Math.ceil(this.#left / 2) : isolation.limit;
    const size = Math.min(waiting.length, most);
    for (let at = 0; at < size; at += 1) if (isolation.isSuspect(waiting[at]!)) return at || 1;
    return size;
  }

  /**
   * Notes the end of a call.
   * @param done how many of its records are finished
   * @param failed how many others share its error. For a call with one record, pass 0.
   */
  ended(done: number, failed: number): void {
    this.#left = failed > 0 || done === 0 ? failed : Math.max(0, this.#left - done);
  }
}

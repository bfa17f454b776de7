/** What becomes of a partition's records that fail on Kafka. Pure. */
import type { Settlement } from '../work/settler.js';
import type { QueueRules } from './topic-queue.js';

/** A first backoff up to this long passes in memory. */
const QUICK_SECONDS = 2;
/** As in the queue, records that have failed together do not all return at the same moment. */
const JITTER = 0.2;
/** Without a queue, a record is tried again after a backoff that doubles up to this. */
const MAX_BACKOFF_MS = 30_000;

/** The failures of one record. */
interface Failed {
  /** The failures that count, and that the queue has not been told yet. The oldest is first. */
  untold: { readonly attempt: number; readonly settlement: Settlement }[];
  attempts: number;
  /** Whether the record must not run again before the queue has heard of its failure. */
  isFinal: boolean;
}

/** The circumstances of a failure. */
export interface Circumstances {
  readonly rules: QueueRules;
  /** False for a timeout, for a record with retry options of its own, and amid many failures. */
  readonly mayBeQuick: boolean;
  /** Whether no queue can take the record now. Such a failure does not count. */
  readonly lacksQueue: boolean;
}

/**
 * The queue owns retries and dead letters. So a failure is kept until the queue hands the record
 * out, and is then that job's result: the attempt counts, its verdict applies, and it does not run
 * twice.
 */
export class LocalFailures {
  readonly #failed = new Map<number, Failed>();

  /** How many records have failed, and have not succeeded since. */
  get size(): number {
    return this.#failed.size;
  }

  /** The number of a record's next attempt. */
  attemptOf(offset: number): number {
    return (this.#failed.get(offset)?.attempts ?? 0) + 1;
  }

  has(offset: number): boolean {
    return this.#failed.has(offset);
  }

  isFinal(offset: number): boolean {
    return this.#failed.get(offset)?.isFinal ?? false;
  }

  /**
   * Notes a failure.
   * @returns when the record may run again. Unless `isQuick`, that holds only while it lacks a queue.
   */
  add(
    offset: number,
    settlement: Settlement,
    { rules, mayBeQuick, lacksQueue }: Circumstances,
  ): { readonly waitMs: number; readonly isQuick: boolean } {
    const failed = this.#failed.get(offset) ?? { untold: [], attempts: 0, isFinal: false };
    const isFirst = !this.#failed.has(offset);
    const { verb, delaySeconds } = settlement as Settlement & { delaySeconds?: number };
    const { maxAttempts, firstBackoffSeconds } = rules;
    this.#failed.set(offset, failed);
    const isLast = verb === 'nack' && maxAttempts === 1 && !('mayBeOutage' in settlement);
    failed.isFinal = verb === 'reject' || isLast;
    if (lacksQueue) failed.untold = [];
    if (!lacksQueue || failed.isFinal)
      failed.untold.push({ attempt: failed.attempts + 1, settlement });
    if (verb !== 'release') failed.attempts += 1;
    // The last attempt is left to the queue, whose circuit breaker may spare it.
    const isQuick =
      mayBeQuick &&
      isFirst &&
      !lacksQueue &&
      verb === 'nack' &&
      delaySeconds === undefined &&
      firstBackoffSeconds <= QUICK_SECONDS &&
      (maxAttempts ?? Infinity) > 2;
    if (isQuick)
      return { isQuick, waitMs: firstBackoffSeconds * 1000 * (1 + JITTER * Math.random()) };
    const backoffMs = Math.min(250 * 2 ** failed.attempts, MAX_BACKOFF_MS);
    return { isQuick, waitMs: delaySeconds === undefined ? backoffMs : delaySeconds * 1000 };
  }

  /** Forgets a record that has succeeded. @returns how many of its failures the queue never hears of */
  succeeded(offset: number): number {
    const untold = this.#failed.get(offset)?.untold.length ?? 0;
    this.#failed.delete(offset);
    return untold;
  }

  /**
   * Takes the result for a job of the queue.
   * @param attempt the job's. An earlier failure is outdated, because the queue has counted others.
   * @param isRunning whether a later attempt runs already
   * @returns undefined if the job has none yet
   */
  take(offset: number, attempt: number, isRunning: boolean): Settlement | undefined {
    const failed = this.#failed.get(offset);
    if (failed === undefined) return undefined;
    const counts = ({ attempt: own, settlement }: Failed['untold'][number]): boolean =>
      own >= attempt || settlement.verb === 'reject';
    const [first, ...later] = failed.untold.filter(counts);
    failed.untold = later;
    const hasLater = later.length > 0 || isRunning;
    if (!hasLater) this.#failed.delete(offset);
    // Its backoff has passed in memory.
    const hasWaited = hasLater && first?.settlement.verb === 'nack';
    return hasWaited ? ({ ...first.settlement, delaySeconds: 0 } as Settlement) : first?.settlement;
  }

  /**
   * Forgets the records that the queue has finished, and the failures that would not count.
   * @param isBreakerOpen whether failures use no attempts. Each probe must then really run.
   */
  prune(finishedUntil: number, isBreakerOpen: boolean): void {
    for (const [offset, { isFinal, untold }] of this.#failed) {
      const isFree = isBreakerOpen && !isFinal;
      if (offset < finishedUntil || isFree || untold.length === 0) this.#failed.delete(offset);
    }
  }

  clear(): void {
    this.#failed.clear();
  }
}

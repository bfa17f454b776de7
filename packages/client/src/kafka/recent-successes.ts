import type { Position } from './mark.js';

/** After its return, the queue has this many heartbeats to hand out the jobs whose acks it lost. */
const KEEP_FOR_HEARTBEATS = 60;
/** More than a worker can have without their acks. */
const MOST_RECENT = 10_000;

/**
 * The records of one partition that this member has just handled. An outage takes their acks with
 * it, and neither Kafka nor the queue should then make them run again. To forget one only repeats it.
 * Pure.
 */
export class RecentSuccesses {
  #recent: number[] = [];
  #kept = new Set<number>();
  #keptUntil = 0;
  #heartbeatsLeft = 0;
  /** By key: the record that has last run, if that lies before `#keptUntil`. */
  readonly #ranAgain = new Map<string, number>();

  /** Notes a job's success. */
  add(offset: number): void {
    this.#recent.push(offset);
  }

  /**
   * Call it for each heartbeat while jobs come from the queue.
   * @param unfinishedFrom the queue has stored the acks of all records before this offset
   */
  age(unfinishedFrom: number): void {
    this.#recent = this.#recent.slice(-MOST_RECENT).filter((offset) => offset >= unfinishedFrom);
    if ((this.#heartbeatsLeft -= 1) === 0) this.#forgetKept();
  }

  /** Keeps the recent ones, because the member turns to Kafka. */
  keep(): void {
    for (const offset of this.#recent) {
      this.#kept.add(offset);
      this.#keptUntil = Math.max(this.#keptUntil, offset + 1);
    }
    this.#heartbeatsLeft = KEEP_FOR_HEARTBEATS;
  }

  /** Whether the queue's progress shows the acks of all recent ones. */
  areStoredIn({ until, unfinished }: Position): boolean {
    const open = new Set(unfinished.map(([offset]) => offset));
    return this.#recent.every((offset) => offset < until && !open.has(offset));
  }

  /** Notes that Kafka has been read up to an offset. Beyond all kept ones, none is needed again. */
  reached(offset: number): void {
    if (this.#kept.size > 0 && offset >= this.#keptUntil) this.clear();
  }

  /** Forgets all, as when somebody wants records to run again. */
  clear(): void {
    this.#recent = [];
    this.#forgetKept();
  }

  has(offset: number): boolean {
    return this.#kept.has(offset);
  }

  /**
   * Whether a record that is about to run can be skipped instead. Once an earlier record of its key
   * has run again, it cannot, or the key would end on an old record.
   */
  skips(offset: number, key: Buffer | null): boolean {
    if (this.#kept.size === 0) return false;
    const name = key?.toString('latin1') ?? '';
    if (this.#kept.has(offset) && (this.#ranAgain.get(name) ?? offset) >= offset) return true;
    if (offset < this.#keptUntil) this.#ranAgain.set(name, offset);
    else this.#ranAgain.delete(name);
    return false;
  }

  #forgetKept(): void {
    this.#kept = new Set();
    this.#ranAgain.clear();
  }
}

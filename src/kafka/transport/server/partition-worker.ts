import { Logger } from '@nestjs/common';
import { setMaxListeners } from 'node:events';

import { backOffMs } from '#lib/async/back-off.js';
import { sleep } from '#lib/async/wait.js';
import { copyOf, sizeOf, type ConsumedRecord, type RecordHandler } from './consumed-record.js';

/**
 * Computes the offset to commit while records are settled in any order: all records before it are
 * settled. Offsets are added in rising order and may have gaps. It keeps only the unsettled ones,
 * however many pass a slow one. Pure.
 */
export class OffsetTracker {
  private readonly open = new Set<number>();
  private first: number | undefined;

  /** The last offset added; undefined before the first. */
  last: number | undefined;

  add(offset: number): void {
    this.open.add(offset);
    this.first ??= offset;
    this.last = offset;
  }

  settle(offset: number): void {
    this.open.delete(offset);
  }

  /** The offset to commit, which is the next one to read; undefined: the first is not settled. */
  get committable(): number | undefined {
    if (this.last === undefined) return undefined;
    const [oldest = this.last + 1] = this.open;
    return oldest === this.first ? undefined : oldest;
  }
}

/** While more records wait in a worker's main queue, no others are fetched. */
const ENOUGH = 20;
/** How much may wait for one contract in a shared partition. */
export const MOST_WAITING = { records: 1_000, bytes: 1024 * 1024 } as const;

/** How several contracts share a partition. */
export interface Sharing {
  /** The contract in whose queue a record waits; undefined: its handler only replies an error. */
  contractOf(
    record: ConsumedRecord,
  ): { readonly name: string; readonly concurrency: number } | undefined;
  /** Tells the sender that its request is not executed. Never rejects. */
  refuse(record: ConsumedRecord): Promise<void>;
}

/** How a worker orders its work. */
export interface WorkerRules {
  /** How many records may be handled at once, beside those in the queues of contracts. */
  readonly concurrency: number;
  readonly sharing?: Sharing;
}

interface Waiting {
  readonly record: ConsumedRecord;
  readonly handle: RecordHandler;
  readonly bytes: number;
}

/** Records that start in order, some at a time. */
class Queue {
  active = 0;
  private waiting: Waiting[] = [];
  private bytes = 0;

  constructor(private readonly concurrency: number) {}

  get length(): number {
    return this.waiting.length;
  }

  get isBusy(): boolean {
    return this.active >= this.concurrency;
  }

  get isFull(): boolean {
    return this.length >= MOST_WAITING.records || this.bytes >= MOST_WAITING.bytes;
  }

  push(waiting: Waiting): void {
    this.waiting.push(waiting);
    this.bytes += waiting.bytes;
  }

  /** The next record, if it may start now. */
  next(): Waiting | undefined {
    const waiting = this.isBusy ? undefined : this.waiting.shift();
    this.bytes -= waiting?.bytes ?? 0;
    return waiting;
  }

  /** Removes and returns all waiting records. */
  clear(): readonly Waiting[] {
    this.bytes = 0;
    return this.waiting.splice(0);
  }
}

/**
 * Handles the records of one partition, independently of their reader. However long a record takes,
 * other partitions continue. Events of a partition are handled one after the other, requests
 * several at a time.
 *
 * In a shared partition, each contract has a queue of its own. A full one must not stop the reader,
 * because requests of other contracts follow. So the worker refuses the requests that do not fit.
 */
export class PartitionWorker {
  private readonly logger = new Logger(PartitionWorker.name);
  private tracker = new OffsetTracker();
  private readonly closing = new AbortController();
  private readonly active = new Set<Promise<void>>();
  private readonly main: Queue;
  private readonly byContract = new Map<string, Queue>();
  private highestBegun = -1;
  private onRoom: (() => void) | undefined;

  /** The offset that this process last committed for this partition. */
  committed: number | undefined;

  constructor(
    private readonly rules: WorkerRules,
    private readonly handle: RecordHandler,
  ) {
    this.main = new Queue(rules.concurrency);
    // Each active record may listen.
    setMaxListeners(0, this.closing.signal);
  }

  /**
   * Adds a record. Call it in the order of offsets.
   * @param handle replaces the worker's handler for this record
   */
  enqueue(record: ConsumedRecord, handle: RecordHandler = this.handle): void {
    if (this.closing.signal.aborted) return;
    this.tracker.add(record.offset);
    const own = this.queueOfContract(record);
    if (own === undefined || !own.isBusy) this.add(own ?? this.main, { record, handle, bytes: 0 });
    else if (own.isFull) this.add(this.main, { record, handle: this.refuse, bytes: 0 });
    else this.add(own, { record: copyOf(record), handle, bytes: sizeOf(record) });
  }

  /** Resolves when few records wait, or when the worker is closed. */
  async room(): Promise<void> {
    if (this.hasRoom) return;
    await new Promise<void>((resolve) => {
      this.onRoom = resolve;
    });
  }

  /** The offset to commit; undefined: it is already committed. */
  get uncommitted(): number | undefined {
    const { committable } = this.tracker;
    return committable === this.committed ? undefined : committable;
  }

  /** Whether it handles no record, and has nothing to commit. */
  get isAtRest(): boolean {
    return this.active.size === 0 && this.uncommitted === undefined;
  }

  /** The topic was recreated: its offsets start again, and the waiting records are obsolete. */
  restart(): void {
    this.dropWaiting();
    this.tracker = new OffsetTracker();
    this.highestBegun = -1;
    this.committed = undefined;
  }

  /** Drops waiting records, ends pauses, and waits until the active records are settled. */
  async close(): Promise<void> {
    this.dropWaiting();
    this.closing.abort();
    this.onRoom?.();
    await Promise.all(this.active);
  }

  /**
   * Closes the worker while this process may still commit. It refuses the waiting records that later
   * ones have passed: the commit would stop at them, and the next owner would repeat the later ones.
   */
  async handOver(): Promise<void> {
    const { tracker } = this;
    const passed = this.dropWaiting().filter(({ record }) => record.offset < this.highestBegun);
    const refusals = passed.map(async ({ record }) => {
      await this.refuse(record);
      tracker.settle(record.offset);
    });
    await Promise.all([this.close(), ...refusals]);
  }

  private readonly refuse = async (record: ConsumedRecord): Promise<void> =>
    this.rules.sharing?.refuse(record);

  private get hasRoom(): boolean {
    return this.main.length <= ENOUGH || this.closing.signal.aborted;
  }

  private queueOfContract(record: ConsumedRecord): Queue | undefined {
    const contract = this.rules.sharing?.contractOf(record);
    if (contract === undefined) return undefined;
    return this.byContract.getOrInsertComputed(
      contract.name,
      () => new Queue(contract.concurrency),
    );
  }

  private dropWaiting(): readonly Waiting[] {
    return [this.main, ...this.byContract.values()].flatMap((queue) => queue.clear());
  }

  private add(queue: Queue, waiting: Waiting): void {
    queue.push(waiting);
    this.pump(queue);
  }

  private pump(queue: Queue): void {
    for (let waiting = queue.next(); waiting !== undefined; waiting = queue.next()) {
      queue.active += 1;
      this.highestBegun = Math.max(this.highestBegun, waiting.record.offset);
      const running = this.settle(waiting, this.tracker).finally(() => {
        this.active.delete(running);
        queue.active -= 1;
        this.pump(queue);
      });
      this.active.add(running);
    }
    if (this.hasRoom) this.onRoom?.();
  }

  private async settle({ record, handle }: Waiting, tracker: OffsetTracker): Promise<void> {
    const { signal } = this.closing;
    for (let failures = 1; !signal.aborted; failures += 1) {
      try {
        await handle(record, { signal, mayHaveBeenTried: this.committed === undefined });
        tracker.settle(record.offset);
        return;
      } catch (error) {
        if (signal.aborted) return;
        this.logger.error(`A record of ${record.topic} could not be settled, will retry`, error);
        await sleep(backOffMs(failures), signal);
      }
    }
  }
}

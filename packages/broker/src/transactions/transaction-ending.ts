import { setImmediate } from 'node:timers/promises';

import { allDone } from '../concurrency/all-done.js';
import { ITEMS_PER_TURN } from '../concurrency/periodic-yield.js';
import type { PartitionOffset } from '../groups/committed-offsets.js';
import { encodeEndMarker } from '../records/control-batch.js';
import type { PartitionLog } from '../storage/partition-log.js';
import { ProducerFenced } from '../storage/storage.errors.js';
import type { TransactionStore } from './transaction-store.js';
import { completed, isEnding, type Transaction } from './transaction.js';

/**
 * Runs work for all items, a limited number at a time, even if some fail.
 * @throws the first failure, at the end
 */
async function inSlices<T>(
  items: readonly T[],
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const slices: Promise<void>[] = [];
  for (let from = 0; from < items.length; from += ITEMS_PER_TURN) {
    if (from > 0) await setImmediate();
    const slice = allDone(items.slice(from, from + ITEMS_PER_TURN).map(work));
    await Promise.allSettled([slice]);
    slices.push(slice);
  }
  await allDone(slices);
}

/** A log that can be flushed. */
export interface Flushable {
  flush(): Promise<void>;
}

/** Whether a producer has an open transaction on a partition. */
export const isOpenIn = (log: PartitionLog | undefined, producerId: number): boolean =>
  (log?.producer(producerId)?.currentTransactionStartOffset ?? -1) >= 0;

/** What the end of a transaction needs from the broker. */
export interface EndingServices {
  readonly now: () => number;
  /** Undefined if the partition no longer exists. */
  readonly logOf: (topic: string, partition: number) => PartitionLog | undefined;
  /** With fsync `interval`, flushes a log: each step of an end must be on disk before the next. */
  readonly flushIfNeeded: (log: Flushable) => Promise<void>;
  /** @param offsets returns those that are still to commit: some may be deleted in the meantime */
  readonly commitOffsets: (
    group: string,
    offsets: () => readonly PartitionOffset[],
  ) => Promise<void>;
  /** The log of committed offsets. */
  readonly offsetLog: Flushable;
  /** The epoch in markers; rises at each start. */
  readonly coordinatorEpoch: number;
  /** Called if a transaction cannot be completed. The coordinator retries. */
  readonly onFailure: (error: unknown) => void;
}

/** Completes decided transactions. After a crash, every step can be repeated. */
export class TransactionEnding {
  /** The completed steps of each transaction, which a retry skips. */
  private readonly done = new WeakMap<Transaction, Set<string>>();

  constructor(
    private readonly store: TransactionStore,
    private readonly services: EndingServices,
  ) {}

  /** Writes the markers of a decided transaction, then commits its offsets. Can be retried. */
  async complete(transactionalId: string): Promise<void> {
    const transaction = this.store.get(transactionalId);
    if (transaction === undefined || !isEnding(transaction)) return;
    try {
      await this.writeMarkers(transaction);
      if (transaction.status === 'PrepareCommit') await this.commitOffsets(transaction);
      await this.store.saveEnd(completed(transaction, this.services.now()));
    } catch (error) {
      this.services.onFailure(error);
    }
  }

  /** Brings a transaction's records to the disk before it can be committed. @throws StorageError */
  async flushRecords({ partitions }: Transaction): Promise<void> {
    const { logOf, flushIfNeeded } = this.services;
    await inSlices(partitions, async ({ topic, partition }) => {
      const log = logOf(topic, partition);
      if (log === undefined) return;
      try {
        await flushIfNeeded(log);
      } catch (error) {
        // The topic may have been deleted in the meantime.
        if (logOf(topic, partition) === log) throw error;
      }
    });
  }

  private async writeMarkers(transaction: Transaction): Promise<void> {
    const { now, logOf, flushIfNeeded, coordinatorEpoch } = this.services;
    const { producerId, producerEpoch, status, partitions } = transaction;
    const outcome = status === 'PrepareCommit' ? 'commit' : 'abort';
    await inSlices(partitions, async ({ topic, partition }) => {
      const marker = encodeEndMarker(
        { outcome, coordinatorEpoch },
        { producerId, producerEpoch, timestamp: now() },
      );
      const log = logOf(topic, partition);
      if (log === undefined) return;
      await this.once(transaction, `marker ${topic}/${partition}`, async () => {
        try {
          await log.append(marker, { origin: 'coordinator' });
        } catch (error) {
          // A later epoch has already ended the transaction on this partition.
          if (!(error instanceof ProducerFenced) || isOpenIn(log, producerId)) throw error;
        }
      });
      await this.once(transaction, `sync ${topic}/${partition}`, () => flushIfNeeded(log));
    });
  }

  private async commitOffsets(transaction: Transaction): Promise<void> {
    const { commitOffsets, flushIfNeeded, offsetLog } = this.services;
    const { transactionalId, groups } = transaction;
    for (const group of groups) {
      await this.once(transaction, `group ${group}`, () =>
        commitOffsets(group, () => this.store.offsetsOf(transactionalId, group)),
      );
    }
    if (groups.length > 0) await flushIfNeeded(offsetLog);
  }

  /** Runs a step unless it is complete. */
  private async once(
    transaction: Transaction,
    step: string,
    run: () => Promise<void>,
  ): Promise<void> {
    const done = this.done.getOrInsertComputed(transaction, () => new Set());
    if (done.has(step)) return;
    await run();
    done.add(step);
  }
}

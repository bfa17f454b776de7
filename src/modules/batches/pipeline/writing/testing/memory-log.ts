import type { LogSlice, PartitionReader, PartitionReadOptions } from '#kafka/client/event-log.js';
import { LogOffsetOutOfRange, LogTopicGone } from '#kafka/client/log.errors.js';
import { recordAt } from '#kafka/client/testing/log-record.js';
import { WaitQueue } from '#lib/async/wait-queue.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { WriterServices } from '../writer-ports.js';

const SLICE_RECORDS = 3;

/** One partition that can expire, lose its end and be recreated. A record's key is its label. */
export class MemoryLog {
  /** All records that it ever had. */
  readonly history: LogRecord[] = [];
  records: LogRecord[] = [];
  topicId = 'first';
  startOffset = 0;
  endOffset = 0;
  reads = 0;
  configs: Record<string, string> = {};
  /** By leader epoch. */
  private epochStarts = [0];
  private readonly readers = new WaitQueue<null, true>();

  readonly admin: WriterServices['eventLog']['admin'] = {
    describeTopic: async (name) => ({
      name,
      id: this.topicId,
      partitions: [{ partition: 0, leader: 0, leaderEpoch: 0, replicas: [0], isr: [0] }],
    }),
    knownOffsets: async (_topic, at) =>
      new Map([[0, at === 'latest' ? this.endOffset : this.startOffset]]),
    topicConfigs: async () => this.configs,
    epochEnd: async (_topic, _partition, leaderEpoch) => ({
      leaderEpoch,
      endOffset: Math.min(this.endOffset, ...this.epochStarts.slice(leaderEpoch + 1)),
    }),
  };

  /** Adds a record for each letter, which starts its label. `_` is an offset without a record. */
  append(letters: string, timestamp = 0, headers: LogRecord['headers'] = []): void {
    const { topicId } = this;
    const leaderEpoch = this.epochStarts.length - 1;
    for (const letter of letters) {
      const key = Buffer.from(`${letter}${this.history.length}`);
      const record = recordAt(this.endOffset++, { key, topicId, leaderEpoch, timestamp, headers });
      if (letter === '_') continue;
      this.records.push(record);
      this.history.push(record);
    }
    this.readers.serve(() => true);
  }

  expire(count: number): void {
    this.startOffset = Math.min(this.endOffset, this.startOffset + count);
    this.records = this.records.filter(({ offset }) => offset >= this.startOffset);
  }

  /** A new leader lacks the last offsets. */
  truncate(count: number): void {
    this.endOffset = Math.max(this.startOffset, this.endOffset - count);
    this.records = this.records.filter(({ offset }) => offset < this.endOffset);
    this.epochStarts.push(this.endOffset);
    this.readers.serve(() => true);
  }

  recreate(): void {
    [this.topicId, this.records, this.epochStarts] = [`${this.topicId}+`, [], [0]];
    this.startOffset = this.endOffset = 0;
    this.readers.serve(() => true);
  }

  read({ topic, partition, topicId, offset: first }: PartitionReadOptions): PartitionReader {
    let offset = first;
    const next: PartitionReader['next'] = async ({ signal, maxWaitMs = 0 } = {}) => {
      this.reads += 1;
      if (offset === this.endOffset && topicId === this.topicId)
        await this.readers.wait(null, maxWaitMs, signal);
      signal?.throwIfAborted();
      if (topicId !== this.topicId) throw new LogTopicGone('It was recreated.');
      const slice = this.slice(offset);
      offset = slice.nextOffset;
      return slice;
    };
    return { topic, partition, next, close: async () => undefined };
  }

  private slice(from: number): LogSlice {
    const { startOffset, endOffset } = this;
    if (from < startOffset || from > endOffset)
      throw new LogOffsetOutOfRange({ requested: from, startOffset, endOffset });
    const epoch = this.epochStarts.findLastIndex((start) => start <= from);
    const nextOffset = Math.min(
      from + SLICE_RECORDS,
      endOffset,
      ...this.epochStarts.slice(epoch + 1),
    );
    const records = this.records.filter(({ offset }) => offset >= from && offset < nextOffset);
    return {
      records,
      nextOffset,
      startOffset,
      endOffset,
      leaderEpoch: nextOffset > from ? epoch : -1,
    };
  }
}

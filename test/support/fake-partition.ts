import { setImmediate as turn } from 'node:timers/promises';

import type { LogSlice, PartitionReader } from '#kafka/client/event-log.js';
import { LogOffsetOutOfRange, LogUnreadable } from '#kafka/client/log.errors.js';
import { recordAt } from '#kafka/client/testing/log-record.js';
import { toRecord } from '#model/events/codec/to-record.js';
import type { LogRecord } from '#model/log/log-record.js';

export type Type = 'a' | 'b';
export type Partition = 0 | 1;
/** Records in a slice: few, so that slices end often. */
export const SLICE_RECORDS = 3;

/** How a slice is waited for. */
export type SliceWait = NonNullable<Parameters<PartitionReader['next']>[0]>;

/** A partition in memory: a record an offset, the oldest of which may be gone. */
export class FakePartition {
  start = 0;
  readonly types: Type[] = [];
  /** Offsets that nobody can read. */
  private readonly damaged = new Set<number>();
  private waiting: (() => void)[] = [];

  constructor(readonly partition: Partition) {}

  append(type: Type): void {
    this.types.push(type);
    for (const wake of this.waiting.splice(0)) wake();
  }

  /** Cuts the end off, as a leader does that lost it. */
  cut(end: number): void {
    this.types.length = end;
    for (const offset of this.damaged) if (offset >= end) this.damaged.delete(offset);
    for (const wake of this.waiting.splice(0)) wake();
  }

  expire(share: number): void {
    this.start = Math.max(this.start, Math.floor(this.types.length * share));
  }

  damage(share: number): void {
    const from = Math.floor(this.types.length * share);
    for (const offset of [from, from + 1]) if (offset < this.types.length) this.damaged.add(offset);
  }

  async *slices(from: number, wait: () => SliceWait): AsyncGenerator<LogSlice> {
    for (let offset = from; ;) {
      await turn();
      const end = this.types.length;
      if (offset < this.start || offset > end)
        throw new LogOffsetOutOfRange({
          requested: offset,
          startOffset: this.start,
          endOffset: end,
        });
      const { signal, maxWaitMs } = wait();
      if (offset === end && maxWaitMs !== 0) {
        await this.more(signal);
        continue;
      }
      if (this.damaged.has(offset)) throw this.unreadable(offset);
      const most = Math.min(end, offset + SLICE_RECORDS);
      let next = offset;
      while (next < most && !this.damaged.has(next)) next += 1;
      const records = this.types
        .slice(offset, next)
        .map((type, n) => this.record(offset + n, type));
      offset = next;
      const bounds = { startOffset: this.start, endOffset: end };
      yield { records, leaderEpoch: 0, nextOffset: next, ...bounds };
    }
  }

  private unreadable(offset: number): LogUnreadable {
    let nextOffset = offset;
    while (this.damaged.has(nextOffset)) nextOffset += 1;
    const at = { topic: 't', partition: this.partition, offset, nextOffset };
    return new LogUnreadable({ ...at, reason: 'it is damaged' });
  }

  private async more(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    return new Promise((resolve, reject) => {
      this.waiting.push(resolve);
      signal?.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
    });
  }

  private record(offset: number, type: Type): LogRecord {
    const { partition } = this;
    const attributes = { specversion: '1.0', id: '1', source: '/s', type, extensions: {} } as const;
    return recordAt(offset, { ...toRecord(attributes), partition, bytes: 100 });
  }
}

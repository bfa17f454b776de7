import type { DataSource } from 'typeorm';
import type { LogSlice } from '#kafka/client/event-log.js';
import { LogTopicGone, LogUnreadable } from '#kafka/client/log.errors.js';
import { expecting } from '#lib/errors/error-code.js';
import type { TopicLog } from '../follow/partition-follower.js';
import { readDeadLetter } from './dead-letter-headers.js';
import type { ModuleDeadLetter } from './dead-letter.js';
import { doneAmong } from './dead-letters-done.js';

/** A dead letter and its offset in the module's dead-letter topic. */
export interface StoredLetter {
  readonly offset: number;
  readonly letter: ModuleDeadLetter;
}

/** A module's waiting dead letters: those in the topic that are not marked as done. */
export class DeadLetterLog {
  constructor(
    private readonly topic: string,
    private readonly log: TopicLog,
    private readonly dataSource: DataSource,
  ) {}

  /** Returns dead letters in the order of their failure, starting at an offset of the topic. */
  async *waiting(fromOffset = 0): AsyncGenerator<StoredLetter> {
    const end = await this.offsetAt('latest');
    const start = await this.offsetAt('earliest');
    const seen = new Set<string>();
    let offset = Math.max(start, fromOffset);
    while (offset < end) {
      const reader = this.log.read({ topic: this.topic, partition: 0, offset });
      try {
        while (offset < end) {
          const slice = await reader.next({ maxWaitMs: 1_000 });
          yield* await this.unfinished(slice, seen);
          if (slice.nextOffset === offset) return;
          offset = slice.nextOffset;
        }
      } catch (error) {
        // The log has already reported the unreadable offsets. Continue after them.
        if (!(error instanceof LogUnreadable)) throw error;
        offset = error.range.nextOffset;
      } finally {
        await reader.close();
      }
    }
  }

  /** The first dead letter creates the topic. Without a topic there are none. */
  private async offsetAt(at: 'earliest' | 'latest'): Promise<number> {
    const offsets = await this.log.admin.offsets(this.topic, at).catch(expecting(LogTopicGone));
    return offsets?.get(0) ?? 0;
  }

  private async unfinished(slice: LogSlice, seen: Set<string>): Promise<readonly StoredLetter[]> {
    const stored = slice.records.flatMap((record) => {
      const letter = readDeadLetter(record);
      return letter === undefined ? [] : [{ offset: record.offset, letter }];
    });
    const done = await doneAmong(
      this.dataSource,
      stored.map(({ letter }) => letter.id),
    );
    return stored.filter(({ letter: { id } }) => {
      const wanted = !done.has(id) && !seen.has(id);
      seen.add(id);
      return wanted;
    });
  }
}

import { setImmediate as nextTurn } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';

import { BoundedScan, peekUntil, RECORDS_PER_TURN } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import type { OffsetRange } from '#kafka/client/offset-ranges.js';
import { readOnce } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { frameOf } from '#model/events/registry/frame.js';
import type { LogRecord } from '#model/log/log-record.js';
import { addTerm, emptyBlock, isFull, type Block } from '../domain/block.js';
import { keyTermOf, termsOf } from '../domain/terms.js';
import { BlockStore } from '../persistence/block.store.js';
import { BlockFilters } from '../reading/block-filters.js';

/** A topic's newest events stay without a filter up to this size, because each save writes a page. */
const TAIL_BYTES = 512 * 1024;
const MIN_PARTITION_TAIL_BYTES = 32 * 1024;
const MIN_TAIL_EVENTS = 16;
/** Ends a read that waits for offsets which the log has lost meanwhile. */
const READ_WITHIN_MS = 30_000;

/** Brings the filters of one partition in line with its log. */
@Injectable()
export class FilterPartition {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly store: BlockStore,
    private readonly filters: BlockFilters,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * Yields after each saved block, so that the caller can pause or stop.
   * @param bounds the readable log, which ends before any open transaction
   * @throws LogUnavailable, LogTopicGone, RegistryUnavailable, DatabaseUnavailable
   */
  async *execute(topic: TopicDescription, bounds: OffsetRange): AsyncGenerator<void> {
    const set = this.filters.setOf(topic);
    const last = await this.prune(topic, set, bounds);
    const from = Math.max(bounds.from, last?.to ?? 0);
    const tailBytes = last ? ((bounds.to - from) * last.bytes) / (last.to - last.from) : Infinity;
    if (tailBytes < Math.max(MIN_PARTITION_TAIL_BYTES, TAIL_BYTES / topic.partitions.length))
      return;
    if (tailBytes < TAIL_BYTES && bounds.to - from < MIN_TAIL_EVENTS) return;
    await using scan = new BoundedScan(this.log, topic, { ...bounds, from });
    for await (const block of this.blocksOf(scan, last?.to === from ? last : undefined)) {
      if (block.to > (await this.filters.validUntil(topic, block))) return;
      // The topic's setting has changed meanwhile, so the block may have terms of the other set.
      if (this.filters.setOf(topic) !== set) return;
      if (block.to > from) yield await this.store.save(set, block);
    }
  }

  /** Deletes the blocks that were cut off. @returns the newest one that is left */
  private async prune(topic: TopicDescription, set: string, { partition, to }: OffsetRange) {
    for (;;) {
      const last = await this.store.last(set, partition);
      if (!last || last.to <= Math.min(to, await this.filters.validUntil(topic, last))) return last;
      await this.store.delete(set, last);
    }
  }

  /** @param last the block that ends where the scan begins; it grows until it is full */
  private async *blocksOf(scan: BoundedScan, last: Block | undefined): AsyncGenerator<Block> {
    const timeUp = AbortSignal.timeout(READ_WITHIN_MS);
    let block = last;
    for (let count = 1; ; count += 1) {
      const gaps = scan.gaps.length;
      const record = await peekUntil(scan, timeUp);
      if (record === undefined) break;
      const { partition, offset, leaderEpoch } = record;
      // No block covers unreadable offsets: another replica may return their records later.
      const follows = block?.leaderEpoch === leaderEpoch && scan.gaps.length === gaps;
      if (!block || !follows || isFull(block)) {
        if (block) yield block;
        block = emptyBlock(partition, block && follows ? block.to : offset, leaderEpoch);
      }
      for (const term of termsOf(record.topic, fromRecord(record))) addTerm(block, term);
      if (this.decoder.decodesKeys(record.topic)) await this.addDecodedKey(block, record, scan);
      else block.hasDecodedKeys = false;
      block.to = offset + 1;
      block.bytes += record.bytes;
      scan.take();
      if (count % RECORDS_PER_TURN === 0) await nextTurn();
    }
    if (block) yield block;
  }

  private async addDecodedKey(block: Block, record: LogRecord, scan: BoundedScan): Promise<void> {
    if (frameOf('key', record.key, record.headers) === undefined) return;
    const event = await readOnce(this.decoder, record, { tenant: null }, () => scan.buffered);
    const key = keyTermOf(event!)!;
    // The registry may get the key's schema later.
    if (key === keyTermOf(fromRecord(record))) block.hasDecodedKeys = false;
    else addTerm(block, key);
  }
}

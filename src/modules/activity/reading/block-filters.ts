import { Inject, Injectable, Logger } from '@nestjs/common';

import { within } from '#common/async/wait.js';
import { boundedMap } from '#common/collections/bounded-map.js';
import { messageOf } from '#common/errors/message-of.js';
import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { offsetsIn, without, type OffsetRange } from '#kafka/client/offset-ranges.js';
import { MIN_FILTERED_OFFSETS } from '#kafka/contracts/activity.contracts.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import type { Block } from '../domain/blocks/block.js';
import { BlockStore } from '../persistence/block.store.js';

const ANSWER_WITHIN_MS = 3_000;
/** After a failure, lookups read the log for this long without asking Postgres. */
const RETRY_AFTER_MS = 10_000;
const REMEMBERED_EPOCHS = 20_000;

/** Says where in a topic an event may be (ADR 281). A term is one of an event's `termsOf`. */
@Injectable()
export class BlockFilters {
  /** Kafka's ids of the topics that were searched since the builder last stored them. */
  readonly searched = new Set<string>();
  /** The builder sets it, to learn of a large topic without filters. */
  onUnfiltered = (): void => undefined;
  private readonly logger = new Logger('BlockFilters');
  private readonly epochEnds = boundedMap<number>(REMEMBERED_EPOCHS);
  private retryAt = 0;

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly store: BlockStore,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * The parts of the ranges that may hold an event with this term, of any tenant. It marks the topic
   * as searched. Few offsets cost no query, and others one. Never rejects: without filters, it
   * returns the whole ranges.
   * @param topic a fresh description, because its leader epochs reveal a truncated log
   */
  async narrow(
    topic: TopicDescription,
    ranges: readonly OffsetRange[],
    term: string,
  ): Promise<OffsetRange[]> {
    this.searched.add(topic.id);
    if (offsetsIn(ranges) < MIN_FILTERED_OFFSETS || performance.now() < this.retryAt)
      return without(ranges, []);
    try {
      const late = () => new Error(`No answer within ${ANSWER_WITHIN_MS} ms.`);
      return without(
        ranges,
        await within(ANSWER_WITHIN_MS, this.lacking(topic, ranges, term), late),
      );
    } catch (error) {
      this.retryAt = performance.now() + RETRY_AFTER_MS;
      this.logger.warn(`Lookups read the whole log for now: ${messageOf(error)}`);
      return without(ranges, []);
    }
  }

  /**
   * The offset up to which the log still has the records of an epoch (KIP-320); 0: it has none, or
   * Kafka cannot say.
   * @throws LogUnavailable, LogTopicGone
   */
  async validUntil(
    topic: TopicDescription,
    { partition, leaderEpoch }: Pick<Block, 'partition' | 'leaderEpoch'>,
  ): Promise<number> {
    const now = topic.partitions.find((each) => each.partition === partition);
    if (now === undefined || now.leader < 0 || leaderEpoch < 0) return 0;
    if (leaderEpoch === now.leaderEpoch) return Infinity;
    // Only a new leader can move the end of an earlier epoch.
    const key = [topic.id, partition, leaderEpoch, now.leaderEpoch].join();
    const known = this.epochEnds.get(key);
    if (known !== undefined) return known;
    const end = await this.log.admin.epochEnd(topic.name, partition, leaderEpoch);
    const offset = end?.leaderEpoch === leaderEpoch ? end.endOffset : 0;
    this.epochEnds.set(key, offset);
    return offset;
  }

  private async lacking(topic: TopicDescription, ranges: readonly OffsetRange[], term: string) {
    const runs = await this.store.lacking(topic.id, ranges, term, this.decoder.decodes(topic.name));
    if (runs.length === 0) this.onUnfiltered();
    const valid: OffsetRange[] = [];
    for (const run of runs)
      valid.push({ ...run, to: Math.min(run.to, await this.validUntil(topic, run)) });
    return valid;
  }
}

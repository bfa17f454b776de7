import { Inject, Injectable, Logger } from '@nestjs/common';
import { LRUCache } from 'lru-cache';
import pLimit from 'p-limit';

import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { offsetsIn, without, type OffsetRange } from '#kafka/client/offset-ranges.js';
import { MIN_FILTERED_OFFSETS } from '#kafka/contracts/activity.contracts.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { within } from '#lib/async/wait.js';
import { boundedMap } from '#lib/collections/bounded-map.js';
import { messageOf } from '#lib/errors/message-of.js';
import { filterSetOf, type Block } from '../domain/block.js';
import { BlockStore, type Run } from '../persistence/block.store.js';

const ANSWER_WITHIN_MS = 3_000;
/** After a failure, lookups read the topic for this long without asking Postgres. */
const RETRY_AFTER_MS = 10_000;
/** If so many topics fail in a row, all pause. Otherwise a search would wait for each in turn. */
const TOPICS_OF_OUTAGE = 3;
const ALL_TOPICS = '*';
const WAKE_EVERY_MS = 60_000;
const PARALLEL_CHECKS = 16;
const REMEMBERED_EPOCHS = 20_000;

/** Says where in a topic an event may be (ADR 281). A term is one of an event's `termsOf`. */
@Injectable()
export class BlockFilters {
  /** The filter sets that were searched since the builder last stored them. */
  readonly searched = new Set<string>();
  /** The builder sets it, to learn of a large topic without filters. */
  onUnfiltered = (): void => undefined;
  private readonly logger = new Logger('BlockFilters');
  private readonly epochEnds = boundedMap<number>(REMEMBERED_EPOCHS);
  private readonly failedInRow = new Set<string>();
  private readonly paused = new LRUCache<string, true>({ max: 1_000, ttl: RETRY_AFTER_MS });
  private readonly wokenFor = new LRUCache<string, true>({ max: 1_000, ttl: WAKE_EVERY_MS });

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
   * @param mayBeKey a search for keys must set it, to get the blocks with undecoded keys too
   */
  async narrow(
    topic: TopicDescription,
    ranges: readonly OffsetRange[],
    term: string,
    { mayBeKey = false } = {},
  ): Promise<OffsetRange[]> {
    const set = this.setOf(topic);
    this.searched.add(set);
    const isPaused = this.paused.has(topic.id) || this.paused.has(ALL_TOPICS);
    if (isPaused || offsetsIn(ranges) < MIN_FILTERED_OFFSETS) return without(ranges, []);
    try {
      const late = () => new Error(`No answer within ${ANSWER_WITHIN_MS} ms.`);
      const decodes = mayBeKey && this.decoder.decodesKeys(topic.name);
      const lacking = this.store.lacking(set, ranges, term, decodes);
      const checked = lacking.then((runs) => this.validParts(topic, runs));
      const excluded = await within(ANSWER_WITHIN_MS, checked, late);
      this.failedInRow.clear();
      if (excluded.length === 0 && !this.wokenFor.has(set)) {
        this.wokenFor.set(set, true);
        this.onUnfiltered();
      }
      return without(ranges, excluded);
    } catch (error) {
      const isOutage = this.failedInRow.add(topic.id).size >= TOPICS_OF_OUTAGE;
      this.paused.set(isOutage ? ALL_TOPICS : topic.id, true);
      const where = isOutage ? 'all topics' : topic.name;
      this.logger.warn(`Lookups in ${where} read the whole log for now: ${messageOf(error)}`);
      return without(ranges, []);
    }
  }

  /** The set of filters that fits the way in which this process now reads a topic. */
  setOf({ id, name }: Pick<TopicDescription, 'id' | 'name'>): string {
    return filterSetOf(
      id,
      this.log.headerModeOf(name) === 'ignore',
      this.log.attributeSourcesOf(name),
    );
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

  private async validParts(topic: TopicDescription, runs: readonly Run[]) {
    const limit = pLimit(PARALLEL_CHECKS);
    const epochs = Map.groupBy(runs, ({ partition, leaderEpoch }) => `${partition}/${leaderEpoch}`);
    const parts = [...epochs.values()].map(async (ofEpoch) => {
      const end = await limit(() => this.validUntil(topic, ofEpoch[0]!));
      return ofEpoch.map((run) => ({ ...run, to: Math.min(run.to, end) }));
    });
    return (await Promise.all(parts)).flat();
  }
}

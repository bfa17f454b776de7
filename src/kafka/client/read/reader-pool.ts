import { isDeepStrictEqual } from 'node:util';

import { HAS_SMALL_MEMORY } from '#lib/quota/small-memory.js';
import { attributeRulesOf, type AttributeSources } from '#model/topics/attribute-sources.js';
import type { HeaderMode } from '#model/topics/topic-state.js';
import type { OffsetLookup } from '../admin/offset-lookup.js';
import type { LogAdmin, PartitionReader, PartitionReadOptions } from '../event-log.js';
import { LogTopicGone, LogUnavailable, type LogUnreadable } from '../log.errors.js';
import type { PartitionAddress } from '../protocol/partition-address.js';
import { ChunkCache } from './chunk-cache.js';
import { DamageCheck } from './damage-check.js';
import { DirectRead } from './direct-read.js';
import type { Fetcher, Leader } from './fetcher.js';
import { PulledReader, type ReaderHome } from './pulled-reader.js';
import { SharedPartition, type ReaderPosition } from './shared-partition.js';
import { TailFetcher } from './tail-fetcher.js';
import { topicInfo } from './topic-info.js';
import type { UnreadableRanges } from './unreadable-ranges.js';

const CACHE_BYTES = (HAS_SMALL_MEMORY ? 8 : 64) * 1024 * 1024;

const nameOf = ({ topicId, partition }: PartitionAddress): string => `${topicId}/${partition}`;

/** All readers of the process. They share partitions, a cache, and a tail fetcher per broker. */
export class ReaderPool implements ReaderHome {
  private readonly cache = new ChunkCache(CACHE_BYTES);
  private readonly partitions = new Map<string, SharedPartition>();
  private readonly tails = new Map<number, TailFetcher>();
  private readonly leaders = new WeakMap<SharedPartition, Leader>();
  private readonly headerModes = new Map<string, HeaderMode>();
  private readonly sources = new Map<string, AttributeSources | undefined>();
  private readonly directRead: DirectRead;
  private closed = false;

  constructor(
    private readonly fetcher: Fetcher,
    offsets: OffsetLookup,
    admin: Pick<LogAdmin, 'topicConfigs'>,
    private readonly unreadable: UnreadableRanges,
  ) {
    const damageCheck = new DamageCheck(fetcher, topicInfo(offsets, admin));
    this.directRead = new DirectRead(fetcher, offsets, damageCheck);
  }

  open(options: PartitionReadOptions): PartitionReader {
    return new PulledReader(options, this);
  }

  headerModeOf(topic: string): HeaderMode {
    return this.headerModes.get(topic) ?? 'check';
  }

  attributeSourcesOf(topic: string): AttributeSources | undefined {
    return this.sources.get(topic);
  }

  setHeaderMode(topic: string, mode: HeaderMode, sources?: AttributeSources): void {
    const isSame = isDeepStrictEqual(sources, this.sources.get(topic));
    if (isSame && mode === this.headerModeOf(topic)) return;
    this.sources.set(topic, sources);
    this.headerModes.set(topic, mode);
    // A fetched record never changes, so later readers must not find it in the cache.
    for (const { address, chunks } of this.partitions.values())
      if (address.topic === topic) chunks.clear();
  }

  get openPartitions(): number {
    return this.partitions.size;
  }

  /** Counts a reader from its first `next` on. */
  get openReaders(): number {
    return this.partitions.values().reduce((open, shared) => open + shared.readerCount, 0);
  }

  close(): void {
    this.closed = true;
    for (const shared of this.partitions.values()) shared.leaveTail();
  }

  async partitionOf(options: PartitionReadOptions): Promise<SharedPartition> {
    if (this.closed) throw new LogUnavailable('The log is closed.');
    const { topic, partition } = options;
    const topicId = options.topicId ?? (await this.fetcher.topicId(topic));
    if (topicId === undefined) throw new LogTopicGone(`Topic ${topic} does not exist.`);
    const headerMode = () => this.headerModeOf(topic);
    const attributeRules = () => attributeRulesOf(this.sources.get(topic), { topicId, partition });
    const address = { topic, topicId, partition, headerMode, attributeRules };
    let shared = this.partitions.get(nameOf(address));
    // New readers check again whether the topic exists: the broker's information may have been old.
    if (shared === undefined || shared.gone !== undefined) {
      shared = new SharedPartition(address, this.cache.partition(), (offset, range) =>
        this.directRead.read(address, offset, range),
      );
      this.partitions.set(nameOf(address), shared);
    }
    return shared;
  }

  async followTail(shared: SharedPartition): Promise<void> {
    try {
      const leader = await this.fetcher.locate(shared.address);
      if (this.leaders.get(shared)?.broker !== leader.broker) this.removeFromTail(shared);
      this.leaders.set(shared, leader);
      this.tail(leader.broker).add(shared);
    } catch {
      // The readers then read directly, and get the error there.
      shared.leaveTail();
    }
  }

  leave(shared: SharedPartition, reader: ReaderPosition): void {
    shared.detach(reader);
    if (shared.readerCount > 0) return;
    shared.joined = false;
    shared.chunks.clear();
    this.removeFromTail(shared);
    const name = nameOf(shared.address);
    if (this.partitions.get(name) === shared) this.partitions.delete(name);
  }

  onUnreadable(error: LogUnreadable): void {
    this.unreadable.add(error);
  }

  private removeFromTail(shared: SharedPartition): void {
    const leader = this.leaders.get(shared);
    if (leader !== undefined) this.tails.get(leader.broker)?.remove(shared);
  }

  private tail(broker: number): TailFetcher {
    const epochOf = (shared: SharedPartition) => this.leaders.get(shared)?.leaderEpoch ?? -1;
    return this.tails.getOrInsertComputed(
      broker,
      (id) => new TailFetcher(id, this.fetcher, epochOf),
    );
  }
}

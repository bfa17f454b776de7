import type { LimitReports } from '../limit-reports.js';
import { bytesOfEntry, type Change, type KeyValueLog } from '../storage/key-value-log.js';
import type { CommitOrder } from './commit-order.js';
import { isOfCurrentTopic, type TopicIdOf } from './topic-identity.js';

/** A committed offset of a consumer group. */
export interface CommittedOffset {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
  /** Milliseconds since the epoch. */
  readonly committedAt: number;
  readonly topicId: string;
  /** Position in the order of all commits. New offsets have none yet. */
  readonly order?: number;
}

export interface PartitionOffset extends CommittedOffset, TopicPartition {}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** What the offsets need besides their log. */
export interface CommittedOffsetsOptions {
  /** Approximate memory for all offsets, in bytes. Commits that need more are rejected. */
  readonly maxBytes: number;
  readonly order: CommitOrder;
  readonly topicIdOf: TopicIdOf;
  readonly reports: LimitReports;
}

type OffsetsOfGroup = Map<string, Map<number, CommittedOffset>>;

const KIND = 'offset';
/** More than all numbers of an offset need, so that an update never needs more memory. */
const NUMBERS_BYTES = 64;

/** Memory that an offset adds: only new ones and longer metadata need any. */
export function growthOf(
  key: string,
  value: CommittedOffset,
  former: CommittedOffset | undefined,
): number {
  if (former) return Math.max(0, storedLength(value.metadata) - storedLength(former.metadata));
  return bytesOfEntry(key, JSON.stringify(value)) + NUMBERS_BYTES;
}

/** The length as JSON, where some characters take six. */
const storedLength = (metadata: string): number => JSON.stringify(metadata).length;

/** The committed offsets of all groups, in a compacted log and in memory. */
export class CommittedOffsets {
  private readonly groups = new Map<string, OffsetsOfGroup>();
  /** The last unfinished write of each key. */
  private readonly pendingWrites = new Map<string, Promise<void>>();

  constructor(
    private readonly log: KeyValueLog,
    private readonly options: CommittedOffsetsOptions,
  ) {
    const stale: string[] = [];
    for (const [key, value] of log.entries()) {
      const [kind, group, topic, partition] = JSON.parse(key) as [string, string, string, number];
      if (kind !== KIND) continue;
      const offset = { topic, partition, ...(JSON.parse(value) as CommittedOffset) };
      options.order.seen(offset.order);
      if (!this.remember(group, offset)) stale.push(key);
    }
    // They are gone from memory; the log may follow later.
    void log.forget(stale);
  }

  /** Groups with at least one offset. */
  groupIds(): IterableIterator<string> {
    return this.groups.keys();
  }

  get groupCount(): number {
    return this.groups.size;
  }

  has(group: string): boolean {
    return this.groups.has(group);
  }

  get(group: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.groups.get(group)?.get(topic)?.get(partition);
  }

  all(group: string): readonly PartitionOffset[] {
    return [...(this.groups.get(group) ?? [])].flatMap(([topic, partitions]) =>
      [...partitions].map(([partition, offset]) => ({ topic, partition, ...offset })),
    );
  }

  /** Offsets of a group that have no unfinished write. */
  withoutPendingWrite(group: string): readonly PartitionOffset[] {
    return this.all(group).filter((one) => !this.pendingWrites.has(keyOf(group, one)));
  }

  /** Whether a commit of a group is unfinished, even one of a partition that is new to it. */
  hasPendingWrite(group: string): boolean {
    const prefix = `${JSON.stringify([KIND, group]).slice(0, -1)},`;
    return [...this.pendingWrites.keys()].some((key) => key.startsWith(prefix));
  }

  /**
   * Stores all offsets or none. They become visible once they are stored.
   * @throws MemoryLimitExceeded if new offsets would need too much memory; StorageError
   */
  async commit(group: string, offsets: readonly PartitionOffset[]): Promise<void> {
    if (offsets.length === 0) return;
    const ordered = offsets.map((one) => ({ ...one, order: this.options.order.next() }));
    const growth = this.requireRoom(group, ordered);
    await this.store(group, ordered, (changes) =>
      this.log.writeWithin(this.options.maxBytes, growth, changes),
    );
  }

  /**
   * Stores the offsets of a committed transaction without a limit, but never over later commits.
   * @param offsets returns those that are still to commit: some may be deleted in the meantime
   * @throws StorageError
   */
  async commitDecided(group: string, offsets: () => readonly PartitionOffset[]): Promise<void> {
    const isNewer = (one: PartitionOffset): boolean =>
      (this.get(group, one.topic, one.partition)?.order ?? 0) <= (one.order ?? 0);
    for (;;) {
      const left = offsets().filter(isNewer);
      const waits = left.map((one) => this.pendingWrites.get(keyOf(group, one)));
      if (waits.every((wait) => wait === undefined)) {
        return left.length === 0
          ? undefined
          : this.store(group, left, (changes) => this.log.write(changes));
      }
      await Promise.allSettled(waits);
    }
  }

  /** Checks that there is memory for offsets, and returns how much. @throws MemoryLimitExceeded */
  requireRoom(group: string, offsets: readonly PartitionOffset[]): number {
    const { maxBytes, reports } = this.options;
    const growth = this.growthBy(group, offsets);
    if (this.log.missingBytes(growth, maxBytes) > 0) reports.refused('maxOffsetBytes', group);
    this.log.requireRoom(growth, maxBytes);
    return growth;
  }

  /** @param more changes to make in the same step */
  async remove(
    group: string,
    partitions: readonly TopicPartition[],
    more: readonly Change[] = [],
  ): Promise<void> {
    const changes = partitions.map((one) => [keyOf(group, one), null] as const);
    await this.log.write([...changes, ...more]);
    for (const { topic, partition } of partitions) this.drop(group, topic, partition);
  }

  /** Removes a deleted topic from all groups. Its id marks unfinished writes as outdated. */
  async removeTopic(topic: string): Promise<void> {
    const keys: string[] = [];
    for (const [group, offsets] of this.groups) {
      for (const partition of offsets.get(topic)?.keys() ?? []) {
        keys.push(keyOf(group, { topic, partition }));
        this.drop(group, topic, partition);
      }
    }
    await this.log.forget(keys);
  }

  private growthBy(group: string, offsets: readonly PartitionOffset[]): number {
    return offsets.reduce((sum, one) => {
      const former = this.get(group, one.topic, one.partition);
      return sum + growthOf(keyOf(group, one), one, former);
    }, 0);
  }

  private async store(
    group: string,
    offsets: readonly PartitionOffset[],
    write: (changes: readonly Change[]) => Promise<void>,
  ): Promise<void> {
    const entries = offsets.map((one) => {
      const { topic: _, partition: __, ...value } = one;
      return { one, key: keyOf(group, one), value: JSON.stringify(value) };
    });
    const writing = write(entries.map(({ key, value }) => [key, value] as const));
    for (const { key } of entries) this.pendingWrites.set(key, writing);
    try {
      await writing;
    } finally {
      for (const { key } of entries) {
        if (this.pendingWrites.get(key) === writing) this.pendingWrites.delete(key);
      }
    }
    // A later write or removal may already have replaced it.
    const last = entries.filter(({ key, value }) => this.log.get(key) === value);
    const gone = last.filter(({ one }) => !this.remember(group, one));
    const keys = gone.map(({ key }) => key).filter((key) => !this.pendingWrites.has(key));
    await this.log.forget(keys);
  }

  /** Returns false if the topic no longer exists. */
  private remember(group: string, one: PartitionOffset): boolean {
    if (!isOfCurrentTopic(one, this.options.topicIdOf)) return false;
    const { topic, partition, ...offset } = one;
    const offsets = this.groups.getOrInsertComputed(group, () => new Map());
    const ofTopic = offsets.getOrInsertComputed(topic, () => new Map());
    ofTopic.set(partition, offset);
    return true;
  }

  private drop(group: string, topic: string, partition: number): void {
    const offsets = this.groups.get(group);
    const ofTopic = offsets?.get(topic);
    ofTopic?.delete(partition);
    if (ofTopic?.size === 0) offsets?.delete(topic);
    if (offsets?.size === 0) this.groups.delete(group);
  }
}

function keyOf(group: string, { topic, partition }: TopicPartition): string {
  return JSON.stringify([KIND, group, topic, partition]);
}

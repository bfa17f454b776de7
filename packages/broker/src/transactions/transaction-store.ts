import type { CommitOrder } from '../groups/commit-order.js';
import {
  growthOf,
  type PartitionOffset,
  type TopicPartition,
} from '../groups/committed-offsets.js';
import { isOfCurrentTopic, type TopicIdOf } from '../groups/topic-identity.js';
import type { LimitReports } from '../limit-reports.js';
import { bytesOfEntry, type KeyValueLog } from '../storage/key-value-log.js';
import { MemoryLimitExceeded } from '../storage/storage.errors.js';
import { isSettled, type Transaction } from './transaction.js';

const STATE = 'transaction';
const OFFSET = 'pending-offset';

/** An offset that a transaction will commit for a group. */
export interface PendingOffset extends PartitionOffset {
  readonly group: string;
}

/** What the store needs besides its log. */
export interface StoreOptions {
  /** Approximate memory in bytes. Changes that need more are rejected, unless idle ids make room. */
  readonly maxBytes: number;
  /** Transactional ids, with the same rule. */
  readonly maxIds: number;
  /** Whether a request for this id is running or waiting. */
  readonly hasRequest: (transactionalId: string) => boolean;
  readonly reports: LimitReports;
  readonly order: CommitOrder;
  readonly topicIdOf: TopicIdOf;
}

/** All transactions and their pending offsets, in a compacted log and in memory. */
export class TransactionStore {
  /** In the order of their last change, so that the oldest need no search. */
  private readonly transactions = new Map<string, Transaction>();
  private readonly ids = new Map<number, string>();
  private readonly pending = new Map<string, Map<string, PendingOffset>>();
  /** How many transactions each offset is pending in. */
  private readonly pendingCounts = new Map<string, number>();
  /** How many pending offsets each group has. */
  private readonly pendingOfGroups = new Map<string, number>();
  /** New ids whose write is unfinished. They already count against the limit. */
  private readonly arriving = new Set<string>();

  constructor(
    private readonly log: KeyValueLog,
    private readonly options: StoreOptions,
  ) {
    const stale: string[] = [];
    const stored: Transaction[] = [];
    for (const [key, value] of log.entries()) {
      const [kind, transactionalId] = JSON.parse(key) as [string, string];
      if (kind === STATE) stored.push(JSON.parse(value) as Transaction);
      else {
        const one = JSON.parse(value) as PendingOffset;
        options.order.seen(one.order);
        if (this.isCurrent(one)) this.rememberPending(transactionalId, key, one);
        else stale.push(key);
      }
    }
    for (const one of stored.sort((a, b) => a.updatedAt - b.updatedAt)) this.show(one);
    // They are gone from memory; the log may follow later.
    void log.forget(stale);
  }

  get size(): number {
    return this.transactions.size;
  }

  all(): readonly Transaction[] {
    return [...this.transactions.values()];
  }

  get(transactionalId: string): Transaction | undefined {
    return this.transactions.get(transactionalId);
  }

  /** The transaction of a producer id. */
  byProducer(producerId: number): Transaction | undefined {
    const transactionalId = this.ids.get(producerId);
    return transactionalId === undefined ? undefined : this.transactions.get(transactionalId);
  }

  /** Stores a transaction. It becomes visible once it is stored. */
  async save(transaction: Transaction): Promise<void> {
    await this.log.write([[stateKey(transaction.transactionalId), json(transaction)]]);
    this.show(transaction);
  }

  /** The same if it needs more memory. @throws MemoryLimitExceeded, StorageError */
  async saveMore(transaction: Transaction): Promise<void> {
    const { transactionalId } = transaction;
    const key = stateKey(transactionalId);
    const value = json(transaction);
    const former = this.log.get(key);
    const present = former === undefined ? 0 : bytesOfEntry(key, former);
    const growth = Math.max(0, bytesOfEntry(key, value) - present);
    this.makeRoom(transactionalId, growth);
    if (former === undefined) this.arriving.add(transactionalId);
    try {
      await this.log.writeWithin(this.options.maxBytes, growth, [[key, value]]);
    } finally {
      this.arriving.delete(transactionalId);
    }
    this.show(transaction);
  }

  /** Makes a transaction visible without storing it: nothing more may join one that ends. */
  show(transaction: Transaction): void {
    const former = this.transactions.get(transaction.transactionalId);
    if (former !== undefined) this.drop(former);
    this.transactions.set(transaction.transactionalId, transaction);
    this.ids.set(transaction.producerId, transaction.transactionalId);
  }

  /** Pending offsets of a group. A new topic gets none from a deleted one with the same name. */
  offsetsOf(transactionalId: string, group: string): readonly PartitionOffset[] {
    const all = [...(this.pending.get(transactionalId)?.values() ?? [])];
    const current = all.filter((one) => one.group === group && this.isCurrent(one));
    return current.map((one) => {
      const { group: _, ...offset } = one;
      return offset;
    });
  }

  /** Whether an open transaction will commit this offset. */
  hasPending(group: string, topic: string, partition: number): boolean {
    return this.pendingCounts.has(partitionKeyOf({ group, topic, partition }));
  }

  /** Whether an open transaction will commit any offset of a group. */
  hasPendingOf(group: string): boolean {
    return this.pendingOfGroups.has(group);
  }

  /** Adds pending offsets, visible at once. @throws MemoryLimitExceeded, StorageError */
  async addOffsets(transactionalId: string, added: readonly PendingOffset[]): Promise<void> {
    const offsets = added
      .filter((one) => this.isCurrent(one))
      .map((one) => ({ ...one, order: this.options.order.next() }));
    const former = this.pending.get(transactionalId);
    const entries = offsets.map((one) => {
      const key = offsetKey(transactionalId, one);
      return { key, one, before: former?.get(key) };
    });
    const growth = entries.reduce(
      (sum, { key, one, before }) => sum + growthOf(key, one, before),
      0,
    );
    const changes = entries.map(({ key, one }) => [key, json(one)] as const);
    this.makeRoom(transactionalId, growth);
    const writing = this.log.writeWithin(this.options.maxBytes, growth, changes);
    for (const { key, one } of entries) this.rememberPending(transactionalId, key, one);
    try {
      await writing;
    } catch (error) {
      for (const { key, one, before } of entries) {
        // Its topic or group may have been deleted in the meantime.
        if (this.pending.get(transactionalId)?.get(key) !== one) continue;
        if (before) this.rememberPending(transactionalId, key, before);
        else this.forgetPending(transactionalId, key);
      }
      throw error;
    }
    // Their topic or group was deleted in the meantime.
    const present = this.pending.get(transactionalId);
    const gone = entries.filter(({ key, one }) => present?.get(key) !== one);
    await this.log.forget(gone.map(({ key }) => key));
  }

  /** Removes the pending offsets of a deleted topic: a new topic may get its name. */
  forgetTopic(topic: string): Promise<void> {
    return this.log.forget(this.forgetWhere((one) => one.topic === topic));
  }

  /** Removes the pending offsets of a deleted group. @throws StorageError if the log lags behind */
  forgetGroup(group: string): Promise<void> {
    return this.log.delete(this.forgetWhere((one) => one.group === group));
  }

  /** Removes the pending offsets of some partitions. @throws StorageError */
  forgetOffsets(group: string, partitions: readonly TopicPartition[]): Promise<void> {
    const partitionKeys = new Set(partitions.map((one) => partitionKeyOf({ group, ...one })));
    return this.log.delete(this.forgetWhere((one) => partitionKeys.has(partitionKeyOf(one))));
  }

  /** Returns the removed keys. */
  private forgetWhere(isGone: (one: PendingOffset) => boolean): readonly string[] {
    const keys: string[] = [];
    for (const [transactionalId, offsets] of this.pending) {
      for (const [key, one] of offsets) {
        if (!isGone(one)) continue;
        keys.push(key);
        this.forgetPending(transactionalId, key);
      }
    }
    return keys;
  }

  /** Stores the end of a transaction, and removes its pending offsets in the same step. */
  async saveEnd(transaction: Transaction): Promise<void> {
    const { transactionalId } = transaction;
    const keys = [...(this.pending.get(transactionalId)?.keys() ?? [])];
    await this.log.write([
      ...keys.map((key) => [key, null] as const),
      [stateKey(transactionalId), json(transaction)],
    ]);
    for (const key of keys) this.forgetPending(transactionalId, key);
    this.show(transaction);
  }

  async remove(transaction: Transaction): Promise<void> {
    await this.log.write([[stateKey(transaction.transactionalId), null]]);
    this.drop(transaction);
  }

  async clean(): Promise<void> {
    await this.log.cleanOnce();
  }

  close(): Promise<void> {
    return this.log.close();
  }

  /**
   * Forgets the oldest idle ids until a change fits, or none if it cannot fit. Some clients take a
   * new id for each transaction, and would otherwise lock out all others until their ids expire.
   * Write the change in the same turn, so that no other request takes the room.
   * @throws MemoryLimitExceeded
   */
  private makeRoom(transactionalId: string, growth: number): void {
    const { maxIds, maxBytes, hasRequest, reports } = this.options;
    const isNew = !this.transactions.has(transactionalId);
    const excessIds = isNew ? this.size + this.arriving.size + 1 - maxIds : 0;
    let missingBytes = this.log.missingBytes(growth, maxBytes);
    if (excessIds <= 0 && missingBytes === 0) return;
    const oldest: Transaction[] = [];
    for (const one of this.transactions.values()) {
      if (oldest.length >= excessIds && missingBytes <= 0) break;
      if (!isSettled(one) || hasRequest(one.transactionalId)) continue;
      oldest.push(one);
      missingBytes -= bytesOfEntry(stateKey(one.transactionalId), json(one));
    }
    if (oldest.length < excessIds || missingBytes > 0) {
      reports.refused(oldest.length < excessIds ? 'maxIds' : 'transactionBytes', transactionalId);
      throw new MemoryLimitExceeded('Too few transactional ids are idle to make room.');
    }
    for (const one of oldest) {
      this.drop(one);
      reports.forgotId(one.transactionalId);
    }
    // No need to wait: an id that a crash brings back is still idle, and goes the next time.
    void this.log.forget(oldest.map((one) => stateKey(one.transactionalId)));
  }

  private drop({ transactionalId, producerId }: Transaction): void {
    this.transactions.delete(transactionalId);
    this.ids.delete(producerId);
  }

  private isCurrent(one: PendingOffset): boolean {
    return isOfCurrentTopic(one, this.options.topicIdOf);
  }

  private rememberPending(transactionalId: string, key: string, one: PendingOffset): void {
    const offsets = this.pending.getOrInsertComputed(transactionalId, () => new Map());
    if (!offsets.has(key)) this.countPending(one, 1);
    offsets.set(key, one);
  }

  private forgetPending(transactionalId: string, key: string): void {
    const offsets = this.pending.get(transactionalId);
    const one = offsets?.get(key);
    if (one === undefined) return;
    offsets!.delete(key);
    if (offsets!.size === 0) this.pending.delete(transactionalId);
    this.countPending(one, -1);
  }

  private countPending(one: PendingOffset, by: 1 | -1): void {
    count(this.pendingCounts, partitionKeyOf(one), by);
    count(this.pendingOfGroups, one.group, by);
  }
}

function count(counts: Map<string, number>, key: string, by: 1 | -1): void {
  const next = (counts.get(key) ?? 0) + by;
  if (next === 0) counts.delete(key);
  else counts.set(key, next);
}

const json = (value: object): string => JSON.stringify(value);

const stateKey = (transactionalId: string): string => JSON.stringify([STATE, transactionalId]);

type OffsetPlace = Pick<PendingOffset, 'group' | 'topic' | 'partition'>;

const partitionKeyOf = ({ group, topic, partition }: OffsetPlace): string =>
  JSON.stringify([group, topic, partition]);

const offsetKey = (transactionalId: string, { group, topic, partition }: OffsetPlace): string =>
  JSON.stringify([OFFSET, transactionalId, group, topic, partition]);

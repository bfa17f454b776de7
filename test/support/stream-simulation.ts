/** Plays everything around one stream reader: log, leases, commits, filters and gaps. */
import { setImmediate as turn } from 'node:timers/promises';

import type { EventLog, LogSlice, PartitionReadOptions } from '#kafka/client/event-log.js';
import { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import type { MatchedPosition } from '#kits/subscriptions/domain/subscription-matcher.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import type { EventPosition } from '#model/events/event-envelope.js';
import type { FilterRevision, SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { decodeCursor, encodeCursor } from '#modules/streams/domain/cursor.js';
import { commitOfSkipped } from '#modules/streams/domain/skipped.js';
import type { GapStore, MetGap } from '#modules/streams/persistence/gap.store.js';
import type { Grant } from '#modules/streams/persistence/lease.store.js';
import type { ItemSink } from '#modules/streams/reading/reader-items.js';
import { Reader } from '#modules/streams/reading/reader.js';
import type { Decoder } from '#modules/streams/reading/record-events.js';
import { startAtCursor, type StartingPoint } from '#modules/streams/reading/starting-point.js';
import { defaultStreamLimits } from '#modules/streams/reading/stream-limits.js';
import type { TopicWatch } from '#modules/streams/reading/topic-watch.js';
import {
  FakePartition,
  SLICE_RECORDS,
  type Partition,
  type SliceWait,
  type Type,
} from './fake-partition.js';

export const PARTITIONS: readonly Partition[] = [0, 1];
const limits = { ...defaultStreamLimits, maxSliceRecords: SLICE_RECORDS };
const filterOf = (type: Type) => ({ exact: { type } });

/** Everything around one reader: what the log, Postgres and other processes hold. */
export class StreamSimulation {
  readonly log = PARTITIONS.map((partition) => new FakePartition(partition));
  readonly epochs = [1, 1];
  readonly soughtEpochs = [0, 0];
  readonly committed: (MatchedPosition | null)[] = [null, null];
  readonly gaps: MetGap[] = [];
  /** Positions of events that reached the client, and when first: the number of the cursor. */
  readonly handedOut = new Map<string, number>();
  readonly emitted: string[] = [];
  /** Highest offset since a partition was last turned back. */
  readonly reached = [-1, -1];
  filters: readonly FilterRevision[] = [{ number: 1, from: {}, filter: filterOf('a') }];
  paused = false;
  /** Whether the reader's process must doubt its leases. */
  readonly leases = { stale: false };
  held: readonly Partition[] = PARTITIONS;
  /** Whether the topic decodes. Every other record then waits for its schema. */
  decodes = false;
  private readonly resolved = new WeakSet<object>();
  private readonly registry: Decoder = {
    decodes: () => this.decodes,
    resolveCached: (records) => records.findIndex((record) => !this.isResolved(record)),
    resolveNext: async (record) => {
      await turn();
      this.resolved.add(record);
    },
    eventOf: (record) => {
      if (!this.isResolved(record)) throw new Error(`${record.offset} is not resolved`);
      return fromRecord(record);
    },
    errorOf: () => undefined,
  };
  reader = this.open(undefined);

  get state(): SubscriptionState {
    const at = '2026-01-01T00:00:00Z';
    const { filters, paused } = this;
    const fixed = { uid: 'u', id: 's', topic: 't', topicUid: 'tu', kafkaTopicId: 'k' } as const;
    const life = { status: paused ? 'paused' : 'active', reason: null, since: at } as const;
    return {
      ...fixed,
      ...life,
      kind: 'stream',
      tenant: null,
      recordHeaders: [],
      settings: null,
      start: {},
      filters,
      createdAt: at,
    };
  }

  open(startingPoint: StartingPoint | undefined): Reader {
    const services = {
      limits,
      leases: this.leases,
      topics: {} as TopicWatch,
      reporter: { countDelivered: () => undefined },
      counts: new DeliveryCounts(),
      decoder: this.registry,
      decoding: {
        waits: () => undefined,
        goesOn: () => undefined,
        undecodable: () => undefined,
        skipped: () => undefined,
        transformed: () => undefined,
        unshaped: () => undefined,
      },
      gaps: { record: (met: MetGap) => this.recordGap(met) } as unknown as GapStore,
      log: {
        read: (position: PartitionReadOptions) => this.read(position.partition, position.offset),
        admin: { epochEnd: async () => undefined },
      } as unknown as EventLog,
    };
    const reader = new Reader(services, this.state, { id: 'r', keyUid: 'key', startingPoint }, 'k');
    this.turnedBack();
    reader.acquire(this.grants());
    return reader;
  }

  append(to: Partition, types: readonly Type[]): void {
    for (const type of types) this.log[to]!.append(type);
  }

  share(held: readonly Partition[]): void {
    for (const partition of PARTITIONS)
      if (!this.held.includes(partition) || !held.includes(partition)) this.epochs[partition]! += 1;
    this.held = held;
    this.turnedBack();
    this.reader.release(this.grants());
    this.reader.acquire(this.grants());
  }

  change(type: Type): void {
    const from = Object.fromEntries(
      this.log.map(({ partition, types }) => [partition, types.length]),
    );
    const number = this.filters.length + 1;
    this.filters = [...this.filters, { number, from, filter: filterOf(type) }];
  }

  hear(): void {
    this.turnedBack();
    this.reader.update(this.state);
  }

  /** What PositionStore does. */
  commit(text: string): void {
    const { topicId, filterRevision, positions } = decodeCursor(text);
    for (const { partition, offset, epoch } of positions) {
      const present = this.committed[partition];
      if (epoch !== this.epochs[partition] || (present && present.offset >= offset)) continue;
      this.committed[partition] = { topicId, offset, filterRevision };
    }
  }

  /** What SkipCommitter does. @throws if it would pass an event that its reader's filter matches */
  commitSkipped(): void {
    const { skipped } = this.reader;
    const commit = commitOfSkipped(skipped, this.committed);
    for (const { partition, offset, epoch } of commit.positions) {
      if (epoch !== this.epochs[partition]) continue;
      for (let each = this.committed[partition]?.offset ?? 0; each < offset; each += 1)
        if (this.isWanted(skipped.subscription.filters, partition, each))
          throw new Error(`${partition}/${each} was committed for the client`);
    }
    this.commit(encodeCursor({ ...commit, subscriptionUid: 'u', readerId: 'r' }));
  }

  /** The client comes back with a cursor. */
  resume(text: string): void {
    this.reader.end('closed');
    this.standAt(text);
    this.reader = this.open(startAtCursor(decodeCursor(text)));
  }

  /** The client polls on with a cursor. */
  rewind(text: string): void {
    this.standAt(text);
    this.turnedBack();
    this.reader.rewindTo(decodeCursor(text));
  }

  /** Another reader has a partition for a moment, unnoticed by this one. */
  interrupt(partition: Partition): void {
    if (this.held.includes(partition)) this.epochs[partition]! += 2;
    this.share(this.held);
  }

  /** A user moves the subscription in one partition. */
  seek(partition: Partition, offset: number): void {
    this.epochs[partition]! += 1;
    this.soughtEpochs[partition] = this.epochs[partition]!;
    this.committed[partition] = { topicId: 'k', offset, filterRevision: this.filters.length };
    this.log[partition]!.types.forEach((_, each) => {
      const position = `${partition}/${each}`;
      if (each < offset) this.handedOut.set(position, 0);
      else this.handedOut.delete(position);
    });
    this.share(this.held);
  }

  async pull(maxEvents: number, waitMs = 0): Promise<number> {
    const sink: ItemSink = {
      event: (_, position, cursor) => this.receive(position, cursor.toString()),
      control: ({ cursor }) => void this.emitted.push(cursor),
    };
    const pulled = await this.reader.pull(sink, { maxEvents, maxBytes: 1e6, waitMs });
    this.emitted.push(pulled.cursor);
    return pulled.count;
  }

  /** Pulls until a gap was told. */
  async waitForGap(): Promise<void> {
    this.turnedBack();
    const told = this.gaps.length + 1;
    while (this.gaps.length < told) await this.pull(1, 20);
    await this.pull(1, 20);
  }

  /** Pulls until the cursor stands at the end of the log, filtered events included; commits it. */
  async readToEnd(): Promise<void> {
    for (let tries = 0; tries < 200; tries += 1) {
      await turns(2);
      await this.pull(100);
      const { positions } = decodeCursor(this.reader.cursor);
      if (positions.every(({ partition, offset }) => offset === this.log[partition]!.types.length))
        break;
    }
    this.commit(this.reader.cursor);
  }

  /** Matching events that nobody was given although no gap covers them. */
  missing(): readonly string[] {
    return this.log.flatMap(({ partition, types }) =>
      types.flatMap((_, offset) => {
        const position = `${partition}/${offset}`;
        const isWanted = this.isWanted(this.filters, partition, offset);
        return isWanted && !this.handedOut.has(position) ? [position] : [];
      }),
    );
  }

  private isResolved(record: ReadRecord): boolean {
    return record.offset % 2 === 0 || this.resolved.has(record);
  }

  private isWanted(filters: readonly FilterRevision[], partition: number, offset: number): boolean {
    const valid = filters.findLast(({ from }) => offset >= (from[partition] ?? 0))!;
    const { type } = (valid.filter as { exact: { type: Type } }).exact;
    return type === this.log[partition]!.types[offset] && !this.inGap(partition, offset);
  }

  private receive({ partition, offset }: EventPosition, cursor: string): void {
    if (cursor !== this.reader.cursor) throw new Error(`${cursor} is not the reader's cursor`);
    if (offset <= this.reached[partition]!) throw new Error(`${partition}/${offset} came again`);
    this.reached[partition] = offset;
    const position = `${partition}/${offset}`;
    if (!this.handedOut.has(position)) this.handedOut.set(position, this.emitted.length);
    const named = decodeCursor(cursor).positions.find((each) => each.partition === partition);
    if (named!.offset <= offset) throw new Error(`${cursor} stands before ${offset}`);
    this.emitted.push(cursor);
  }

  /** What was handed out behind a cursor did not reach the client, unless it committed it. */
  private standAt(text: string): void {
    this.emitted.splice(this.emitted.lastIndexOf(text) + 1);
    for (const [position, at] of this.handedOut) {
      const [partition, offset] = position.split('/').map(Number) as [number, number];
      const committed = this.committed[partition]?.offset ?? 0;
      if (at >= this.emitted.length && offset >= committed) this.handedOut.delete(position);
    }
  }

  grants(): readonly Grant[] {
    return this.held.map((partition) => ({
      partition,
      epoch: this.epochs[partition]!,
      soughtEpoch: this.soughtEpochs[partition]!,
      position: this.committed[partition]!,
    }));
  }

  private turnedBack(): void {
    this.reached.fill(-1);
  }

  private async recordGap(met: MetGap): Promise<number | undefined> {
    await turn();
    if (this.epochs[met.partition] !== met.epoch) return undefined;
    this.gaps.push(met);
    if (['expired', 'unreadable'].includes(met.gap.reason)) return met.epoch;
    this.committed[met.partition] = { ...met.resumeAt, filterRevision: met.filterRevision };
    return (this.epochs[met.partition] = met.epoch + 1);
  }

  private inGap(partition: number, offset: number): boolean {
    return this.gaps.some(
      ({ partition: of, gap }) => of === partition && gap.from <= offset && offset < gap.to,
    );
  }

  private read(partition: number, offset: number): ReturnType<EventLog['read']> {
    let waiting: SliceWait = {};
    const slices = this.log[partition]!.slices(offset, () => waiting);
    const next = async (options: SliceWait = {}): Promise<LogSlice> => {
      waiting = options;
      const { value } = await slices.next();
      // Also when it was aborted in the last moment: a slice on its way may still arrive.
      return value as LogSlice;
    };
    return { topic: 't', partition, next, close: () => Promise.resolve() };
  }
}

/** Lets so many turns of the event loop go by. */
export const turns = async (count: number): Promise<void> => {
  for (let n = 0; n < count; n += 1) await turn();
};

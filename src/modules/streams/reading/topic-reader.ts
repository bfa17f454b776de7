import { Logger } from '@nestjs/common';

import type { EventLog } from '#kafka/client/event-log.js';
import { isOfTenant } from '#kits/schema-registry/is-of-tenant.js';
import { decodesFor } from '#kits/schema-registry/read-once.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import type { LogRecord } from '#model/log/log-record.js';
import { reconcile, type Gap, type LogState, type Reconciled } from '#model/log/position.js';
import { MovingCursor } from '../domain/moving-cursor.js';
import { encodeRange, rangeLayout, type PartitionRange } from '../domain/topic-range.js';
import type { BrowsedTopic } from './browse-start.js';
import { PartitionSource, type SourceOwner } from './partition-source.js';
import { Puller, type Collected } from './puller.js';
import type {
  ControlItem,
  EndReason,
  FoundEvent,
  ItemReader,
  ItemSink,
  Pulled,
  PullOptions,
  Budget,
} from './reader-items.js';
import { RecordEvents, type Decoder, type EventsOwner } from './record-events.js';
import { SourceSet } from './source-set.js';
import { sliceLimits, type StreamLimits } from './stream-limits.js';

/** The events that a topic reader delivers, and the key that opened it. */
export interface TopicReading {
  readonly keyUid: string;
  readonly topic: BrowsedTopic;
  readonly ranges: readonly PartitionRange[];
  /** The key's tenant. The records of others need no schema. */
  readonly tenant: string | null;
  /** Whether records stay as they are, even if the topic decodes them. */
  readonly raw: boolean;
  /** Returns undefined for a record that the client does not want, or may not see. */
  select(record: LogRecord, event: CloudEvent): FoundEvent | undefined;
}

/** A partition's source, and the offset at which it ends. */
interface Part {
  readonly source: PartitionSource;
  to: number;
}

/** Reads or follows a range of a topic. It has no subscription and no lease, and stores nothing. */
export class TopicReader implements ItemReader, SourceOwner, EventsOwner {
  ended: EndReason | undefined;
  private readonly logger = new Logger('TopicReader');
  private readonly parts = new Map<number, Part>();
  /** The sources that have not reached their end. */
  private readonly sources = new SourceSet();
  private readonly events: RecordEvents;
  private readonly notices: ControlItem[] = [];
  private readonly puller = new Puller(this, (sink, budget) => this.collect(sink, budget));

  constructor(
    private readonly log: EventLog,
    private readonly limits: StreamLimits,
    private readonly decoder: Decoder,
    private readonly reading: TopicReading,
  ) {
    this.events = new RecordEvents(decoder, this);
    this.add(reading.ranges);
  }

  get topicName(): string {
    return this.reading.topic.name;
  }

  get keyUid(): string {
    return this.reading.keyUid;
  }

  get cursor(): string {
    return encodeRange({ topicId: this.reading.topic.id, ranges: this.remaining() });
  }

  /** Starts to read the partitions that it does not have yet, and reports its range. */
  add(ranges: readonly PartitionRange[]): void {
    const added = ranges.filter(({ partition }) => !this.parts.has(partition));
    if (added.length === 0 || this.ended !== undefined) return;
    const { name: topic, id: topicId } = this.reading.topic;
    for (const { partition, from, to, leaderEpoch } of added) {
      const options = { topic, partition, ...sliceLimits(this.limits, ranges.length) };
      const position = { topicId, offset: from, leaderEpoch };
      const beginning = { position, unnamed: position, soughtEpoch: 0, notBefore: 0 };
      const source = new PartitionSource(this.log, options, 0, beginning, this);
      this.parts.set(partition, { source, to });
      if (from < to) this.sources.add(source);
    }
    const partitions = this.remaining().map(({ partition, from, to }) => ({
      partition,
      fromOffset: from,
      toOffset: to === Infinity ? null : to,
    }));
    this.announce('range', { partitions });
  }

  /** Reports a gap if the log now ends before a fixed range does. The reader would wait for ever. */
  cutAt(partition: number, logEnd: number): void {
    const part = this.parts.get(partition);
    if (part === undefined || part.to === Infinity || part.to <= logEnd) return;
    const toOffset = part.to;
    part.to = logEnd;
    this.announce('gap', { partition, fromOffset: logEnd, toOffset, reason: 'truncated' });
  }

  end(reason: EndReason): void {
    this.ended ??= reason;
    this.sources.dropAll();
    this.wake();
  }

  pull(sink: ItemSink, options: PullOptions): Promise<Pulled> {
    return this.puller.pull(sink, options);
  }

  wake(): void {
    this.puller.wake();
  }

  onFailure(partition: number, error: unknown): void {
    const { name } = this.reading.topic;
    this.logger.warn(`${name}: partition ${partition} cannot be read yet: ${messageOf(error)}`);
  }

  async onLost(
    source: PartitionSource,
    log: LogState | undefined,
  ): Promise<Reconciled | undefined> {
    if (log !== undefined) return reconcile(source.position, log);
    this.end('deleted');
    return undefined;
  }

  onGap(partition: number, { reason, from, to }: Gap): void {
    const end = this.parts.get(partition)!.to;
    if (reason === 'truncated' && end !== Infinity) this.cutAt(partition, from);
    else if (from < end)
      this.announce('gap', { partition, fromOffset: from, toOffset: Math.min(to, end), reason });
  }

  onWait(partition: number, error: unknown, isNew: boolean): void {
    if (!isNew) return;
    this.onFailure(partition, error);
    this.announce('waiting', { reason: 'registry-unavailable' });
  }

  private remaining(): readonly PartitionRange[] {
    return Array.from(this.parts.values(), ({ source, to }) => ({
      partition: source.partition,
      from: Math.min(source.position.offset, to),
      to,
      leaderEpoch: source.position.leaderEpoch,
    }));
  }

  private collect(sink: ItemSink, budget: Budget): Collected {
    const notices = this.notices.splice(0);
    for (const notice of notices) sink.control(notice);
    const cursor = new MovingCursor(this, rangeLayout);
    const { topic, tenant, raw } = this.reading;
    const eventOf = this.events.reading(
      decodesFor(this.decoder, { topic: topic.name, raw }),
      (record) =>
        record.offset < this.parts.get(record.partition)!.to && isOfTenant(tenant, record),
    );
    const { left, more } = this.sources.take(budget, eventOf, (record, event, source) => {
      const { partition, position: next } = source;
      const { to } = this.parts.get(partition)!;
      const found = record.offset < to ? this.reading.select(record, event) : undefined;
      if (found === undefined) return false;
      const after = cursor.at(partition, Math.min(next.offset, to), next.leaderEpoch);
      sink.event(found.event, found.position, after);
      return true;
    });
    for (const source of this.sources)
      if (source.position.offset >= this.parts.get(source.partition)!.to) this.sources.drop(source);
    if (this.sources.size === 0) this.end('complete');
    return { count: notices.length + budget.maxEvents - left.maxEvents, left, more };
  }

  private announce(name: ControlItem['name'], body: ControlItem['body']): void {
    this.notices.push({ name, body, cursor: this.cursor });
    this.wake();
  }
}

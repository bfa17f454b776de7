import type { EventToMatch } from '#kits/subscriptions/domain/subscription-matcher.js';
import type { EventSummary } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import { hasUniqueKey, joinsDuplicate, keyFieldsOf } from '#model/events/event-key.js';
import { messageId } from '#model/events/message-id.js';
import { priorityOf } from '#model/events/priority.js';
import type { OrderRules } from '#model/subscriptions/flow-settings.js';
import type { LogRecord, RecordHeader } from '#model/log/log-record.js';
import type { KeptRecord } from '../core/checkpoint.js';
import {
  type GroupedEvent,
  isUnique,
  orderKeyOf,
  partitionOrderKey,
  uniqueOrderKey,
} from '../core/order-key.js';
import type { Decoder, DeliverableEvent } from './ports.js';

type PositionedRecord = Omit<LogRecord, 'detach'> & Partial<Pick<LogRecord, 'detach'>> & ReadRecord;

/** Where a record is stored in Kafka. */
type Position = Pick<LogRecord, 'topic' | 'topicId' | 'partition' | 'offset'>;

/** A record and its event, which is parsed at the first access. `key` and `value` stay raw. */
export class ReadEvent implements DeliverableEvent, EventToMatch, KeptRecord {
  prepared: unknown;
  private known: CloudEvent | undefined;
  private isDetached = false;
  private jsonBytes: number | undefined;

  private constructor(
    readonly record: PositionedRecord,
    private id?: string,
    private readonly decoder?: Decoder,
  ) {}

  /**
   * The event of a record from the log.
   * @param decoder if given, decodes the payload to JSON. It must have resolved the record's schema
   *   before.
   */
  static of(record: LogRecord, decoder?: Decoder): ReadEvent {
    return new ReadEvent(record, undefined, decoder);
  }

  /**
   * The event of a delivery's record. If the record comes from the log, it may be parsed already.
   * If it comes from a row in `pending_records`, the event keeps the ids that it had at its first
   * failure.
   */
  static at(record: KeptRecord, position: Position): ReadEvent {
    if (record instanceof ReadEvent) return record;
    const { key, value, headers, timestamp, names } = record;
    const bytes = (key?.length ?? 0) + (value?.length ?? 0);
    const positioned = { key, value, headers, timestamp, bytes, leaderEpoch: -1, ...position };
    return new ReadEvent({ ...positioned, fallbackId: names?.eventId }, names?.messageId);
  }

  /**
   * Returns this record with its payload decoded to JSON, or with its raw bytes if `decoder` is
   * undefined. The decoder must have resolved the record's schema before.
   */
  decodedBy(decoder: Decoder | undefined): ReadEvent {
    return decoder === this.decoder ? this : new ReadEvent(this.record, this.id, decoder);
  }

  /** The parsed event. A record that contains no CloudEvent is converted to one. */
  get event(): CloudEvent {
    return (this.known ??= this.decoder?.eventOf(this.record) ?? fromRecord(this.record));
  }

  get isDecoded(): boolean {
    return this.decoder !== undefined;
  }

  /**
   * Whether `event` has been parsed, so that a caller can read `decodedBytes` without causing the
   * record to be decoded.
   */
  get isRead(): boolean {
    return this.known !== undefined;
  }

  /**
   * The size of the decoded JSON, or 0 without a decoder. Reading this property decodes the record.
   */
  get decodedBytes(): number {
    if (this.decoder === undefined) return 0;
    const { event } = this;
    return (this.jsonBytes ??= (event.data?.length ?? 0) + (event.partitionkey?.length ?? 0));
  }

  get isUndecodable(): boolean {
    return this.decoder?.errorOf(this.record) !== undefined;
  }

  get messageId(): string {
    return (this.id ??= messageId(this.record.topic, this.event));
  }

  /**
   * The event's ids, type and key, which lists of waiting events and dead letters show without
   * loading the record.
   */
  get summary(): EventSummary {
    const { messageId: id, event } = this;
    const { id: eventId, source, type } = event;
    return { messageId: id, eventId, source, type, ...keyFieldsOf(event) };
  }

  /**
   * The key that orders the event, made of its tenant and its record's key. Null if the record has
   * no key.
   */
  get orderKey(): string | null {
    const { key } = this.record;
    if (key === null) return null;
    const { event } = this;
    const orderKey = orderKeyOf(key, event.tenant)!;
    return hasUniqueKey(event)
      ? uniqueOrderKey(orderKey, event.type, joinsDuplicate(event))
      : orderKey;
  }

  /**
   * The event's order key under a subscription's `ordering`. A unique job always keeps its own key,
   * so that it waits only for its duplicates.
   */
  orderKeyUnder({ ordering, ordersByKafkaKey }: OrderRules): string | null {
    const orderKey = ordersByKafkaKey ? orderKeyOf(this.record.key, undefined) : this.orderKey;
    const isByPartition =
      ordering === 'partition'
        ? !isUnique(orderKey)
        : ordering === 'key-or-partition' && orderKey === null;
    if (!isByPartition) return orderKey;
    return partitionOrderKey(ordersByKafkaKey ? undefined : this.event.tenant);
  }

  /** Whether later events of a queue with these rules may wait for this one. */
  keepsOrderUnder(rules: OrderRules & { readonly ordered: boolean }): boolean {
    const key = this.orderKeyUnder(rules);
    return key !== null && (rules.ordered || isUnique(key));
  }

  /** The fields that decide whether the event belongs to the overflow range of a tenant or key. */
  get grouped(): GroupedEvent {
    const { offset, event, orderKey: recordKey } = this;
    return { offset, tenant: event.tenant, recordKey, priority: priorityOf(event) };
  }

  /**
   * Copies the record out of Kafka's response, and clears `prepared`, the cached form for sending.
   * Otherwise one event that waits long would keep both in memory.
   */
  detach(): void {
    this.prepared = undefined;
    if (this.isDetached) return;
    this.isDetached = true;
    const range = this.known?.data?.range;
    const response = range?.buffer;
    this.record.detach?.();
    // If the event's data has not moved with the record, it may keep the response alive. Forget the
    // event then, so that the next access parses the copy.
    if (range?.buffer === response && this.decoder === undefined) this.known = undefined;
  }

  get key(): Buffer | null {
    return this.record.key;
  }
  get value(): Buffer | null {
    return this.record.value;
  }
  get headers(): readonly RecordHeader[] {
    return this.record.headers;
  }
  get timestamp(): number {
    return this.record.timestamp;
  }
  get bytes(): number {
    return this.record.bytes + this.decodedBytes;
  }
  get offset(): number {
    return this.record.offset;
  }
  get leaderEpoch(): number {
    return this.record.leaderEpoch;
  }
  get topic(): string {
    return this.record.topic;
  }
  get partition(): number {
    return this.record.partition;
  }
}

/** If lanes take this many bytes of a slice, keeping Kafka's response is cheaper than copying. */
const MANY_BYTES = 32 * 1024;

/**
 * Copies the events that lanes took from a slice out of Kafka's response if they are few, so that
 * they do not keep the whole response in memory. A large number of events is usually delivered
 * together, so `LaneCheckpoints.detachOld` later copies only those that wait long.
 */
export function detachIfFew(taken: readonly ReadEvent[]): void {
  let bytes = 0;
  for (const read of taken) bytes += read.bytes;
  if (bytes < MANY_BYTES) for (const read of taken) read.detach();
}

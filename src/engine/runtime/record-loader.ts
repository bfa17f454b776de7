import type { EventLog } from '#kafka/client/event-log.js';
import {
  LogOffsetOutOfRange,
  LogTopicGone,
  LogUnavailable,
  LogUnreadable,
} from '#kafka/client/log.errors.js';
import { readRecord } from '#kafka/client/read-record.js';
import { FRESH_MS } from '#kafka/client/read/chunk-cache.js';
import type { GapReason } from '#model/deliveries/delivery-shapes.js';
import type { CheckpointStore, KeptRecord } from '../core/checkpoint.js';
import type { Delivery } from '../core/delivery.js';
import type { Lane } from '../core/lane.js';
import { succeeds, type SubscriptionDecoding } from './decoding.js';
import type { LaneOwner } from './lane-owner.js';
import { ReadEvent } from './read-event.js';

/** A delivery's event is no longer available, neither in its pending record nor in the log. */
export class RecordMissing extends Error {
  override readonly name = 'RecordMissing';

  constructor(readonly reason: GapReason | 'compacted') {
    super(`The event is no longer available: ${reason}.`);
  }
}

type Position = Pick<Delivery, 'offset' | 'topicId'>;

const READ_TIMEOUT_MS = 5_000;

/**
 * Whether a delivery has kept its Kafka record in memory so long that Kafka may have erased it
 * since. Such a record must be read again before it is sent, so that an erased event is not
 * delivered.
 * @param now monotonic milliseconds
 * @param alsoFailed whether to check this even for a delivery that has had a failed attempt
 */
export const hasStaleRecord = (delivery: Delivery, now: number, alsoFailed = false): boolean =>
  now - delivery.loadedAt > FRESH_MS &&
  (alsoFailed ? delivery.record !== undefined && !delivery.rowHasRecord : delivery.hasCachedRecord);

/** The lane of a delivery whose record is loaded. */
export interface LoadingLane {
  readonly lane: Pick<Lane, 'subscriptionUid'>;
  readonly owner: Pick<LaneOwner, 'name' | 'topicId' | 'leaderEpochOf'>;
  /** The subscription's tenant, or null if it gets the events of all tenants. */
  readonly tenant: string | null;
  readonly decoding: SubscriptionDecoding;
}

/**
 * Loads a delivery's Kafka record, either from the copy in its `pending_records` row or from the
 * log.
 */
export class RecordLoader {
  constructor(
    private readonly store: CheckpointStore,
    private readonly log: EventLog,
  ) {}

  /**
   * Gives a delivery its record, decoded or raw as its subscription currently wants it.
   * @throws RecordMissing if neither the row nor the log has it
   * @throws LogUnavailable, RegistryUnavailable, or an error of the store: try again later
   */
  async load(lane: LoadingLane, delivery: Delivery): Promise<void> {
    await this.set(lane, delivery, delivery.record ?? (await this.read(lane, delivery)));
  }

  /**
   * Like `load`, but keeps the raw record if the registry fails. That is enough for storing the
   * record in a row, which holds raw bytes anyway.
   */
  async loadToStore(lane: LoadingLane, delivery: Delivery): Promise<void> {
    const record = await this.read(lane, delivery);
    if (!(await succeeds(this.set(lane, delivery, record)))) delivery.load(record);
  }

  /**
   * Returns a `load` for these deliveries. Those whose records are stored in their rows share one
   * query, which the first of them starts.
   * @param maxBytes about how many bytes the caller will load
   */
  loaderOf(loading: LoadingLane, deliveries: readonly Delivery[], maxBytes?: number) {
    const isInRow = ({ record, rowHasRecord }: Delivery): boolean => rowHasRecord && !record;
    let rows: ReadonlyMap<Delivery, KeptRecord | undefined> | undefined;
    return async (delivery: Delivery): Promise<void> => {
      if (!isInRow(delivery)) return this.load(loading, delivery);
      if (rows === undefined) {
        const missing = deliveries.filter(isInRow);
        const names = missing.map((each) => each.nameFor(loading.lane.subscriptionUid));
        const records = await this.store.records(loading.owner.name, names, maxBytes);
        rows = new Map(missing.map((each, at) => [each, records[at]]));
      }
      await this.set(loading, delivery, rows.get(delivery) ?? (await this.read(loading, delivery)));
    };
  }

  private async set(lane: LoadingLane, delivery: Delivery, record: KeptRecord): Promise<void> {
    const { topicId, offset } = delivery;
    const read = ReadEvent.at(record, { ...lane.owner.name, topicId, offset });
    const isLoaded = lane.decoding.isLoaded({ record });
    delivery.load(isLoaded ? record : await lane.decoding.of(read, delivery));
  }

  /**
   * Returns a delivery's raw record from its row or from the log, for callers that only want to
   * look at the event. The delivery does not keep the record.
   * @throws like `load`
   */
  read(lane: LoadingLane, delivery: Delivery): Promise<KeptRecord> {
    return delivery.rowHasRecord ? this.fromRow(lane, delivery) : this.fromLog(lane, delivery);
  }

  /**
   * Returns the record that is stored in a delivery's row, without decoding it.
   * @throws like `load`
   */
  async fromRow({ lane, owner }: LoadingLane, { topicId, offset }: Position): Promise<KeptRecord> {
    const name = { subscriptionUid: lane.subscriptionUid, topicId, offset };
    const [record] = await this.store.records(owner.name, [name]);
    if (record === undefined) throw new RecordMissing('deleted');
    return record;
  }

  /** The event that the log has at an offset, not decoded. @throws like `load` */
  async fromLog(
    { owner, tenant }: Pick<LoadingLane, 'owner' | 'tenant'>,
    { offset, topicId }: Position,
  ): Promise<ReadEvent> {
    if (topicId !== owner.topicId) throw new RecordMissing('deleted');
    try {
      const position = { ...owner.name, topicId, offset };
      const record = await readRecord(this.log, position, READ_TIMEOUT_MS);
      // Retention and truncation move the log's bounds. Only compaction leaves a hole within them.
      if (record === undefined) throw new RecordMissing('compacted');
      // A newer leader epoch means that the log was truncated, and that this offset now has another
      // event, perhaps another tenant's. The live reader will detect the truncation.
      const newest = owner.leaderEpochOf(offset);
      if (newest >= 0 && record.leaderEpoch > newest)
        throw new LogUnavailable(`The log was truncated before offset ${offset}.`);
      record.detach();
      const read = ReadEvent.of(record);
      // A restored Kafka can reuse an epoch, which hides a truncation. Never return another
      // tenant's event in that case.
      if (tenant !== null && read.event.tenant !== tenant) throw new RecordMissing('truncated');
      return read;
    } catch (error) {
      if (error instanceof LogTopicGone) throw new RecordMissing('deleted');
      if (error instanceof LogUnreadable) throw new RecordMissing('unreadable');
      if (!(error instanceof LogOffsetOutOfRange)) throw error;
      throw new RecordMissing(offset < error.bounds.startOffset ? 'expired' : 'truncated');
    }
  }
}

import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogTopicGone, LogUnavailable, LogUnreadable } from '#kafka/client/log.errors.js';
import { isLost, recordReader } from '#kafka/client/read-record.js';
import type { Principal } from '#kits/auth/principal.js';
import { readOnce, type RecordView } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import type { ChosenEvent } from '#model/deliveries/delivery-shapes.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { encodingOf } from '#model/events/registry/encoding.js';
import { EventNotFound, TopicNotFound } from '#model/events/topic.errors.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { LocatedEvent } from '../domain/match.js';

const READ_WITHIN_MS = 2_000;

/** An event with its record; undefined: the log no longer has it. */
export interface StoredEvent extends LocatedEvent {
  readonly record: LogRecord | undefined;
}

/** Reads the event whose deliveries, or single delivery, a caller asks for. */
@Injectable()
export class StoredEvents {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * Returns a function that reads each event of `all`. Call it in the log's order, so that they share
   * reads. The tenant of a lost event is unknown, so only the operator gets it.
   * @throws TopicNotFound, EventNotFound, LogUnavailable, RegistryUnavailable
   * @param allowsLost whether a tenant also gets a lost event, which is only a position
   */
  async reader(
    principal: Principal,
    topic: string,
    all: readonly ChosenEvent[],
    allowsLost = false,
  ) {
    const description = await this.log.admin.describeTopic(topic);
    if (description === undefined) throw new TopicNotFound(topic);
    const existing = all.filter(({ partition }) => partition < description.partitions.length);
    const recordAt = await this.recordsOf(topic, existing);
    return async ({ partition, offset }: ChosenEvent): Promise<StoredEvent> => {
      if (partition >= description.partitions.length) throw new EventNotFound();
      const position = { topic, topicId: description.id, partition, offset };
      const record = await recordAt(position);
      if (record === undefined && (allowsLost || principal.tenant === null))
        return { position, event: null, record };
      const event = record && (await readOnce(this.decoder, record, principal));
      if (record === undefined || event === undefined) throw new EventNotFound();
      return this.describe({ position, record, event }, principal.tenant);
    };
  }

  /** Adds the facts that matching needs to an event that was read. */
  describe(
    { position, record, event }: LocatedEvent & { record: LogRecord },
    tenant: string | null,
  ): StoredEvent {
    const plain = fromRecord(record);
    const { topic } = position;
    const rawEvent = this.decoder.decodes(topic)
      ? this.decoder.customers.show(tenant, topic, plain)
      : undefined;
    const isEncoded = encodingOf(record, plain) !== undefined;
    return { position, event, rawEvent, isEncoded, leaderEpoch: record.leaderEpoch, record };
  }

  /**
   * The event at a position, as a subscription gets it.
   * @returns undefined if Kafka has lost it, or has another tenant's event there
   * @throws LogUnavailable, RegistryUnavailable
   */
  async find(position: EventPosition, view: RecordView): Promise<StoredEvent | undefined> {
    try {
      const description = await this.log.admin.describeTopic(position.topic);
      if (position.partition >= (description?.partitions.length ?? 0)) return undefined;
      const record = await (await this.recordsOf(position.topic, [position]))(position);
      const event = record && (await readOnce(this.decoder, record, view));
      return record && event && this.describe({ position, record, event }, view.tenant);
    } catch (error) {
      if (error instanceof EventNotFound || error instanceof LogTopicGone) return undefined;
      throw error;
    }
  }

  private async recordsOf(topic: string, all: readonly ChosenEvent[]) {
    const partitions = [...new Set(all.map(({ partition }) => partition))];
    // Other partitions may have no leader.
    const ends = new Map(await this.log.admin.knownOffsets(topic, 'latest', partitions));
    const read = recordReader(this.log, all, READ_WITHIN_MS);
    return async (position: EventPosition): Promise<LogRecord | undefined> => {
      const { partition, offset } = position;
      const end = ends.get(partition);
      if (end === undefined)
        throw new LogUnavailable(`Kafka cannot read ${topic}/${partition} now.`);
      if (offset >= end) throw new EventNotFound();
      try {
        return await read(position);
      } catch (error) {
        if (error instanceof LogUnreadable || isLost(error)) return undefined;
        // The partition's further events must not each wait for the same failure.
        ends.delete(partition);
        throw error;
      }
    };
  }
}

import { Inject, Injectable } from '@nestjs/common';

import { fromRecord } from '#common/events/codec/kafka-binding.js';
import { encodingOf } from '#common/events/registry/encoding.js';
import { EventNotFound, TopicNotFound } from '#common/events/topic.errors.js';
import { EVENT_LOG, type EventLog, type LogRecord } from '#kafka/client/event-log.js';
import { LogTopicGone, LogUnavailable, LogUnreadable } from '#kafka/client/log.errors.js';
import { findRecord } from '#kafka/client/read-record.js';
import type { ChosenEvent } from '#kafka/contracts/delivery-shapes.js';
import type { EventPosition } from '#kafka/contracts/delivery-status.js';
import type { Principal } from '#shared/auth/principal.js';
import { readOnce, type RecordView } from '#shared/schema-registry/read-once.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import type { LocatedEvent } from '../domain/fate/match.js';

const READ_WITHIN_MS = 2_000;

/** An event with its record; undefined: the log no longer has it. */
export interface StoredEvent extends LocatedEvent {
  readonly record: LogRecord | undefined;
}

/** Reads the event whose fate or delivery a caller asks for. */
@Injectable()
export class StoredEvents {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * The event at a position. The tenant of a lost event is unknown, so only the operator gets it.
   * @throws TopicNotFound, EventNotFound, LogUnavailable, RegistryUnavailable
   */
  async require(
    principal: Principal,
    topic: string,
    { partition, offset }: ChosenEvent,
  ): Promise<StoredEvent> {
    const description = await this.log.admin.describeTopic(topic);
    if (description === undefined) throw new TopicNotFound(topic);
    if (partition >= description.partitions.length) throw new EventNotFound();
    const position = { topic, topicId: description.id, partition, offset };
    const record = await this.recordAt(position);
    if (record === undefined && principal.tenant === null) return { position, event: null, record };
    const event = record && (await readOnce(this.decoder, record, principal));
    if (record === undefined || event === undefined) throw new EventNotFound();
    return this.describe({ position, record, event }, principal.tenant);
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
      const record = await this.recordAt(position);
      const event = record && (await readOnce(this.decoder, record, view));
      return record && event && this.describe({ position, record, event }, view.tenant);
    } catch (error) {
      if (error instanceof EventNotFound || error instanceof LogTopicGone) return undefined;
      throw error;
    }
  }

  private async recordAt(position: EventPosition): Promise<LogRecord | undefined> {
    const { topic, partition, offset } = position;
    // Other partitions may have no leader.
    const end = (await this.log.admin.knownOffsets(topic, 'latest', [partition])).get(partition);
    if (end === undefined) throw new LogUnavailable(`Kafka cannot read ${topic}/${partition} now.`);
    if (offset >= end) throw new EventNotFound();
    try {
      return await findRecord(this.log, position, READ_WITHIN_MS);
    } catch (error) {
      if (error instanceof LogUnreadable) return undefined;
      throw error;
    }
  }
}

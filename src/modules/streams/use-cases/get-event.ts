import { Inject, Injectable } from '@nestjs/common';

import { EventNotFound } from '#common/events/topic.errors.js';
import { EVENT_LOG, type EventLog, type LogRecord } from '#kafka/client/event-log.js';
import { LogOffsetOutOfRange } from '#kafka/client/log.errors.js';
import { readRecord } from '#kafka/client/read-record.js';
import type { Principal } from '#shared/auth/principal.js';
import { readOnce } from '#shared/schema-registry/read-once.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import { BrowseStart, foundEvent, type BrowsedTopic } from '../reading/browse-start.js';
import type { FoundEvent } from '../reading/reader-items.js';

const WAIT_MS = 2_000;

/** Returns the event at a position. */
@Injectable()
export class GetEvent {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly start: BrowseStart,
    private readonly decoder: RecordDecoder,
  ) {}

  /** @throws TopicNotFound, TopicForbidden, EventNotFound, LogUnavailable, RegistryUnavailable */
  async execute(
    principal: Principal,
    name: string,
    partition: number,
    offset: number,
    raw = false,
  ): Promise<FoundEvent> {
    const topic = await this.start.requireTopic(principal, name);
    const record = await this.recordAt(topic, partition, offset);
    if (record === undefined) throw new EventNotFound({ topic: name, partition, offset });
    const event = await readOnce(this.decoder, record, { tenant: principal.tenant, raw });
    if (event === undefined) throw new EventNotFound({ topic: name, partition, offset });
    return foundEvent(principal, record, event);
  }

  private async recordAt(
    { name, id }: BrowsedTopic,
    partition: number,
    offset: number,
  ): Promise<LogRecord | undefined> {
    const ends = await this.log.admin.offsets(name, 'latest', [partition]);
    if (offset >= (ends.get(partition) ?? 0)) return undefined;
    try {
      return await readRecord(this.log, { topic: name, topicId: id, partition, offset }, WAIT_MS);
    } catch (error) {
      if (error instanceof LogOffsetOutOfRange) return undefined;
      throw error;
    }
  }
}

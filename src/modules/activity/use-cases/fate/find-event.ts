import { Inject, Injectable } from '@nestjs/common';

import type { Page } from '#common/collections/paging.js';
import type { CloudEvent } from '#common/events/cloud-event.js';
import { fromRecord } from '#common/events/codec/kafka-binding.js';
import { keyFieldsOf } from '#common/events/event-key.js';
import { messageId } from '#common/events/message-id.js';
import { recordTime } from '#common/events/record-time.js';
import { RequestInvalid } from '#common/http/request-errors.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { EVENT_LOG, type EventLog, type LogRecord } from '#kafka/client/event-log.js';
import type { ChosenEvent, EventSummary } from '#kafka/contracts/delivery-shapes.js';
import { seesTenant } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { readOnce } from '#shared/schema-registry/read-once.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import {
  beforeTopic,
  decodeSearch,
  encodeSearch,
  isComplete,
  type SearchPosition,
} from '../../domain/fate/search-position.js';
import { LogSearch } from '../../reading/log-search.js';
import { ReadableTopics } from '../../reading/readable-topics.js';

const DEFAULT_RANGE_MS = 24 * 3_600_000;

/** Where to search. Times are Unix milliseconds. */
export interface FindQuery {
  readonly topic?: string;
  readonly from?: number;
  readonly to?: number;
  readonly limit: number;
  readonly cursor?: string;
}

/** One stored copy of an event. */
export interface FoundCopy extends EventSummary, ChosenEvent {
  readonly topic: string;
  readonly storedAt: string | null;
}

/** The copies that one request has found, and how far the search has come. */
export interface FindResult extends Page<FoundCopy> {
  readonly searched: Readonly<Record<'from' | 'to' | 'backTo', string>> & {
    readonly topics: number;
    readonly skippedTopics: readonly string[];
  };
}

const timeOf = (ms: number): string => new Date(ms).toISOString();

/** Searches the log for a message id. No index exists, so each request reads a limited part. */
@Injectable()
export class FindEvent {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly topics: ReadableTopics,
    private readonly decoder: RecordDecoder,
  ) {}

  /** @throws TopicForbidden, TopicNotFound, RequestInvalid, CursorInvalid, RegistryUnavailable */
  async execute(principal: Principal, id: string, query: FindQuery): Promise<FindResult> {
    const topics =
      query.topic === undefined
        ? await this.topics.names(principal)
        : [(await this.topics.require(principal, query.topic)).name];
    const name = [id, query.topic, query.from, query.to].join();
    const start =
      query.cursor === undefined ? this.startOf(query) : decodeSearch(name, query.cursor);
    const pick = (record: LogRecord) => {
      // Decoding changes neither the tenant nor the message id, so only the copies need it.
      const event = fromRecord(record);
      const isCopy =
        seesTenant(principal, event.tenant ?? null) && messageId(record.topic, event) === id;
      return isCopy ? record : undefined;
    };
    const task = { topics, pick, limit: query.limit, toEnd: query.to === undefined };
    const search = new LogSearch(this.log, task, start);
    await search.run();
    const { found, position, skipped } = search;
    const data: FoundCopy[] = [];
    for (const record of found) {
      const ahead = () => found.filter(({ topic }) => topic === record.topic);
      data.push(copyOf(id, record, (await readOnce(this.decoder, record, principal, ahead))!));
    }
    return {
      data,
      nextCursor: isComplete(position) ? null : encodeSearch(name, position),
      searched: {
        from: timeOf(position.from),
        to: timeOf(position.to),
        backTo: timeOf(position.backTo),
        topics: topics.length,
        skippedTopics: [...skipped],
      },
    };
  }

  private startOf(query: FindQuery): SearchPosition {
    const to = query.to ?? this.clock.now().getTime();
    // Kafka gives negative times other meanings.
    const from = Math.max(0, query.from ?? to - DEFAULT_RANGE_MS);
    if (from >= to) throw new RequestInvalid('`from` must be before `to`, whose default is now.');
    return beforeTopic({ from, to, backTo: to });
  }
}

function copyOf(id: string, record: LogRecord, event: CloudEvent): FoundCopy {
  const { topic, partition, offset, timestamp } = record;
  const { id: eventId, source, type } = event;
  const summary = { messageId: id, eventId, source, type, ...keyFieldsOf(event) };
  return { ...summary, topic, partition, offset, storedAt: recordTime(timestamp) ?? null };
}

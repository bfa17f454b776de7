import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { isOfTenant } from '#kits/schema-registry/is-of-tenant.js';
import { readOnce, type RecordView } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import type { Page } from '#lib/collections/paging.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { isMessageId, messageId } from '#model/events/message-id.js';
import { headersShownTo } from '#model/events/record-headers.js';
import type { LogRecord } from '#model/log/log-record.js';
import { hasTerm } from '../../lookups/domain/terms.js';
import { BlockFilters } from '../../lookups/reading/block-filters.js';
import { hasText, hasType } from '../domain/event-text.js';
import { decodeSearch, encodeSearch } from '../domain/search-position.js';
import { LogSearch, type SearchTask } from '../reading/log-search.js';

/** The conditions of a search. Times are Unix milliseconds. */
export interface SearchQuery extends Pick<SearchTask<Hit>, 'firstOffset'> {
  /** A message id, or a part of an event's id, key, subject, payload or headers. */
  readonly text?: string;
  /** An event's whole id, key, message id or correlation id. Block filters make this quick. */
  readonly exact?: string;
  /** Only the copies of this event, without the chain that it begins. */
  readonly messageId?: string;
  readonly tenant?: string;
  /** A final `*` stands for any rest. */
  readonly type?: string;
  readonly from?: number;
  readonly to?: number;
  readonly limit: number;
  readonly cursor?: string;
}

/** An event that a search has found. */
export interface Hit {
  readonly record: LogRecord;
  readonly position: EventPosition;
  /** As the viewer may see it, unlike `record`. */
  readonly event: CloudEvent;
}

/** The hits of one request, and the progress of the search. */
export interface SearchResult<Found> extends Page<Found> {
  readonly searched: Readonly<Record<'from' | 'to' | 'backTo', string>> & {
    readonly topics: number;
    readonly skippedTopics: readonly string[];
  };
}

const timeOf = (ms: number): string => new Date(ms).toISOString();

/** Searches topics, newest event first. Each request reads a limited part. */
@Injectable()
export class SearchEvents {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly decoder: RecordDecoder,
    private readonly filters: BlockFilters,
  ) {}

  /**
   * @param topics the caller has checked that the viewer may read them
   * @param select turns a hit into a result; undefined: the search passes over it
   * @throws RequestInvalid, CursorInvalid
   */
  async execute<Found>(
    viewer: RecordView,
    topics: readonly string[],
    query: SearchQuery,
    select: (hit: Hit) => Found | undefined,
  ): Promise<SearchResult<Found>> {
    const { text, exact, messageId: id, limit, cursor, firstOffset } = query;
    const name =
      JSON.stringify([id ?? text, query.tenant, query.type, query.from, query.to]) + (exact ?? '');
    const resumed = cursor === undefined ? undefined : decodeSearch(name, cursor);
    const to = resumed?.to ?? query.to ?? this.clock.now().getTime();
    // Kafka gives negative times other meanings.
    const from = Math.max(0, query.from ?? 0);
    if (from >= to) throw new RequestInvalid('`from` must be before `to`, whose default is now.');
    const atEnd = resumed === undefined && query.to === undefined;
    const term = id || exact || (text && isMessageId(text) ? text : undefined);
    const kind = { mayBeKey: !id };
    const task: SearchTask<Found> = {
      topics,
      from,
      atEnd,
      limit,
      firstOffset,
      narrow: term ? (topic, ranges) => this.filters.narrow(topic, ranges, term, kind) : undefined,
      pick: this.picker(viewer, query, select),
    };
    const search = new LogSearch(this.log, task, resumed ?? { to, backTo: to, offsets: new Map() });
    const next = await search.run();
    return {
      data: search.found,
      nextCursor: next === undefined ? null : encodeSearch(name, next),
      searched: {
        from: timeOf(from),
        to: timeOf(to),
        backTo: timeOf(next?.backTo ?? from),
        topics: topics.length,
        skippedTopics: [...search.skipped],
      },
    };
  }

  private picker<Found>(
    viewer: RecordView,
    { text, exact, messageId: id, tenant, type }: SearchQuery,
    select: (hit: Hit) => Found | undefined,
  ): SearchTask<Found>['pick'] {
    const isId = text !== undefined && isMessageId(text);
    return async (record, topicId, ahead) => {
      const { topic, partition, offset } = record;
      // Decoding changes neither the tenant nor the message id, so other records do not need it.
      if (tenant && !isOfTenant(tenant, record)) return undefined;
      if (id && messageId(topic, fromRecord(record)) !== id) return undefined;
      // A match on the record's bytes would reveal fields that are hidden from the viewer.
      const event = await readOnce(this.decoder, record, viewer, ahead);
      if (event === undefined || (type && !hasType(event, type))) return undefined;
      if (exact && !hasTerm(topic, event, exact)) return undefined;
      const hasPart = text && !isId && hasText(event, text, headersShownTo(viewer.tenant, record));
      if (text && !hasPart && !hasTerm(topic, event, text)) return undefined;
      return select({ record, event, position: { topic, topicId, partition, offset } });
    };
  }
}

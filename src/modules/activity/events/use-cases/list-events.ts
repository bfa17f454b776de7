import { Injectable } from '@nestjs/common';

import { requireRightToFilter } from '#kits/auth/narrow-scopes/open-attributes.js';
import { requireAnyScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import type { ChosenEvent, EventSummary } from '#model/deliveries/delivery-shapes.js';
import { keyFieldsOf } from '#model/events/event-key.js';
import { compileFilter } from '#model/events/filter/compile-filter.js';
import { messageId } from '#model/events/message-id.js';
import { headersShownTo } from '#model/events/record-headers.js';
import { recordTime } from '#model/events/record-time.js';
import { ReadableTopics } from '../../reading/readable-topics.js';
import { excerptOf } from '../domain/event-text.js';
import { SearchEvents, type Hit, type SearchQuery, type SearchResult } from './search-events.js';

interface ListedEvent extends EventSummary, ChosenEvent {
  readonly topic: string;
  readonly tenant: string | null;
  readonly storedAt: string | null;
  readonly excerpt: string | null;
}

/** A search in one topic, or in all. */
export type EventListQuery = SearchQuery & { readonly topic?: string; readonly filter?: unknown };
/** The result of one request. */
export type EventList = SearchResult<ListedEvent>;

/** Searches the topics that a key may read, and sums up each event that it finds. */
@Injectable()
export class ListEvents {
  constructor(
    private readonly topics: ReadableTopics,
    private readonly search: SearchEvents,
  ) {}

  /** @throws TopicForbidden, TopicNotFound, FilterInvalid, RequestInvalid, CursorInvalid */
  async execute(principal: Principal, query: EventListQuery): Promise<EventList> {
    if (query.text !== undefined) requireAnyScope(principal, 'browse', 'consume');
    requireRightToFilter(principal, query.filter, 'consume');
    const passes = compileFilter(query.filter);
    const topics =
      query.topic === undefined
        ? await this.topics.names(principal)
        : [(await this.topics.require(principal, query.topic)).name];
    return this.search.execute(principal, topics, query, (hit) =>
      passes(hit.event) ? listed(principal, hit, query.text) : undefined,
    );
  }
}

function listed(viewer: Principal, { record, event }: Hit, text?: string): ListedEvent {
  const { topic, partition, offset, timestamp } = record;
  const { id: eventId, source, type, tenant = null } = event;
  const names = { messageId: messageId(topic, event), eventId, source, type, tenant };
  const position = { topic, partition, offset, storedAt: recordTime(timestamp) ?? null };
  const excerpt = excerptOf(event, text, headersShownTo(viewer.tenant, record));
  return { ...names, ...keyFieldsOf(event), ...position, excerpt };
}

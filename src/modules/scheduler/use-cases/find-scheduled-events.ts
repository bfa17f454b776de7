import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import type { listReminders, locateScheduledEvents } from '#kafka/contracts/scheduler.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import {
  hasAnyScope,
  hasScope,
  requirePublishing,
  requireTopic,
  seesTopic,
  tenantFor,
} from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { decodePageCursor, readPage, type Page, type PageOrder } from '#lib/collections/paging.js';
import { CursorInvalid } from '#lib/http/request-errors.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { causeOf, correlationIdOf } from '#model/events/correlation.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { CustomerViews } from '#model/events/transform/customer-views.js';
import type { TopicState } from '#model/topics/topic-state.js';
import {
  deliveredIdOf,
  fromKept,
  theOnly,
  type ScheduledEvent,
  type ScheduledEventName,
} from '../domain/scheduled-event.js';
import { ScheduledEventNotFound } from '../domain/scheduler.errors.js';
import {
  ScheduledEventStore,
  type ListFilter,
  type ListPosition,
} from '../persistence/scheduled-event.store.js';

/** No part of a real cursor is larger, and Postgres accepts it as a time. */
const MAX_CURSOR_PART = Date.UTC(9999, 0);

/**
 * Narrows a name to what a key may reach.
 * @throws TopicForbidden, TenantForbidden
 */
export function permitted(principal: Principal, name: ScheduledEventName): ScheduledEventName {
  if (hasScope(principal, 'publish')) requirePublishing(principal, name.topic);
  else requireTopic(principal, name.topic);
  return { ...name, tenant: tenantFor(principal, name.tenant) };
}

/** A page of reminders must fit into one record. */
const brief = (text: string): string => /^.{0,150}/su.exec(text)![0];

const isCursorPart = (part: unknown): boolean =>
  Number.isInteger(part) && Number(part) >= 0 && Number(part) < MAX_CURSOR_PART;

const ORDER: PageOrder<ScheduledEvent, ListPosition> = {
  keyOf: ({ status, publishAt, seq }) => [Number(status !== 'failed'), publishAt.getTime(), seq],
  positionOf: (cursor) => {
    const parts = decodePageCursor(cursor, 3);
    if (!parts.every(isCursorPart)) throw new CursorInvalid();
    return parts as ListPosition;
  },
};

/** Reads scheduled events. */
@Injectable()
export class FindScheduledEvents {
  private readonly topics: StateIndex<TopicState>;
  private readonly customers: CustomerViews;

  constructor(
    private readonly store: ScheduledEventStore,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.customers = new CustomerViews(topics);
    this.topics = topics.indexBy(({ name }) => name);
  }

  /**
   * Lists what is not published: the failed events first, then by time. A topic whose deletion
   * the scheduler has missed keeps its list, so that somebody can cancel the events.
   * @throws TopicForbidden, TenantForbidden, TopicNotFound, CursorInvalid
   */
  async list(
    principal: Principal,
    asked: ListFilter,
    { limit, cursor }: { readonly limit: number; readonly cursor?: string },
  ): Promise<Page<ScheduledEvent>> {
    requireTopic(principal, asked.topic);
    const filter = { ...asked, tenant: tenantFor(principal, asked.tenant) };
    const page = await readPage({ limit, cursor }, ORDER, (count, after) =>
      this.store.list(filter, after ?? null, count),
    );
    if (page.data.length > 0 || (await this.isKnown(filter))) return page;
    throw new TopicNotFound(filter.topic);
  }

  /**
   * Finds an event. Only a key that may read the topic's events gets its content.
   * @throws TopicForbidden, TenantForbidden, ScheduledEventNotFound, IdAmbiguous
   */
  async get(
    principal: Principal,
    name: ScheduledEventName,
  ): Promise<{ scheduled: ScheduledEvent; content: CloudEvent | undefined }> {
    const scheduled = theOnly(await this.store.find([permitted(principal, name)]));
    const mayRead = hasAnyScope(principal, 'consume', 'browse') && seesTopic(principal, name.topic);
    const whole = mayRead ? await this.store.contentOf(scheduled) : undefined;
    return {
      scheduled,
      content: whole && this.customers.show(principal.tenant, name.topic, whole),
    };
  }

  /** Says where events were published, when they are due, or why they will not come. */
  async locate({
    topicUid,
    tenant,
    messageIds,
  }: RequestOf<typeof locateScheduledEvents>): Promise<ReplyOf<typeof locateScheduledEvents>> {
    const { code, message } = new ScheduledEventNotFound(
      'The scheduled event was cancelled or replaced, or its publication is no longer on record.',
    );
    const rows = await this.store.locate(topicUid, tenant, messageIds);
    const found = new Map(rows.map((row) => [deliveredIdOf(row), row]));
    return {
      events: messageIds.map((messageId) => {
        const { at, dueInMs = null, error } = found.get(messageId) ?? {};
        if (error) return { error: { ...error, kind: 'conflict' } };
        if (dueInMs !== null) return { dueInMs };
        return at ? { at } : { error: { code, message, kind: 'not-found' } };
      }),
    };
  }

  /** Lists a page of a chain's events. It checks no permission. */
  async ofChain({
    id,
    tenant,
    after,
  }: RequestOf<typeof listReminders>): Promise<ReplyOf<typeof listReminders>> {
    const { rows, next } = await this.store.ofChain(id, tenant, after);
    const events = rows.map(({ attributes, ...row }) => {
      const event = attributes ? fromKept({ attributes, data: null }) : undefined;
      const messageId = deliveredIdOf(row);
      return {
        messageId,
        topic: row.topic,
        tenant: row.tenant,
        eventId: brief(row.id),
        source: brief(row.source),
        type: brief(row.type),
        correlationId: event && messageId === id ? correlationIdOf(event, id) : undefined,
        ...causeOf(event ?? { extensions: {} }),
        status: row.status,
        scheduledAt: row.createdAt.toISOString(),
        publishAt: row.publishAt.toISOString(),
        error: row.error && brief(row.error.message),
      };
    });
    return { events, next };
  }

  private async isKnown({ topic, tenant }: ListFilter): Promise<boolean> {
    if ((await this.store.list({ topic, tenant }, null, 1)).length > 0) return true;
    return (await this.topics.lookup(topic)) !== undefined;
  }
}

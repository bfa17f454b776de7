import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { requireTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequestInvalid, CursorInvalid } from '#lib/http/request-errors.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import { isBase64 } from '#model/events/codec/json-format.js';
import { hasKey } from '#model/events/event-key.js';
import { compileFilter, type EventPredicate } from '#model/events/filter/compile-filter.js';
import { headersShownTo } from '#model/events/record-headers.js';
import { encodingOf } from '#model/events/registry/encoding.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { decodeBrowseCursor } from '../domain/browse-cursor.js';
import { parseFrom } from '../domain/from.js';
import type { PartitionRange } from '../domain/topic-range.js';
import { neededFor, offsetsAt, type Offsets } from './offsets-at.js';
import type { FoundEvent } from './reader-items.js';
import { TopicWatch } from './topic-watch.js';

/** Where to start reading a topic. */
export interface BrowseWhere {
  readonly partition?: number;
  /** See `parseFrom`. Default: `earliest`. `latest` is the newest `limit` of each partition. */
  readonly from?: string;
  /** Where to stop, exclusive, in the forms of `from`. */
  readonly to?: string;
  /** The cursor of the previous page, which takes precedence. */
  readonly cursor?: string;
  /** `newest` reads from `to` back to `from`, so the cursor replaces `to`. */
  readonly order?: 'oldest' | 'newest';
}

/** A topic in Kafka. */
export interface BrowsedTopic {
  readonly name: string;
  readonly id: string;
}

/** The events to find. */
export interface BrowseQuery extends BrowseWhere {
  readonly limit: number;
  /** Only events with this key. */
  readonly key?: string;
  /** Only events whose key has these bytes. */
  readonly keyBase64?: string;
  /** A filter expression. */
  readonly filter?: unknown;
  /** Whether records stay as they are, even if the topic decodes them. */
  readonly raw?: boolean;
}

/** A record as the caller may see it. */
export const foundEvent = (
  { tenant }: Principal,
  record: LogRecord,
  event: CloudEvent,
): FoundEvent => {
  const { topic, partition, offset, timestamp } = record;
  const shown = headersShownTo(tenant, record);
  const stored = { storedAtMs: timestamp, encodedWith: encodingOf(record, event) };
  return { event, position: { topic, partition, offset, headers: shown, ...stored } };
};

function wantedKey({ key, keyBase64 }: BrowseQuery): Buffer | undefined {
  if (keyBase64 === undefined) return key === undefined ? undefined : Buffer.from(key);
  if (key !== undefined) throw new RequestInvalid('Set either `key` or `keyBase64`, not both.');
  // A plus sign that was pasted into a URL arrives as a space.
  const base64 = keyBase64.replaceAll(' ', '+');
  if (!isBase64(base64)) throw new RequestInvalid('`keyBase64` must be base64 (RFC 4648).');
  return Buffer.from(base64, 'base64');
}

/** Selects the events that the caller asks for and may see. @throws FilterInvalid, RequestInvalid */
export function wantedBy({ tenant }: Principal, query: BrowseQuery): EventPredicate {
  const passes = compileFilter(query.filter);
  const key = wantedKey(query);
  const hasWantedKey = key && hasKey(key);
  return (event) =>
    isShownTo(tenant, event) &&
    (hasWantedKey === undefined || hasWantedKey(event)) &&
    passes(event);
}

function offsetsOf(topic: BrowsedTopic, cursor: string): Offsets {
  const { topicId, offsets } = decodeBrowseCursor(cursor);
  if (topicId !== topic.id) throw new CursorInvalid('The topic was recreated since.');
  return offsets;
}

/** Browsing the newest events continues without the partitions that have no leader. */
function neededBy(topic: BrowsedTopic, { order, partition, cursor }: BrowseWhere) {
  if (order !== 'newest' || partition !== undefined) return neededFor(partition);
  return cursor === undefined ? [] : [...offsetsOf(topic, cursor).keys()];
}

/** Finds the ranges of a topic that a query must scan. */
@Injectable()
export class BrowseStart {
  private readonly byName: StateIndex<TopicState>;

  constructor(
    @InjectStateTable(topicsState) table: StateTable<TopicState>,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly topics: TopicWatch,
  ) {
    this.byName = table.indexBy(({ name }) => name);
  }

  /** @throws TopicForbidden, TopicNotFound, LogUnavailable */
  async requireTopic(principal: Principal, name: string): Promise<TopicDescription> {
    requireTopic(principal, name);
    const registered = await this.byName.lookup(name);
    const topic = registered && (await this.topics.describe(name));
    if (topic === undefined) throw new TopicNotFound(name);
    return topic;
  }

  /** @throws RequestInvalid, PositionInvalid, CursorInvalid, LogUnavailable */
  async ranges(
    topic: BrowsedTopic,
    where: BrowseWhere,
    limit: number,
  ): Promise<readonly PartitionRange[]> {
    const needed = neededBy(topic, where);
    const [starts, ends] = await Promise.all([
      this.log.admin.offsets(topic.name, 'earliest', needed),
      this.log.admin.offsets(topic.name, 'latest', needed),
    ]);
    if (where.partition !== undefined && !ends.has(where.partition))
      throw new RequestInvalid(`The topic has no partition ${where.partition}.`);
    const backwards = where.order === 'newest';
    const last = await this.last(topic, where, ends);
    const begin = await this.begin(topic, where, limit, last);
    return [...last].flatMap(([partition, to]) => {
      const asked = begin.get(partition) ?? (backwards ? 0 : undefined);
      const skipped = where.partition !== undefined && where.partition !== partition;
      if (asked === undefined || skipped) return [];
      return [{ partition, from: Math.max(asked, starts.get(partition) ?? 0), to }];
    });
  }

  private async last(topic: BrowsedTopic, where: BrowseWhere, ends: Offsets): Promise<Offsets> {
    let asked = ends;
    if (where.cursor !== undefined && where.order === 'newest')
      asked = offsetsOf(topic, where.cursor);
    else if (where.to !== undefined)
      asked = await offsetsAt(
        this.log,
        topic.name,
        parseFrom(where.to, where.partition, 'to'),
        where.partition,
      );
    return new Map([...ends].map(([each, end]) => [each, Math.min(end, asked.get(each) ?? 0)]));
  }

  private async begin(
    topic: BrowsedTopic,
    where: BrowseWhere,
    limit: number,
    ends: Offsets,
  ): Promise<Offsets> {
    if (where.cursor !== undefined && where.order !== 'newest')
      return offsetsOf(topic, where.cursor);

    const from = parseFrom(where.from ?? 'earliest', where.partition);
    if (from.kind === 'offsets' || from.kind === 'time')
      return offsetsAt(this.log, topic.name, from, where.partition);
    const count = from.kind === 'latest' ? limit : Infinity;
    return new Map([...ends].map(([partition, end]) => [partition, Math.max(0, end - count)]));
  }
}

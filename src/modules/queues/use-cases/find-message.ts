import { Inject, Injectable } from '@nestjs/common';

import { boundedMap } from '#common/collections/bounded-map.js';
import type { CloudEvent } from '#common/events/cloud-event.js';
import { fromRecord } from '#common/events/codec/kafka-binding.js';
import { messageId } from '#common/events/message-id.js';
import { RequestInvalid } from '#common/http/request-errors.js';
import { Quotas } from '#common/quota/quotas.js';
import {
  EVENT_LOG,
  type EventLog,
  type LogRecord,
  type TopicDescription,
} from '#kafka/client/event-log.js';
import { NewestRecordSearch, type SearchProgress } from '#kafka/client/newest-record-search.js';
import { findRecord } from '#kafka/client/read-record.js';
import type { ChosenEvent } from '#kafka/contracts/delivery-shapes.js';
import type { EventPosition } from '#kafka/contracts/delivery-status.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { holderOf } from '#shared/auth/holder.js';
import { tenantFor } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { readOnce } from '#shared/schema-registry/read-once.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import {
  newestRevision,
  SubscriptionMatcher,
} from '#shared/subscriptions/domain/subscription-matcher.js';
import { MessageNotFound, SearchUnfinished } from '../domain/queues.errors.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { AskBlockFilters } from './ask-block-filters.js';

/** How long one request may read the log. */
const READ_MS = 4_000;
/** Each takes about 100 bytes per partition. A forgotten search only starts again. */
const REMEMBERED_SEARCHES = 2_000;

/** Names a message as its publisher does. With a position, nothing is searched. */
export interface MessageName extends Partial<ChosenEvent> {
  readonly eventId: string;
  readonly source?: string;
  readonly tenant?: string;
}

/** An event that belongs to a queue. */
export interface FoundMessage {
  readonly queue: SubscriptionState;
  readonly position: EventPosition;
  readonly record: LogRecord;
  readonly event: CloudEvent;
  readonly messageId: string;
}

/** A scheduled event also has its publisher's id (ADR 296). */
const hasId = (event: CloudEvent, id: string): boolean =>
  event.id === id || (event.id.startsWith(id) && event.extensions['scheduledid'] === id);

/** Finds a queue's message by the id of its event, in the log (ADR 242). */
@Injectable()
export class FindMessage {
  private readonly searches = boundedMap<SearchProgress>(REMEMBERED_SEARCHES);

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly access: QueueAccess,
    private readonly decoder: RecordDecoder,
    private readonly quotas: Quotas,
    private readonly filters: AskBlockFilters,
  ) {}

  /**
   * Of several events with one id, the newest counts. A token finds only its own message.
   * @param gone aborts when the caller has left
   * @throws MessageNotFound, SearchUnfinished, RequestInvalid, TenantForbidden, ShareUsedUp,
   *   LogUnavailable, RegistryUnavailable, and the errors of `QueueAccess.require`
   */
  async execute(
    principal: Principal,
    id: string,
    name: MessageName,
    gone: AbortSignal,
  ): Promise<FoundMessage> {
    const queue = await this.access.require(principal, id);
    const { grant } = principal;
    const { eventId } = name;
    // A token must not test guesses about its event's source or tenant.
    const asked: MessageName = grant ? { eventId, ...grant.message } : name;
    const { partition, offset } = asked;
    if ((partition === undefined) !== (offset === undefined))
      throw new RequestInvalid('Give both `partition` and `offset`, or neither.');
    const tenant = tenantFor(principal, asked.tenant) ?? queue.tenant ?? undefined;
    const source = asked.source ?? (offset === undefined ? `/topics/${queue.topic}` : undefined);
    const found = await this.quotas.scan(holderOf(principal), gone, async () => {
      const topic = await this.log.admin.describeTopic(queue.topic);
      if (topic === undefined) return undefined;
      const at =
        offset === undefined
          ? await this.search(queue, topic, { id: eventId, source: source!, tenant })
          : { partition: partition!, offset };
      return at && this.read(queue, topic, at);
    });
    const isNamed =
      found !== undefined &&
      hasId(found.event, eventId) &&
      found.event.source === (source ?? found.event.source) &&
      found.event.tenant === (tenant ?? found.event.tenant);
    // After a truncation of the log, another event can have the token's offset.
    if (isNamed && (!grant || grant.message?.messageId === found.messageId)) return found;
    throw new MessageNotFound(offset === undefined ? { source, tenant } : undefined);
  }

  private async search(
    queue: SubscriptionState,
    topic: TopicDescription,
    wanted: Pick<CloudEvent, 'id' | 'source' | 'tenant'>,
  ): Promise<ChosenEvent | undefined> {
    const epochs = topic.partitions.map(({ leaderEpoch }) => leaderEpoch);
    const key = [queue.uid, newestRevision(queue), topic.id, epochs, messageId('', wanted)].join();
    const isWanted = (record: LogRecord) => {
      // Decoding changes none of the three.
      const event = fromRecord(record);
      const isNamed =
        hasId(event, wanted.id) && event.source === wanted.source && event.tenant === wanted.tenant;
      return isNamed && this.eventFor(queue, record).then(Boolean);
    };
    const exclude = () => this.filters.execute(topic, wanted.id);
    const search = new NewestRecordSearch(this.log, topic, isWanted, exclude);
    const progress = await search.run(AbortSignal.timeout(READ_MS), this.searches.get(key));
    this.searches.set(key, progress);
    this.filters.keepWarm(topic, progress.ends);
    if (progress.unread.length > 0) throw new SearchUnfinished();
    return progress.found;
  }

  private async read(
    queue: SubscriptionState,
    { name: topic, id: topicId, partitions }: TopicDescription,
    { partition, offset }: ChosenEvent,
  ): Promise<FoundMessage | undefined> {
    if (partition >= partitions.length) return undefined;
    const ends = await this.log.admin.offsets(topic, 'highWatermark', [partition]);
    if (offset >= ends.get(partition)!) return undefined;
    const position = { topic, topicId, partition, offset };
    const record = await findRecord(this.log, position, READ_MS);
    record?.detach();
    const event = record && (await this.eventFor(queue, record));
    return event && { queue, position, record, event, messageId: messageId(topic, event) };
  }

  /** @returns undefined if the queue's tenant or filter excludes the record */
  private async eventFor(
    queue: SubscriptionState,
    record: LogRecord,
  ): Promise<CloudEvent | undefined> {
    const { topicId, partition, offset, leaderEpoch } = record;
    const event = await readOnce(this.decoder, record, queue);
    const matcher = new SubscriptionMatcher(queue);
    return event && matcher.matches(topicId, { partition, offset, leaderEpoch, event })
      ? event
      : undefined;
  }
}

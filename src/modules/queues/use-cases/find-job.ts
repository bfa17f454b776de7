import { Inject, Injectable } from '@nestjs/common';

import type { ReadEvent } from '#engine/runtime/read-event.js';
import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { NewestRecordSearch, type SearchProgress } from '#kafka/client/newest-record-search.js';
import { findRecord } from '#kafka/client/read-record.js';
import { holderOf } from '#kits/auth/holder.js';
import { tenantFor } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { readOnce } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import {
  newestRevision,
  SubscriptionMatcher,
} from '#kits/subscriptions/domain/subscription-matcher.js';
import { InspectSubscriptions } from '#kits/subscriptions/use-cases/inspect-subscriptions.js';
import { boundedMap } from '#lib/collections/bounded-map.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { ChosenEvent } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { hasUniqueKey } from '#model/events/event-key.js';
import { isMessageId, messageId } from '#model/events/message-id.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { jobEventOf, type JobEvent } from '../domain/job-view.js';
import { JobNotFound, SearchUnfinished } from '../domain/queues.errors.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { fromLog, fromRow } from '../leasing/runtime/list-candidates.js';
import { ListingStore } from '../persistence/listing.store.js';
import { AskBlockFilters } from './ask-block-filters.js';

/** How long one request may read the log. */
export const READ_MS = 4_000;
/** Each takes about 100 bytes per partition. A forgotten search only starts again. */
const REMEMBERED_SEARCHES = 2_000;

/** Names a job. With a position, nothing is searched. */
export interface JobName extends Partial<ChosenEvent> {
  /** A message id if it has that form, so that no publisher can capture one. Else the event's id. */
  readonly jobId: string;
  readonly source?: string;
  readonly tenant?: string;
}

/** An event that belongs to a queue. */
export interface FoundJob extends JobEvent {
  readonly queue: SubscriptionState;
  readonly leaderEpoch?: number;
  /** The order key of a unique job. */
  readonly uniqueOrderKey?: string | undefined;
}

/** A scheduled event also has its publisher's id (ADR 296). */
const hasId = (event: CloudEvent, id: string): boolean =>
  event.id === id || (event.id.startsWith(id) && event.extensions['scheduledid'] === id);

/** A message id or a position needs neither source nor tenant, but must fit those that are given. */
function hasName(read: ReadEvent, { jobId, source, tenant, offset }: JobName): boolean {
  const { event } = read;
  const isExact = isMessageId(jobId);
  if (isExact ? read.messageId !== jobId : !hasId(event, jobId)) return false;
  const fitsAny = tenant === undefined && (isExact || offset !== undefined);
  return event.source === (source ?? event.source) && (fitsAny || event.tenant === tenant);
}

/** The message id that a name stands for, unless its event was scheduled. */
const messageIdOf = (topic: string, { jobId: id, source = `/topics/${topic}`, tenant }: JobName) =>
  isMessageId(id) ? id : messageId(topic, { id, source, tenant });

/** Finds a job by its id: in the log (ADR 242), or else in the row that keeps its event. */
@Injectable()
export class FindJob {
  private readonly searches = boundedMap<SearchProgress>(REMEMBERED_SEARCHES);

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly access: QueueAccess,
    private readonly decoder: RecordDecoder,
    private readonly quotas: Quotas,
    private readonly filters: AskBlockFilters,
    private readonly store: ListingStore,
    private readonly inspect: InspectSubscriptions,
  ) {}

  /**
   * Of several events with one id, the newest counts. A token finds only its own job.
   * @param gone aborts when the caller has left
   * @throws JobNotFound, SearchUnfinished, RequestInvalid, TenantForbidden, ShareUsedUp,
   *   LogUnavailable, RegistryUnavailable, and the errors of `QueueAccess.require`
   */
  async execute(
    principal: Principal,
    id: string,
    name: JobName,
    gone: AbortSignal,
  ): Promise<FoundJob> {
    const queue = await this.access.require(principal, id);
    const { grant } = principal;
    const { jobId } = name;
    // A token must not test guesses about its event's source or tenant.
    const asked: JobName = grant ? { jobId, ...grant.message } : name;
    const { partition, offset } = asked;
    if ((partition === undefined) !== (offset === undefined))
      throw new RequestInvalid('Give both `partition` and `offset`, or neither.');
    const tenant = tenantFor(principal, asked.tenant) ?? queue.tenant ?? undefined;
    const needsSource = offset === undefined && !isMessageId(jobId);
    const source = asked.source ?? (needsSource ? `/topics/${queue.topic}` : undefined);
    const wanted = { jobId, source, tenant, offset };
    const given = offset === undefined ? undefined : { partition: partition!, offset };
    const found = await this.quotas.scan(holderOf(principal), gone, async () => {
      const topic = await this.log.admin.describeTopic(queue.topic);
      const at = topic && (given ?? (await this.search(queue, topic, wanted)));
      const record = at && (await this.read(topic, at));
      const isInLog = record && (await this.isWanted(queue, record, wanted));
      const read = isInLog ? fromLog(record) : await this.kept(queue, wanted, given);
      if (read) return hasName(read, wanted) ? this.describe(queue, read) : undefined;
      return at && !record
        ? this.expired(queue, topic.id, at, wanted, grant?.message?.messageId)
        : undefined;
    });
    // After a truncation of the log, another event can have the token's offset.
    if (found && (!grant || grant.message?.messageId === found.names.id)) return found;
    throw new JobNotFound(needsSource ? { source, tenant } : undefined);
  }

  /** The position of the newest job with a name. @throws SearchUnfinished, LogUnavailable */
  async search(
    queue: SubscriptionState,
    topic: TopicDescription,
    wanted: JobName,
  ): Promise<ChosenEvent | undefined> {
    const epochs = topic.partitions.map(({ leaderEpoch }) => leaderEpoch);
    const name = messageId('', {
      id: wanted.jobId,
      source: wanted.source ?? '',
      tenant: wanted.tenant,
    });
    const key = [queue.uid, newestRevision(queue), topic.id, epochs, name].join();
    const isWanted = (record: LogRecord) => this.isWanted(queue, record, wanted);
    const exclude = () => this.filters.execute(topic, wanted.jobId);
    const search = new NewestRecordSearch(this.log, topic, isWanted, exclude);
    const progress = await search.run(AbortSignal.timeout(READ_MS), this.searches.get(key));
    this.searches.set(key, progress);
    if (progress.unread.length > 0) throw new SearchUnfinished();
    return progress.found;
  }

  private async read(
    { name: topic, id: topicId, partitions }: TopicDescription,
    { partition, offset }: ChosenEvent,
  ): Promise<LogRecord | undefined> {
    if (partition >= partitions.length) return undefined;
    const ends = await this.log.admin.offsets(topic, 'highWatermark', [partition]);
    if (offset >= ends.get(partition)!) return undefined;
    return findRecord(this.log, { topic, topicId, partition, offset }, READ_MS);
  }

  /** Whether a record has the name, which decoding cannot change, and the queue gets it. */
  private isWanted(queue: SubscriptionState, record: LogRecord, wanted: JobName) {
    if (!hasName(fromLog(record), wanted)) return false;
    const { topicId, partition, offset, leaderEpoch } = record;
    const matcher = new SubscriptionMatcher(queue);
    return readOnce(this.decoder, record, queue).then(
      (event) => !!event && matcher.matches(topicId, { partition, offset, leaderEpoch, event }),
    );
  }

  private async kept({ uid, topic }: SubscriptionState, wanted: JobName, at?: ChosenEvent) {
    const row = await this.store.keptJob(uid, at ?? messageIdOf(topic, wanted));
    return row && fromRow({ ...row, topic });
  }

  /** @returns undefined for an event of another tenant than the queue's */
  private async describe(queue: SubscriptionState, read: ReadEvent): Promise<FoundJob | undefined> {
    const { topic, topicId, partition, offset, leaderEpoch } = read.record;
    const event = await readOnce(this.decoder, read.record, queue);
    const position = { topic, topicId, partition, offset };
    const uniqueOrderKey = hasUniqueKey(read.event) ? (read.orderKey ?? undefined) : undefined;
    return (
      event && { ...jobEventOf(queue, event, read, position), queue, leaderEpoch, uniqueOrderKey }
    );
  }

  /** A job in a gap. Its event is gone, so it has only the names that the caller has given. */
  private async expired(
    queue: SubscriptionState,
    topicId: string,
    { partition, offset }: ChosenEvent,
    wanted: JobName,
    id = messageIdOf(queue.topic, wanted),
  ): Promise<FoundJob | undefined> {
    const position = { topic: queue.topic, topicId, partition, offset };
    const [status] = await this.inspect.statusesAt([{ ...position, subscriptionUid: queue.uid }]);
    if (status?.state !== 'gap') return undefined;
    const { jobId, source = '', tenant = null } = wanted;
    const eventId = isMessageId(jobId) ? '' : jobId;
    const names = { id, eventId, source, tenant, type: '', key: null, createdAt: null };
    return { queue, position, names, dataJson: '' };
  }
}

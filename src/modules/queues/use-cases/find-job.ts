import { Inject, Injectable } from '@nestjs/common';

import type { ReadEvent } from '#engine/runtime/read-event.js';
import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { LogUnavailable, LogUnreadable } from '#kafka/client/log.errors.js';
import { NewestRecordSearch, type SearchProgress } from '#kafka/client/newest-record-search.js';
import { isLost, recordReader } from '#kafka/client/read-record.js';
import { holderOf } from '#kits/auth/holder.js';
import { tenantFor } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { readOnce } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import {
  newestRevision,
  SubscriptionMatcher,
} from '#kits/subscriptions/domain/subscription-matcher.js';
import { InspectSubscriptions } from '#kits/subscriptions/use-cases/inspect-subscriptions.js';
import { batched, CALLS_PER_BATCH, GroupCommits } from '#lib/async/group-commit.js';
import { boundedMap } from '#lib/collections/bounded-map.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import type { Holder } from '#lib/quota/quota.js';
import { Quotas, ShareUsedUp } from '#lib/quota/quotas.js';
import type { ChosenEvent } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { hasUniqueKey } from '#model/events/event-key.js';
import { isMessageId, messageId } from '#model/events/message-id.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { jobEventOf, type JobEvent } from '../domain/job-view.js';
import { JobNotFound, SearchUnfinished, TransactionOpen } from '../domain/queues.errors.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { fromLog, fromRow } from '../leasing/runtime/list-candidates.js';
import { ListingStore } from '../persistence/listing.store.js';
import { AskBlockFilters } from './ask-block-filters.js';

/** How long one request may read the log. */
export const READ_MS = 4_000;
/** How far calls search together. A search for an old or missing job must not hold up the others. */
const SHARED_SEARCH = { offsetsPerName: 500, ms: 500 };
/** Each takes about 100 bytes per partition. A forgotten search only starts again. */
const REMEMBERED_SEARCHES = 2_000;
/** Clients repeat a call without end, so it fails for good once a transaction has lasted this long. */
const TRANSACTION_PATIENCE_MS = 15_000;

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

/** With a position, the id `-` names whichever job is there. A Kafka consumer knows no other name. */
const isAnyId = ({ jobId, offset }: JobName): boolean => jobId === '-' && offset !== undefined;

/** A message id or a position needs neither source nor tenant, but must fit those that are given. */
function hasName(read: ReadEvent, name: JobName): boolean {
  const { jobId, source, tenant, offset } = name;
  const { event } = read;
  const isExact = isMessageId(jobId);
  if (isExact ? read.messageId !== jobId : !hasId(event, jobId) && !isAnyId(name)) return false;
  const fitsAny = tenant === undefined && (isExact || offset !== undefined);
  return event.source === (source ?? event.source) && (fitsAny || event.tenant === tenant);
}

/** The message id that a name stands for, unless its event was scheduled. */
const messageIdOf = (topic: string, { jobId: id, source = `/topics/${topic}`, tenant }: JobName) =>
  isMessageId(id) ? id : messageId(topic, { id, source, tenant });

/** One call's question. Calls for the same queue and with the same holder share their reads. */
interface Lookup {
  readonly queue: SubscriptionState;
  readonly holder: Holder;
  readonly wanted: JobName;
  readonly waits: boolean | undefined;
}

/** A lookup whose position is known, or whose search has found nothing. */
interface Reading extends Lookup {
  readonly at: ChosenEvent | undefined;
  readonly gone: AbortSignal;
  /** Takes the record at `at`, if the log has one. The next record is read after it has resolved. */
  take(record: LogRecord | undefined, topic: TopicDescription | undefined): Promise<void>;
  skip(error: unknown): void;
}

/** What a caller accepts besides a job whose event is in the log or in a row. */
interface Leniency {
  /**
   * Any position whose event the log has lost. A queue's stored status is safe to show without the
   * event: it has only its own results, and a tenant's queue has only that tenant's jobs. Nothing
   * is left to compare the id with, so the caller must know that the position is that job's.
   */
  readonly mayBeLost?: boolean;
  /** The caller waits for the job anyway, so it also waits for a long transaction before it. */
  readonly waits?: boolean;
}

const NEVER = new AbortController().signal;

const batchOf = ({ queue, holder }: Lookup): string =>
  JSON.stringify([queue.uid, newestRevision(queue), holder]);

function searchKey(queue: SubscriptionState, topic: TopicDescription, wanted: JobName): string {
  const epochs = topic.partitions.map(({ leaderEpoch }) => leaderEpoch);
  const { jobId: id, source = '', tenant } = wanted;
  const name = messageId('', { id, source, tenant });
  return [queue.uid, newestRevision(queue), topic.id, epochs, name].join();
}

/**
 * Finds a job by its id: in the log (ADR 242), or else in the row that keeps its event. Concurrent
 * calls search the log's end in one pass, and then fetch their records together.
 */
@Injectable()
export class FindJob {
  private readonly searches = boundedMap<SearchProgress>(REMEMBERED_SEARCHES);
  /** When a call first met an open transaction, by the position where that begins. */
  private readonly transactions = boundedMap<number>(REMEMBERED_SEARCHES);
  private readonly searchNewest = batched((all: readonly Lookup[]) =>
    this.quotas.scan(all[0]!.holder, NEVER, () => this.searchTogether(all)),
  );
  private readonly readings = new GroupCommits(
    (all: readonly Reading[]) =>
      this.quotas.scan(all[0]!.holder, NEVER, () => this.readTogether(all)),
    CALLS_PER_BATCH,
  );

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
   * @throws JobNotFound, SearchUnfinished, TransactionOpen, RequestInvalid, TenantForbidden, ShareUsedUp,
   *   LogUnavailable, RegistryUnavailable, and the errors of `QueueAccess.require`
   */
  async execute(
    principal: Principal,
    id: string,
    name: JobName,
    gone: AbortSignal,
    { mayBeLost, waits }: Leniency = {},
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
    const lookup = { queue, holder: holderOf(principal), wanted, waits };
    const given = offset === undefined ? undefined : { partition: partition!, offset };
    const at = given ?? (await this.locate(lookup, gone));
    const found = await this.withRecord(lookup, at, gone, async (record, topic) => {
      const isInLog = record && (await this.isWanted(queue, record, wanted));
      const read = isInLog ? fromLog(record) : await this.kept(queue, wanted, given);
      if (read) return hasName(read, wanted) ? this.describe(queue, read) : undefined;
      if (!topic || !at || record || isAnyId(wanted)) return undefined;
      const lost = lostJob(queue, topic.id, at, wanted, grant?.message?.messageId);
      const isAccepted = mayBeLost && (await this.isInPast(topic, at));
      return isAccepted || (await this.isInGap(lost)) ? lost : undefined;
    });
    // After a truncation of the log, another event can have the token's offset.
    if (found && (!grant || grant.message?.messageId === found.names.id)) return found;
    throw new JobNotFound(needsSource ? { source, tenant } : undefined);
  }

  /**
   * The position of the newest job with a name.
   * @param earlier where to continue; by default, where the last search for this name has stopped
   * @throws SearchUnfinished, LogUnavailable
   */
  async search(
    queue: SubscriptionState,
    topic: TopicDescription,
    wanted: JobName,
    earlier?: SearchProgress,
  ): Promise<ChosenEvent | undefined> {
    const key = searchKey(queue, topic, wanted);
    const exclude = () => this.filters.execute(topic, wanted.jobId);
    const search = new NewestRecordSearch(this.log, topic, this.kindsOf(queue, [wanted]), exclude);
    const timeUp = AbortSignal.timeout(READ_MS);
    const progress = await search.run(timeUp, earlier ?? this.searches.get(key));
    this.searches.set(key, progress);
    if (progress.unread.length > 0) throw new SearchUnfinished();
    return progress.found;
  }

  /**
   * The position of a job, if it is among the topic's newest records.
   * @throws ShareUsedUp, LogUnavailable
   */
  async recent(queue: SubscriptionState, holder: Holder, jobId: string) {
    const lookup = { queue, holder, wanted: { jobId }, waits: false };
    const { topic, progress } = await this.searchNewest(batchOf(lookup), lookup);
    return (progress ?? (topic && this.searches.get(searchKey(queue, topic, { jobId }))))?.found;
  }

  /** Searches the newest records together with other calls, and older ones alone. */
  private async locate(lookup: Lookup, gone: AbortSignal): Promise<ChosenEvent | undefined> {
    const { topic, progress } = await this.searchNewest(batchOf(lookup), lookup);
    if (!topic || progress?.unread.length === 0) return progress?.found;
    const { queue, holder, wanted } = lookup;
    try {
      return await this.quotas.scan(holder, gone, () =>
        this.search(queue, topic, wanted, progress),
      );
    } catch (error) {
      if (!(error instanceof SearchUnfinished) || lookup.waits) throw error;
      const unread = this.searches.get(searchKey(queue, topic, wanted))?.unread ?? [];
      const ends = await this.log.admin.offsets(topic.name, 'latest');
      const blocked = [...ends].filter(
        ([partition, end]) =>
          unread.some((range) => range.partition === partition && range.to > end) &&
          this.isOpenForLong(topic, partition, end),
      );
      throw blocked.length > 0 ? new TransactionOpen(blocked[0]![0]) : error;
    }
  }

  /** @param end the readable end, at which the transaction begins */
  private isOpenForLong({ id }: TopicDescription, partition: number, end: number): boolean {
    const key = [id, partition, end].join();
    const since = this.transactions.get(key) ?? performance.now();
    this.transactions.set(key, since);
    return performance.now() - since >= TRANSACTION_PATIENCE_MS;
  }

  /** A name that has needed a search of its own before gets no `progress`: it continues that search. */
  private async searchTogether(
    all: readonly Lookup[],
  ): Promise<{ topic?: TopicDescription; progress?: SearchProgress }[]> {
    const { queue } = all[0]!;
    const topic = await this.log.admin.describeTopic(queue.topic);
    if (topic === undefined) return all.map(() => ({}));
    const names = all
      .map(({ wanted }) => wanted)
      .filter((wanted) => !this.searches.has(searchKey(queue, topic, wanted)));
    if (names.length === 0) return all.map(() => ({ topic }));
    const search = new NewestRecordSearch(this.log, topic, this.kindsOf(queue, names));
    const timeUp = AbortSignal.timeout(SHARED_SEARCH.ms);
    const maxOffsets = names.length * SHARED_SEARCH.offsetsPerName;
    const progress = await search.runForAll(names.length, maxOffsets, timeUp);
    // A caller who follows one job would otherwise read the same records for each of its requests.
    if (all.length === 1) this.searches.set(searchKey(queue, topic, names[0]!), progress[0]!);
    return all.map(({ wanted }) => ({ topic, progress: progress[names.indexOf(wanted)] }));
  }

  /** Returns a function that tells which of the names a record has, by their indexes. */
  private kindsOf(queue: SubscriptionState, names: readonly JobName[]) {
    const byId = Map.groupBy([...names.keys()], (at) => names[at]!.jobId);
    return async (record: LogRecord): Promise<number[]> => {
      const read = fromLog(record);
      const ids: unknown[] = [read.messageId, read.event.id, read.event.extensions['scheduledid']];
      const kinds = [];
      for (const at of ids.flatMap((id) => byId.get(id as string) ?? []))
        if (await this.isWanted(queue, record, names[at]!)) kinds.push(at);
      return kinds;
    };
  }

  /**
   * Reads the record at a position together with other calls, and passes it to `use`. The call
   * returns when its own record is done, so a batch never holds the payloads of all its calls.
   */
  private withRecord<Result>(
    lookup: Lookup,
    at: ChosenEvent | undefined,
    gone: AbortSignal,
    use: (...read: Parameters<Reading['take']>) => Promise<Result>,
  ): Promise<Result> {
    return new Promise((resolve, skip) => {
      const take: Reading['take'] = (...read) => use(...read).then(resolve);
      // A partition without a leader must not fail the calls for the others.
      const batch = `${batchOf(lookup)}/${at?.partition}`;
      this.readings.run(batch, { ...lookup, at, gone, take, skip }, 1).catch(skip);
    });
  }

  /**
   * All readings are of one partition. An error that concerns one record fails only its reading. Any
   * other is taken for an outage and fails them all, so that each need not wait for it.
   */
  private async readTogether(all: readonly Reading[]): Promise<void> {
    const { queue, at: first } = all[0]!;
    const topic = await this.log.admin.describeTopic(queue.topic);
    const partition = first?.partition ?? Infinity;
    const exists = topic !== undefined && partition < topic.partitions.length;
    const endAt = async (at: 'latest' | 'highWatermark'): Promise<number> =>
      exists ? (await this.log.admin.offsets(topic.name, at, [partition])).get(partition)! : 0;
    const offsetOf = ({ at }: Reading): number => at?.offset ?? 0;
    const readableEnd = await endAt('latest');
    const isAllReadable = all.every((each) => offsetOf(each) < readableEnd);
    const end = isAllReadable ? readableEnd : await endAt('highWatermark');
    const read = recordReader(this.log, exists ? all.map(({ at }) => at!) : [], READ_MS);
    const recordAt = async (offset: number) => {
      if (!exists || offset >= end) return undefined;
      return read({ topic: topic.name, topicId: topic.id, partition, offset }).catch((error) => {
        if (!isLost(error)) throw error;
        return undefined;
      });
    };
    for (const reading of all.toSorted((one, other) => offsetOf(one) - offsetOf(other))) {
      const offset = offsetOf(reading);
      try {
        if (reading.gone.aborted) reading.skip(new ShareUsedUp('scans'));
        else if (offset >= readableEnd && offset < end)
          reading.skip(
            !reading.waits && this.isOpenForLong(topic!, partition, readableEnd)
              ? new TransactionOpen(partition)
              : new LogUnavailable('The job is behind an open transaction in its topic.'),
          );
        else await reading.take(await recordAt(offset), topic);
      } catch (error) {
        if (!(error instanceof LogUnreadable || error instanceof RegistryUnavailable)) throw error;
        reading.skip(error);
      }
    }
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

  private async isInPast(
    { name, partitions }: TopicDescription,
    { partition, offset }: ChosenEvent,
  ) {
    if (partition >= partitions.length) return false;
    return (
      offset < (await this.log.admin.offsets(name, 'highWatermark', [partition])).get(partition)!
    );
  }

  private async isInGap({ queue, position }: FoundJob): Promise<boolean> {
    const [status] = await this.inspect.statusesAt([{ ...position, subscriptionUid: queue.uid }]);
    return status?.state === 'expired';
  }
}

/** A job whose event is gone, so that it has only the names that the caller has given. */
function lostJob(
  queue: SubscriptionState,
  topicId: string,
  { partition, offset }: ChosenEvent,
  wanted: JobName,
  id = messageIdOf(queue.topic, wanted),
): FoundJob {
  const position = { topic: queue.topic, topicId, partition, offset };
  const { jobId, source = '', tenant = null } = wanted;
  const eventId = isMessageId(jobId) ? '' : jobId;
  const names = { id, eventId, source, tenant, type: '', key: null, createdAt: null };
  return { queue, position, names, dataJson: '' };
}

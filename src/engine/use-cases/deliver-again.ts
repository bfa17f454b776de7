import { Injectable, Inject, Optional } from '@nestjs/common';
import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { findRecord } from '#kafka/client/read-record.js';
import type {
  OperationRequest,
  RetryDeadRequest,
  ResendRequest,
  RetryRequest,
} from '#kafka/contracts/delivery-requests.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { newOperationId } from '#kits/subscriptions/domain/operation.js';
import { requireTopic } from '#kits/subscriptions/domain/require-topic.js';
import {
  SubscriptionMatcher,
  wasSubscribedAt,
} from '#kits/subscriptions/domain/subscription-matcher.js';
import { requestedOperation } from '#kits/subscriptions/persistence/operations.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import type {
  ConfirmedRetryDead,
  OperationState,
  RetryDeadCount,
  ChosenEvent,
} from '#model/deliveries/delivery-shapes.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import { compileFilter } from '#model/events/filter/compile-filter.js';
import { EventNotFound } from '#model/events/topic.errors.js';
import { withoutHidden } from '#model/events/transform/hidden-fields.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { topicViews } from '#model/subscriptions/subscription-topics.js';
import { storedOrderKey } from '../core/order-key.js';
import {
  DELIVERY_OPTIONS,
  DELIVERY_POLICIES,
  RetryLookups,
  type DeliveryModuleOptions,
} from '../delivery-module.options.js';
import { DeliveryProcess } from '../delivery-process.js';
import { ChosenEventsTooLarge } from '../delivery.errors.js';
import { DeadLetterStore } from '../persistence/dead-letter.store.js';
import {
  ManualRetryStore,
  type DeadLetterSelection,
  type ChosenRecord,
} from '../persistence/manual-retry.store.js';
import { RequestedRetryStore } from '../persistence/requested-retries.js';
import { WaitingStore } from '../persistence/waiting.store.js';
import { asDelivered } from '../runtime/decoding.js';
import type { DeliveryPolicies } from '../runtime/ports.js';
import { ReadEvent } from '../runtime/read-event.js';

const READ_WITHIN_MS = 2_000;
const READ_AT_ONCE = 16;
/**
 * The most bytes in one resend. All its events are read into memory before the first is stored, so
 * that either all are sent or none.
 */
const MAX_BYTES = 32 * 1024 * 1024;

/**
 * The pause after a step of a large operation, by the step's result. Applying a part blocks
 * checkpoints, so even the shortest pause must let them run.
 */
const PAUSES_MS = { applied: 50, waiting: 500, none: 15_000 };

type TopicLog = TopicDescription & { readonly ends: ReadonlyMap<number, number> };

/**
 * Starts manual retries of dead letters, resends, and immediate retries of waiting events.
 * Repeating an operation id starts nothing.
 */
@Injectable()
export class DeliverAgain {
  private readonly steps: PeriodicTask;

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly directory: SubscriptionDirectory,
    private readonly manualRetries: ManualRetryStore,
    private readonly delivery: DeliveryProcess,
    private readonly unitOfWork: UnitOfWork,
    private readonly decoder: RecordDecoder,
    @Inject(DELIVERY_OPTIONS) private readonly options: DeliveryModuleOptions,
    @Inject(DELIVERY_POLICIES) private readonly policies: DeliveryPolicies,
    private readonly waiting: WaitingStore,
    private readonly retries: RequestedRetryStore,
    private readonly deadLetters: DeadLetterStore,
    tasks: TaskRunner,
    @Optional() private readonly lookups?: RetryLookups,
  ) {
    let pauseMs = PAUSES_MS.none;
    this.steps = tasks.add({
      name: `Continuing manual retries of ${options.kind}s`,
      run: async () => {
        pauseMs = Math.min(PAUSES_MS[await manualRetries.step()], PAUSES_MS[await retries.step()]);
        if (pauseMs > PAUSES_MS.applied && !options.hasDelays) await retries.failBlocked();
      },
      pauseMs: () => (this.steps.isFailing ? PAUSES_MS.none : pauseMs),
    });
  }

  /**
   * Starts a manual retry of the selected dead letters. Each gets all its attempts again.
   * @throws FilterInvalid, SubscriptionNotFound, TransportUnavailable, DatabaseUnavailable, or with
   *   a filter RegistryUnavailable
   */
  async retryDeadLetters(request: RetryDeadRequest): Promise<OperationState> {
    const selection = await this.selectionOf(request);
    const operation = await this.operationOf(request);
    const state = await this.manualRetries.retryDeadLetters(
      operation,
      selection,
      request.deadSince,
    );
    this.steps.wakeSoon();
    return this.delivery.carryOut(request.subscriptionUid, state);
  }

  /**
   * The dry run of a manual retry: counts the selected dead letters, and remembers them for a later
   * `confirm`.
   * @throws the errors of `retryDeadLetters`
   */
  async count(request: RetryDeadRequest): Promise<RetryDeadCount> {
    const selection = await this.selectionOf(request);
    return { total: await this.manualRetries.count(await this.operationOf(request), selection) };
  }

  /**
   * Retries the dead letters that `count` found for the same operation. The result's `operation` is
   * null if that list is no longer stored.
   * @throws the errors of `retryDeadLetters`
   */
  async confirm(request: OperationRequest): Promise<ConfirmedRetryDead> {
    const state = await this.manualRetries.retryCounted(await this.operationOf(request));
    this.steps.wakeSoon();
    return { operation: state ? this.delivery.carryOut(request.subscriptionUid, state) : null };
  }

  /**
   * Resends chosen events of the topic, delivered or not, whatever the filter says now.
   * @throws EventNotFound, ChosenEventsTooLarge, SubscriptionNotFound, LogUnavailable,
   *   TopicRequired, RegistryUnavailable, DatabaseUnavailable
   */
  async resend(request: ResendRequest): Promise<OperationState> {
    const { subscriptionUid } = request;
    const subscription = await this.directory.require(subscriptionUid);
    const records = await this.read(subscription, request);
    const operation = requestedOperation('resend', request, this.unitOfWork);
    const state = await this.manualRetries.resend(operation, records);
    return this.delivery.carryOut(subscriptionUid, state);
  }

  /**
   * Retries waiting events now, and with `withDead` also dead letters. A delayed job starts early
   * only if the request names it. If the request names a single job that was merged into a newer
   * one, the newer job is retried instead.
   * @throws SubscriptionNotFound, OwnerUnavailable, LogUnavailable, DatabaseUnavailable
   */
  async retry(request: RetryRequest): Promise<OperationState> {
    const { subscriptionUid, group } = request;
    const subscription = await this.directory.require(subscriptionUid);
    const topics = topicViews(subscription).map(({ topic }) => topic);
    const { rowIds, dead } = await this.rowsOf(subscription, request);
    const hasRows = (rowIds?.length ?? 0) + dead.length > 0;
    const instead = hasRows ? undefined : await this.forSuccessor(subscription, request);
    if (instead) return this.retry(instead);
    // A repeated request may join a running operation of the same type. Retrying dead letters can
    // last for days, so it gets the type `retry-dead`, which later plain retries do not join.
    const operation = requestedOperation(
      dead.length > 0 ? 'retry-dead' : 'retry',
      request,
      this.unitOfWork,
    );
    const state = await this.retries.ask(
      operation,
      topics,
      rowIds,
      this.options.hasDelays,
      group,
      dead,
    );
    // The job may have been merged into a newer one since its row was found. The retry of that
    // newer job then needs a new operation id, because repeating the request's id starts nothing.
    const isEmpty = hasRows && (state?.total === 0 || state?.id !== operation.id);
    const late = isEmpty ? await this.forSuccessor(subscription, request) : undefined;
    if (late) return this.retry({ ...late, operationId: newOperationId(this.options.kind) });
    this.steps.wakeSoon();
    return this.delivery.carryOut(subscriptionUid, state);
  }

  /** The rows of the waiting events and the dead letters that a request names. */
  private async rowsOf(
    subscription: SubscriptionState,
    { messageIds, at, withDead }: RetryRequest,
  ) {
    if (!messageIds) return { rowIds: null, dead: [] };
    const ids = new Set(messageIds);
    const find = async () => ({
      rowIds: await this.waiting.rowIds(subscription.uid, ids, at),
      // Look up dead letters second, so that an event that becomes one meanwhile is in at least one
      // of the two lists.
      dead: withDead ? await this.deadLetters.rowIds(subscription.uid, messageIds, at) : [],
    });
    const found = await find();
    if (!this.lookups || found.rowIds.length + found.dead.length >= ids.size) return found;
    await this.lookups.storeDelayed(subscription, [...ids], at);
    return find();
  }

  /**
   * Returns the same request for the job that the named job was merged into (by debounce, or as a
   * duplicate of a unique job), or undefined if there is none. It handles only requests with a
   * single id, because each id without a position costs a search of the log.
   */
  private async forSuccessor(
    subscription: SubscriptionState,
    request: RetryRequest,
  ): Promise<RetryRequest | undefined> {
    const { messageIds, at } = request;
    if (messageIds?.length !== 1) return undefined;
    const successor = await this.lookups?.successorOf(subscription, messageIds[0]!, at);
    return successor && { ...request, messageIds: [successor.messageId], at: successor.at };
  }

  private async operationOf(request: OperationRequest) {
    await this.directory.require(request.subscriptionUid);
    return requestedOperation('retry-dead', request, this.unitOfWork);
  }

  /**
   * Which dead letters a request selects. The request's filter sees each event in the same form as
   * the subscription's own filter does.
   */
  private async selectionOf({
    subscriptionUid,
    ids,
    at,
    filter,
    group,
  }: RetryDeadRequest): Promise<DeadLetterSelection> {
    if (group !== undefined) return { group };
    if (ids !== null) return this.deadLetters.rowIds(subscriptionUid, ids, at);
    if (filter === null) return null;
    const passes = compileFilter(filter);
    let found: Promise<SubscriptionState> | undefined;
    return async (record, position) => {
      const subscription = await (found ??= this.directory.require(subscriptionUid));
      // A dead letter of a deleted topic cannot be sent, and it is no longer known which fields
      // that topic hid from the tenant.
      if (subscription.tenant !== null && subscription.deletedTopics?.includes(position.topic))
        return false;
      const read = await asDelivered(this.decoder, subscription, ReadEvent.at(record, position));
      return passes(withoutHidden(subscription, read.event, position.topic));
    };
  }

  /** Reads the events to resend from the log. Rejects the whole list if one event is missing. */
  private async read(
    subscription: SubscriptionState,
    { events, subscribedOnly, matchingOnly }: ResendRequest,
  ): Promise<readonly ChosenRecord[]> {
    const names = events.map(({ topic }) => requireTopic(subscription, topic).topic);
    const logs = new Map<string, TopicLog | undefined>();
    for (const name of new Set(names)) logs.set(name, await this.logOf(name));
    const isAllowed = (record: LogRecord): boolean =>
      !subscribedOnly ||
      wasSubscribedAt(requireTopic(subscription, record.topic), logs.get(record.topic)!.id, record);
    const policy = this.policies.policyOf(subscription);
    const found: ChosenRecord[] = [];
    let bytes = 0;
    for (const part of chunksOf(events, READ_AT_ONCE)) {
      const first = found.length;
      const records = await Promise.all(
        part.map((chosen, at) => this.recordAt(logs.get(names[first + at]!), chosen)),
      );
      for (const [inPart, record] of records.entries()) {
        const index = first + inPart;
        const { partition, offset } = part[inPart]!;
        const read = record && isAllowed(record) ? ReadEvent.of(record) : undefined;
        if (read === undefined || !isVisible(subscription, read)) {
          throw new EventNotFound({ partition, offset, index });
        }
        read.detach();
        bytes += read.bytes;
        if (bytes > MAX_BYTES) throw new ChosenEventsTooLarge(index, MAX_BYTES);
        const { name, id } = logs.get(names[index]!)!;
        const at = { topic: name, topicId: id, partition, offset };
        const orderKey = storedOrderKey(read.orderKeyUnder(policy));
        const { summary, event } = await asDelivered(this.decoder, subscription, read);
        const matcher = matchingOnly && new SubscriptionMatcher(requireTopic(subscription, name));
        if (matcher && !matcher.matches(id, { ...at, leaderEpoch: record!.leaderEpoch, event }))
          throw new EventNotFound({ partition, offset, index });
        found.push({ ...at, orderKey, tenant: read.event.tenant, record: read, summary });
      }
    }
    return found;
  }

  private async logOf(name: string): Promise<TopicLog | undefined> {
    const topic = await this.log.admin.describeTopic(name);
    return topic && { ...topic, ends: await this.log.admin.offsets(name, 'latest') };
  }

  private async recordAt(
    log: TopicLog | undefined,
    { partition, offset }: ChosenEvent,
  ): Promise<LogRecord | undefined> {
    if (log === undefined || offset >= (log.ends.get(partition) ?? 0)) return undefined;
    const { name, id } = log;
    return findRecord(this.log, { topic: name, topicId: id, partition, offset }, READ_WITHIN_MS);
  }
}

/** A subscription of a tenant gets only that tenant's events. */
const isVisible = ({ tenant }: SubscriptionState, { event }: ReadEvent): boolean =>
  isShownTo(tenant, event);

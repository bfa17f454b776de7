import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionCreated } from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import {
  requireChoiceOfId,
  requireSubscription,
  seesSubscription,
  tenantFor,
} from '#kits/auth/permissions.js';
import { maxEndpointsOf } from '#kits/auth/portal-tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { TenantFence } from '#kits/auth/tenant-fence/tenant-fence.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { GroupCommits } from '#lib/async/group-commit.js';
import { waitAtMost } from '#lib/async/wait.js';
import { meansDatabaseUnavailable } from '#lib/database/database.errors.js';
import { limitLockWaits } from '#lib/database/session.js';
import { newUid } from '#lib/entities/ids.js';
import { MemoryGuard } from '#lib/health/memory-guard.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { compileFilter } from '#model/events/filter/compile-filter.js';
import { PositionInvalid } from '#model/events/topic.errors.js';
import type { SubscriptionInput } from '#model/subscriptions/subscription-shapes.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { requireOperatorsQueue } from '../domain/queue-definition.js';
import { requireNoneAdded, requireRecordHeaders } from '../domain/record-headers.js';
import { parseRequestedStart } from '../domain/requested-start.js';
import { requireKind } from '../domain/subscription-input.js';
import {
  ResumeUnknown,
  SubscriptionIdTaken,
  TooManyEndpoints,
} from '../domain/subscription.errors.js';
import { requireOptions, type Subscription } from '../domain/subscription.js';
import { requireTransform } from '../domain/transform-definition.js';
import { requireNoHeadersInBatches } from '../domain/webhook/webhook-batch.js';
import { entriesOf, parseTopics, type Selection } from '../domain/webhook/webhook-topics.js';
import { GroupStarts } from '../kinds/group-starts.js';
import {
  requireDeadLetterTopic,
  requireOutcomeTopic,
  requireRightToMove,
} from '../kinds/queue-targets.js';
import { SubscriptionSettings } from '../kinds/subscription-settings.js';
import { requireRightToTopics, startAt, SubscriptionTopics } from '../kinds/subscription-topics.js';
import { DeletedQueues } from '../persistence/deleted-queues.js';
import { DeletedTopics } from '../persistence/deleted-topics.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

/** A creation writes its own row and three of the outbox. */
const ROWS_PER_CREATION = 4;
/** The next group gathers while a transaction runs. A blocked one delays it only this long. */
const GATHER_MS = 50;

interface Creation {
  readonly principal: Principal;
  readonly subscription: Subscription;
}

type Resumed = Pick<Subscription, 'requestedStart' | 'finished'>;

const byTenant = (a: Creation, b: Creation): number =>
  (a.subscription.tenant ?? '') < (b.subscription.tenant ?? '') ? -1 : 1;

/** The id of a subscription for which nobody has chosen one. */
export const generatedId = (uuid: string): string => `sub-${uuid}`;

/** Creates a subscription. Its start is converted to offsets before anybody can know of it. */
@Injectable()
export class CreateSubscription {
  private readonly topics: StateIndex<TopicState>;
  private readonly groups = new GroupCommits(async (creations: readonly Creation[]) => {
    const areStored = this.tryTogether(creations);
    await waitAtMost(GATHER_MS, Promise.allSettled([areStored]));
    return { areStored };
  });

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectStateTable(topicsState) table: StateTable<TopicState>,
    @InjectUnitOfWork('subscriptions') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly subscriptionTopics: SubscriptionTopics,
    private readonly deletedTopics: DeletedTopics,
    private readonly store: SubscriptionStore,
    private readonly writer: SubscriptionWriter,
    private readonly fence: TenantFence,
    private readonly settings: SubscriptionSettings,
    private readonly tenants: TenantDirectory,
    private readonly memory: MemoryGuard,
    private readonly groupStarts: GroupStarts,
    private readonly deletedQueues: DeletedQueues,
    private readonly positions: LogPositions,
  ) {
    this.topics = table.indexBy(({ name }) => name);
  }

  /**
   * @param chosenId undefined: Millrace generates one
   * @param dryRun whether to check the subscription without storing it
   * @param keyedId the UUID for a generated id; default: the uid
   * @throws SubscriptionIdTaken, TooManyEndpoints, IdForbidden, UnknownKind, PositionInvalid,
   * TopicNotFound, TenantForbidden, TenantRequired, AllTenantsConflict, FilterInvalid,
   * RecordHeadersForbidden, QueueDelayInvalid, LogUnavailable, MemoryFull, and the errors of
   * GroupStarts, SubscriptionSettings, SubscriptionTopics, and the checks in queue-targets.ts
   */
  async execute(
    principal: Principal,
    chosenId: string | undefined,
    input: SubscriptionInput,
    dryRun: boolean,
    keyedId?: string,
  ): Promise<Subscription> {
    const uid = newUid();
    const id = chosenId ?? generatedId(keyedId ?? uid);
    requireSubscription(principal, id);
    requireRightToTopics(principal, parseTopics(input));
    // The operator has chosen the ids that a key is limited to.
    if (principal.subscriptions === null) requireChoiceOfId(principal, chosenId);
    const subscription = await this.design(principal, { uid, id }, input);
    // The transaction should not wait for Kafka, but must know a limit that was just set.
    if (subscription.kind === 'webhook') await this.tenants.current(subscription.tenant);
    if (dryRun) await this.rehearse(principal, subscription);
    else await this.commit({ principal, subscription });
    return subscription;
  }

  /** Concurrent creations on the same topics need the same locks, so they share a transaction. */
  private async commit(creation: Creation): Promise<void> {
    const key = entriesOf(creation.subscription)
      .map(({ topicUid }) => topicUid)
      .join();
    const { areStored } = await this.groups.run(key, creation, ROWS_PER_CREATION);
    if (!(await areStored)) await this.unitOfWork.run((tx) => this.insert(tx, [creation]));
  }

  /** @returns false if none is stored. Then each runs alone, and gets only its own error. */
  private async tryTogether(creations: readonly Creation[]): Promise<boolean> {
    try {
      await this.unitOfWork.run((tx) => this.insert(tx, creations));
      return true;
    } catch (error) {
      // After a lost connection, the transaction may have committed.
      if (creations.length === 1 || meansDatabaseUnavailable(error)) throw error;
      return false;
    }
  }

  /** @param creations on the same topics */
  private async insert(tx: UnitOfWorkTransaction, creations: readonly Creation[]): Promise<void> {
    const subscriptions = creations.map(({ subscription }) => subscription);
    // The lock of one tenant, which may be in deletion, must not hold up the others.
    if (creations.length > 1) await limitLockWaits(tx.manager, GATHER_MS);
    await this.fence.pass(
      tx.manager,
      subscriptions.map(({ tenant }) => tenant),
    );
    await this.deletedTopics.lockExisting(tx.manager, entriesOf(subscriptions[0]!));
    await this.writer.create(tx, subscriptions, subscriptionCreated);
    // All transactions lock their tenants in the same order, which prevents deadlocks.
    for (const { principal, subscription } of creations.toSorted(byTenant)) {
      await this.requireWithinLimit(tx, principal, subscription);
      const subject = subjectOf('subscription', subscription);
      recordAction(tx, auditEntry(principal, 'subscription.created', subject));
    }
    this.memory.admit(subscriptions);
  }

  /** After the insert, so that a repeated request learns that its id is taken. */
  private async requireWithinLimit(
    { manager }: UnitOfWorkTransaction,
    { portal }: Principal,
    { kind, tenant }: Subscription,
  ): Promise<void> {
    const state = this.tenants.get(tenant);
    const limit = portal ? maxEndpointsOf(state) : (state?.limits.endpoints ?? null);
    if (kind !== 'webhook' || tenant === null || limit === null) return;
    if ((await this.store.lockAndCountEndpoints(manager, tenant)) > limit)
      throw new TooManyEndpoints(limit);
  }

  /** A dry run leaves no trace, so it must not let a key probe for ids that are hidden from it. */
  private async rehearse(principal: Principal, subscription: Subscription): Promise<void> {
    const holder = await this.store.findById(subscription.id);
    if (holder && seesSubscription(principal, holder)) throw new SubscriptionIdTaken(holder.id);
    const withFreeId = { ...subscription, id: subscription.uid };
    await this.unitOfWork.rehearse((tx) =>
      this.insert(tx, [{ principal, subscription: withFreeId }]),
    );
  }

  /** Continues where a deleted queue has stopped, if the topic had one with this id. */
  private async resumed(
    id: string,
    tenant: string | null,
    earliest: Selection,
  ): Promise<Partial<Selection & Resumed>> {
    const position = await this.deletedQueues.find({ id, tenant, topicUid: earliest.topicUid });
    if (position === null) throw new ResumeUnknown(id);
    if (position?.kafkaTopicId !== earliest.kafkaTopicId) return {};
    const offsets = { ...earliest.start };
    for (const [partition, first] of Object.entries(offsets))
      offsets[partition] = Math.max(first, position.start[partition] ?? 0);
    const fixed = await this.positions.fixStart(earliest.topic, { offsets });
    return {
      ...startAt(earliest, fixed),
      requestedStart: { offsets },
      finished: position.finished,
    };
  }

  private async design(
    principal: Principal,
    { uid, id }: Pick<Subscription, 'uid' | 'id'>,
    input: SubscriptionInput,
  ): Promise<Subscription> {
    const kind = requireKind(input.kind);
    const asked = parseRequestedStart(input.start);
    if (asked === 'resume' && kind !== 'queue')
      throw new PositionInvalid('Only a queue can resume.');
    const requestedStart = asked === 'resume' ? 'earliest' : asked;
    const tenant = tenantFor(principal, input.tenant);
    const options = requireOptions(kind, input);
    const { name = null, filter = null } = input;
    compileFilter(filter);
    const recordHeaders = requireRecordHeaders(kind, input.recordHeaders ?? []);
    requireNoneAdded(principal.tenant, [], recordHeaders);
    const kindAndSettings = this.settings.design({ uid, tenant, kind }, input, principal);
    await this.settings.requirePermitted({ uid, tenant, kind }, kindAndSettings);
    requireNoHeadersInBatches(kindAndSettings, recordHeaders);
    requireTransform(kindAndSettings, options.transform);
    requireOperatorsQueue(kindAndSettings, { tenant, ...options });
    const target = requireRightToMove(principal, kindAndSettings);
    // Last, so that a dry run checks the definition also for a topic that does not exist yet.
    const definition = { ...input, ...kindAndSettings, tenant };
    const start = await this.groupStarts.resolve(definition, requestedStart);
    const selection = await this.subscriptionTopics.select(definition, start);
    if (target !== undefined) await requireDeadLetterTopic(this.topics, target, selection.topic);
    const whole = { ...definition, topic: selection.topic };
    await requireOutcomeTopic(principal, this.topics, this.log.admin, whole);
    const now = this.clock.now();
    return {
      uid,
      id,
      name,
      ...selection,
      ...kindAndSettings,
      tenant,
      options,
      requestedStart,
      ...(asked === 'resume' && (await this.resumed(id, tenant, selection))),
      recordHeaders,
      status: 'active',
      reason: null,
      since: now,
      createdAt: now,
      health: null,
      version: 1,
    };
  }
}

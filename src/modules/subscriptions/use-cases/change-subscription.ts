import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionUpdated } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { AlreadyCreated } from '#kits/auth/keyed-id.js';
import { requireSubscription, seesSubscription } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { detailsOfChange } from '#kits/telemetry/audit/changed-settings.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { expecting } from '#lib/errors/error-code.js';
import { compileFilter } from '#model/events/filter/compile-filter.js';
import { requireAudience } from '#model/events/tenant-rule.js';
import type {
  SubscriptionInput,
  SubscriptionPatch,
  SubscriptionView,
} from '#model/subscriptions/subscription-shapes.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { dropsRevision, refiltersUnread } from '../domain/dropped-filters.js';
import { withHistory } from '../domain/former-settings.js';
import {
  requireOperatorsQueue,
  requireSameGroup,
  requireWithinRetention,
} from '../domain/queue-definition.js';
import { requireNoneAdded, requireRecordHeaders } from '../domain/record-headers.js';
import { parseRequestedStart } from '../domain/requested-start.js';
import { applyPatch } from '../domain/subscription-input.js';
import {
  FieldImmutable,
  FilterStillNeeded,
  SubscriptionIdTaken,
} from '../domain/subscription.errors.js';
import {
  changedFields,
  changesFilter,
  requireOptions,
  requireSameIdentity,
  withFilter,
  type FilterStart,
  type Subscription,
} from '../domain/subscription.js';
import { requireTransform } from '../domain/transform-definition.js';
import { requireNoHeadersInBatches } from '../domain/webhook/webhook-batch.js';
import { entriesOf, hasTopic } from '../domain/webhook/webhook-topics.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import {
  requireDeadLetterTopic,
  requireOutcomeTopic,
  requireRightToAnnounce,
  requireRightToMove,
} from '../kinds/queue-targets.js';
import { SubscriptionSettings } from '../kinds/subscription-settings.js';
import { SubscriptionTopics } from '../kinds/subscription-topics.js';
import { SubscriptionViews } from '../kinds/subscription-views.js';
import { WebhookEncryption } from '../kinds/webhook-encryption.js';
import { DeletedTopics } from '../persistence/deleted-topics.js';
import { requireVisible, SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';
import { CreateSubscription, generatedId } from './create-subscription.js';

/** How a request applies its change. */
export interface WriteOptions {
  readonly ifMatch: string | undefined;
  /** Whether to check the change without storing it. */
  readonly dryRun: boolean;
}

/**
 * Returns the complete definition that a request wants, given the present subscription. It runs
 * again once the row is locked, so two concurrent patches do not undo each other.
 */
export type Edit = (present: SubscriptionView) => SubscriptionInput;

/**
 * Replaces the definition of a subscription. Positions and status stay as they are.
 * A changed filter applies from the present end of each partition, a changed webhook from the next
 * attempt.
 */
@Injectable()
export class ChangeSubscription {
  private readonly topicsByName: StateIndex<TopicState>;

  constructor(
    private readonly store: SubscriptionStore,
    private readonly positions: LogPositions,
    private readonly writer: SubscriptionWriter,
    private readonly settings: SubscriptionSettings,
    private readonly views: SubscriptionViews,
    private readonly creation: CreateSubscription,
    private readonly subscriptionTopics: SubscriptionTopics,
    private readonly deletedTopics: DeletedTopics,
    private readonly kinds: DeliveryKinds,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly encryption: WebhookEncryption,
  ) {
    this.topicsByName = topics.indexBy(({ name }) => name);
  }

  /**
   * Creates a subscription or changes it to the given definition. Idempotent. It never moves a
   * position, resumes a subscription or changes a signing secret. A missing start keeps its value.
   * Other missing fields get their defaults. The tenant defaults to the caller's and cannot change.
   * So an operator who omits it gets an error, and replaces no tenant's subscription by mistake.
   * @throws the errors of CreateSubscription and `replace`
   */
  async put(
    principal: Principal,
    id: string,
    input: SubscriptionInput,
    options: WriteOptions,
  ): Promise<{ readonly subscription: Subscription; readonly created: boolean }> {
    requireSameId(input.id, id);
    requireSubscription(principal, id);
    const present = await this.store.findById(id);
    // A hidden subscription looks like a missing one.
    if (present === undefined || !seesSubscription(principal, present)) {
      if (principal.tenant !== null) throw new SubscriptionNotFound(id);
      requireIfMatch(options.ifMatch, undefined);
      const creating = this.creation.execute(principal, id, input, options.dryRun);
      // With two concurrent PUTs, the second one changes the subscription of the first.
      const subscription = await creating.catch(expecting(SubscriptionIdTaken));
      if (subscription) return { subscription, created: true };
    }
    const edit = () => ({ ...input, tenant: input.tenant ?? principal.tenant });
    return { subscription: await this.replace(principal, id, edit, options), created: false };
  }

  /**
   * Creates a subscription with the id of an idempotency key. A repeat returns the first one.
   * @throws AlreadyCreated, and the errors of CreateSubscription and `replace`
   */
  async createOnce(
    principal: Principal,
    keyedId: string | undefined,
    input: SubscriptionInput,
    dryRun: boolean,
  ): Promise<Subscription> {
    try {
      return await this.creation.execute(principal, input.id, input, dryRun, keyedId);
    } catch (error) {
      if (!(error instanceof SubscriptionIdTaken) || input.id || !keyedId) throw error;
    }
    const id = generatedId(keyedId);
    const first = requireVisible(id, await this.store.findById(id), principal);
    const rehearsal = { ifMatch: undefined, dryRun: true };
    const put = await this.put(principal, id, input, rehearsal).catch(expecting(FieldImmutable));
    if (put && changedFields(first, put.subscription).length === 0) return first;
    throw new AlreadyCreated(id);
  }

  /** Changes only the given fields (RFC 7396). @throws the errors of `replace` */
  async patch(
    principal: Principal,
    id: string,
    patch: SubscriptionPatch,
    options: WriteOptions,
  ): Promise<Subscription> {
    requireSameId(patch.id, id);
    // An invalid start is reported even if the subscription does not exist.
    parseRequestedStart(patch.start);
    return this.replace(principal, id, (present) => applyPatch(present, patch), options);
  }

  /**
   * Gives an existing subscription the definition that `edit` returns. If that changes nothing, it
   * stores nothing, and the version stays.
   * @throws SubscriptionNotFound, PositionInvalid, PreconditionFailed, FieldImmutable,
   * FilterInvalid, RecordHeadersForbidden, QueueDelayInvalid, TenantRequired, AllTenantsConflict,
   * FilterStillNeeded, LogUnavailable, and the errors of SubscriptionSettings, requireRightToMove,
   * requireDeadLetterTopic and requireOutcomeTopic
   */
  async replace(
    principal: Principal,
    id: string,
    edit: Edit,
    { ifMatch, dryRun = false }: Partial<WriteOptions> = {},
  ): Promise<Subscription> {
    const inputFor = (present: Subscription): SubscriptionInput => {
      const input = edit(this.views.show(present));
      const start = input.start === undefined ? undefined : parseRequestedStart(input.start);
      requireIfMatch(ifMatch, present);
      requireSameIdentity(present, { ...input, start });
      return input;
    };
    requireSubscription(principal, id);
    const seen = requireVisible(id, await this.store.findById(id), principal);
    const from = await this.checkBeforeLock(principal, seen, inputFor(seen));
    const planned = await this.reselect(principal, seen, inputFor(seen));
    return this.writer.change(
      principal,
      id,
      async (tx, present, at) => {
        const input = inputFor(present);
        // Another request may have changed the filter meanwhile, so that this one changes it back.
        const start = from ?? (await this.startOfNewFilter(present, input));
        const isAsSeen = present.uid === seen.uid && present.version === seen.version;
        const selection = isAsSeen ? planned : await this.reselect(principal, present, input);
        const added = selection?.topics?.filter((each) => !hasTopic(entriesOf(present), each));
        await this.deletedTopics.lockExisting(tx.manager, added ?? []);
        const changed = this.changed(
          principal,
          { ...present, ...selection },
          input,
          start ?? { from: {} },
        );
        const fields = changedFields(present, changed);
        if (fields.length === 0) return present;
        await this.requireNeededFilters(present, changed);
        const subject = subjectOf('subscription', present);
        const [before, after] = [this.readable(present), this.readable(changed)];
        const details = detailsOfChange(fields, present.kind, before, after);
        recordAction(tx, auditEntry(principal, 'subscription.changed', subject, details));
        return this.writer.update(tx, withHistory(present, changed), subscriptionUpdated, at);
      },
      dryRun,
    );
  }

  /** Any change of a webhook encrypts its secrets anew, so only their readable form compares. */
  private readable({ uid, kind, settings }: Subscription): object | null {
    return kind === 'webhook' ? this.encryption.readableDefinitionOf(uid, settings) : settings;
  }

  /** It asks another module while the row is locked, because each change brings the limit nearer. */
  private async requireNeededFilters(present: Subscription, changed: Subscription): Promise<void> {
    if (!dropsRevision(present, changed)) return;
    const { ranges } = await this.kinds.ask(present.kind, 'unread', {
      subscriptionUid: present.uid,
    });
    if (ranges.some((range) => refiltersUnread(present, changed, range)))
      throw new FilterStillNeeded();
  }

  private reselect(principal: Principal, present: Subscription, input: SubscriptionInput) {
    const settings = this.settings.design(present, input, principal);
    const definition = { ...input, ...settings, tenant: present.tenant };
    return this.subscriptionTopics.reselect(principal, present, definition);
  }

  /** Checks a definition against the locked subscription, and applies it. */
  private changed(
    principal: Principal,
    present: Subscription,
    input: SubscriptionInput,
    from: FilterStart,
  ): Subscription {
    const topic = this.topics.get(present.topicUid);
    const wanted = this.settings.design(present, input, principal);
    requireWithinRetention(wanted, topic?.retentionSeconds, present);
    // The caller must be allowed to publish to a new target topic. These checks run again,
    // because another request may have changed the queue before the lock.
    requireRightToMove(principal, wanted, present);
    requireRightToAnnounce(principal, wanted, present);
    const options = requireOptions(present.kind, input);
    requireAudience({ tenant: present.tenant, ...options }, topic);
    const recordHeaders = requireRecordHeaders(present.kind, input.recordHeaders ?? []);
    requireNoHeadersInBatches(wanted, recordHeaders);
    requireTransform(wanted, options.transform, present.options.transform);
    requireOperatorsQueue(wanted, { tenant: present.tenant, ...options });
    requireSameGroup(wanted, present);
    requireNoneAdded(principal.tenant, present.recordHeaders, recordHeaders);
    const { name = null, filter = null } = input;
    const changed = { ...present, ...wanted, name, options, recordHeaders };
    return changesFilter(present, filter) ? withFilter(changed, filter, from) : changed;
  }

  /**
   * Queries Kafka and DNS before the row is locked, so no lock waits for them.
   * @returns the offsets from which a changed filter applies
   */
  private async checkBeforeLock(
    principal: Principal,
    seen: Subscription,
    input: SubscriptionInput,
  ): Promise<FilterStart | undefined> {
    compileFilter(input.filter ?? null);
    const wanted = this.settings.design(seen, input, principal);
    await this.settings.requirePermitted(seen, wanted);
    const target = requireRightToMove(principal, wanted, seen);
    if (target !== undefined) await requireDeadLetterTopic(this.topicsByName, target, seen.topic);
    const whole = { ...seen, ...wanted };
    await requireOutcomeTopic(principal, this.topicsByName, this.log.admin, whole, seen);
    // The topic of a broken subscription was deleted, so Kafka has no offsets for it.
    return this.startOfNewFilter(seen, input);
  }

  /** The present end of each partition; undefined if the filter stays, or the topic is gone. */
  private async startOfNewFilter(
    present: Subscription,
    { filter = null, topics }: SubscriptionInput,
  ): Promise<FilterStart | undefined> {
    // `reselect` reads the ends of several topics.
    if (present.topics || topics) return undefined;
    if (present.status === 'broken' || !changesFilter(present, filter)) return undefined;
    const { offsets, leaderEpochs } = await this.positions.fixStart(present.topic, 'latest');
    return { from: offsets, leaderEpochs };
  }
}

/** @throws FieldImmutable if a body names another id than its request */
function requireSameId(named: string | undefined, id: string): void {
  if (named !== undefined && named !== id) throw new FieldImmutable('id');
}

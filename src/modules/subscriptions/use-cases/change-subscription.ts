import { Injectable } from '@nestjs/common';
import { isDeepStrictEqual } from 'node:util';

import { requireIfMatch } from '#common/entities/etag.js';
import { compileFilter } from '#common/events/filter/compile-filter.js';
import { requireAudience } from '#common/events/tenant-rule.js';
import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import {
  subscriptionUpdated,
  type FilterExpression,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import { requireSubscription } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { LogPositions } from '#shared/subscriptions/positions/log-positions.js';
import { requireWithinRetention } from '../domain/queue-definition.js';
import { requireNoneAdded, requireRecordHeaders } from '../domain/record-headers.js';
import type { SettingsChange } from '../domain/subscription-input.js';
import {
  changesFilter,
  requireSameIdentity,
  withFilter,
  type FilterStart,
  type Subscription,
  type SubscriptionChange,
} from '../domain/subscription.js';
import { requireNoHeadersInBatches } from '../domain/webhook/webhook-batch.js';
import { requireDeadLetterTopic, requireRightToMove } from '../kinds/dead-letter-topic.js';
import { SubscriptionSettings } from '../kinds/subscription-settings.js';
import { requireVisible, SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

/** How a request applies its change. */
export interface WriteOptions {
  readonly ifMatch: string | undefined;
  /** Whether to check the change without storing it. */
  readonly dryRun: boolean;
}

/** A change of an existing subscription. */
export interface SubscriptionRevision extends WriteOptions {
  readonly identity: SubscriptionChange;
  /** Undefined keeps the present one. */
  readonly name: string | null | undefined;
  /** Undefined keeps the present value. */
  readonly allTenants: boolean | undefined;
  /** Undefined keeps the present value. */
  readonly raw: boolean | undefined;
  /** Creates the new filter from the present one; null: all events. */
  readonly filterOf: (present: Subscription) => FilterExpression | null;
  /** Undefined keeps the present ones. */
  readonly recordHeaders: readonly string[] | undefined;
  readonly settingsOf: SettingsChange;
}

/** The names that REST has for the changed fields. The settings have the name of their kind. */
function changedFields(before: Subscription, after: Subscription): readonly string[] {
  const names = {
    name: 'name',
    allTenants: 'allTenants',
    raw: 'raw',
    filters: 'filter',
    recordHeaders: 'recordHeaders',
    settings: before.kind,
  };
  return (Object.keys(names) as (keyof typeof names)[])
    .filter((field) => !isDeepStrictEqual(before[field], after[field]))
    .map((field) => names[field]);
}

/**
 * Changes an existing subscription, for both PUT and PATCH. Positions and status stay as they are.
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
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {
    this.topicsByName = topics.indexBy(({ name }) => name);
  }

  /**
   * @throws SubscriptionNotFound, PreconditionFailed, FieldImmutable, FilterInvalid,
   * RecordHeadersForbidden, QueueDelayInvalid, TenantRequired, AllTenantsConflict, LogUnavailable,
   * and the errors of SubscriptionSettings.requirePermitted, requireRightToMove and
   * requireDeadLetterTopic
   */
  async execute(
    principal: Principal,
    id: string,
    revision: SubscriptionRevision,
  ): Promise<Subscription> {
    requireSubscription(principal, id);
    const seen = requireVisible(id, await this.store.findById(id), principal);
    const from = await this.prepare(principal, seen, revision);
    return this.writer.change(
      principal,
      id,
      async (tx, present, at) => {
        requireIfMatch(revision.ifMatch, present);
        requireSameIdentity(present, revision.identity);
        const changed = this.changed(principal, present, revision, from);
        requireNoneAdded(principal.tenant, present.recordHeaders, changed.recordHeaders);
        if (changed === present) return present;
        const subject = subjectOf('subscription', present);
        const fields = changedFields(present, changed);
        recordAction(tx, auditEntry(principal, 'subscription.changed', subject, { fields }));
        return this.writer.update(tx, changed, subscriptionUpdated, at);
      },
      revision.dryRun,
    );
  }

  /** The changed subscription, or the same object if nothing changes. */
  private changed(
    principal: Principal,
    present: Subscription,
    revision: SubscriptionRevision,
    from: FilterStart,
  ): Subscription {
    const { name = present.name, allTenants = present.allTenants, raw = present.raw } = revision;
    const isSame =
      name === present.name && allTenants === present.allTenants && raw === present.raw;
    const named = isSame ? present : { ...present, name, allTenants, raw };
    const topic = this.topics.get(present.topicUid);
    const revised = this.settings.revise(named, revision.settingsOf, principal);
    if (revised.kind === 'queue' && present.kind === 'queue')
      requireWithinRetention(revised.settings, topic?.retentionSeconds, present.settings);
    // Again, because another request may have changed the setting before the lock.
    requireRightToMove(principal, revised, present);
    requireAudience(revised, topic);
    const filter = revision.filterOf(present);
    const filtered = changesFilter(present, filter) ? withFilter(revised, filter, from) : revised;
    const recordHeaders = requireRecordHeaders(
      present.kind,
      revision.recordHeaders ?? present.recordHeaders,
    );
    requireNoHeadersInBatches(revised, recordHeaders);
    return isDeepStrictEqual(recordHeaders, present.recordHeaders)
      ? filtered
      : { ...filtered, recordHeaders };
  }

  /**
   * Queries Kafka and DNS before the row is locked, so no lock waits for them.
   * @returns the offsets from which a changed filter applies
   */
  private async prepare(
    principal: Principal,
    seen: Subscription,
    revision: SubscriptionRevision,
  ): Promise<FilterStart> {
    requireIfMatch(revision.ifMatch, seen);
    requireSameIdentity(seen, revision.identity);
    const filter = revision.filterOf(seen);
    compileFilter(filter);
    await this.settings.requirePermitted(seen, revision.settingsOf, principal);
    if (seen.kind === 'queue') {
      const wanted = this.settings.revise(seen, revision.settingsOf, principal);
      const target = requireRightToMove(principal, wanted, seen);
      if (target !== undefined) await requireDeadLetterTopic(this.topicsByName, target, seen.topic);
    }
    const keepsFilter = seen.status === 'broken' || !changesFilter(seen, filter);
    if (keepsFilter) return { from: {} };
    const { offsets, leaderEpochs } = await this.positions.fixStart(seen.topic, 'latest');
    return { from: offsets, leaderEpochs };
  }
}

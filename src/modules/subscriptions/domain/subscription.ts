import { isDeepStrictEqual } from 'node:util';

import * as s from '#lib/json/schema.js';
import type { DeliveryHealth } from '#model/subscriptions/health.js';
import {
  optionFields,
  type SubscriptionOptions,
} from '#model/subscriptions/subscription-options.js';
import type { SubscriptionInput } from '#model/subscriptions/subscription-shapes.js';
import {
  lifecycleSchema,
  subscriptionBaseSchema,
  type FilterExpression,
  type FilterRevision,
  type KindAndSettings,
  type PartitionOffsets,
  type SubscriptionLifecycle,
  type SubscriptionState,
  type SubscriptionStatus,
} from '#model/subscriptions/subscription-state.js';
import { inTopic, subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import type { RequestedStart } from './requested-start.js';
import { FieldImmutable, TransitionRefused, UnsupportedByKind } from './subscription.errors.js';

/** The number of filter revisions that a subscription keeps. */
export const MAX_FILTER_REVISIONS = 32;

/** Where a filter begins to apply. */
export type FilterStart = Pick<FilterRevision, 'from' | 'leaderEpochs'>;

/**
 * The higher offset per partition, so that revisions have the same order everywhere. The offset of
 * a later leader stays, because its log may be shorter.
 */
function notBefore(added: FilterStart, previous: FilterStart = { from: {} }): PartitionOffsets {
  const partitions = new Set([...Object.keys(previous.from), ...Object.keys(added.from)]);
  const lowest = (key: string): number =>
    (added.leaderEpochs?.[key] ?? -1) > (previous.leaderEpochs?.[key] ?? Infinity)
      ? 0
      : (previous.from[key] ?? 0);
  return Object.fromEntries(
    [...partitions].map((key) => [key, Math.max(added.from[key] ?? 0, lowest(key))]),
  );
}

type Numbered<Revision> = NoInfer<Revision> & { readonly number: number };

/**
 * Adds a revision. If there are more than `limit`, the oldest is removed, and the second one then
 * applies from the beginning. `refiltersUnread` says whether a reader would notice that.
 * No revision applies before the one that precedes it, even after concurrent changes.
 */
export function appendRevision<Added extends FilterStart = Omit<FilterRevision, 'number'>>(
  revisions: readonly Numbered<Added>[],
  added: NoInfer<Added>,
  limit = MAX_FILTER_REVISIONS,
): readonly Numbered<Added>[] {
  const newest = revisions.at(-1);
  const number = (newest?.number ?? 0) + 1;
  const all = [...revisions, { ...added, number, from: notBefore(added, newest) }];
  const kept = all.slice(-limit);
  return kept.length === all.length ? all : [{ ...kept[0]!, from: {} }, ...kept.slice(1)];
}

/** What only this module knows of a subscription. SubscriptionState describes the other fields. */
interface SubscriptionBase extends Omit<
  SubscriptionState,
  | keyof KindAndSettings
  | keyof SubscriptionOptions
  | 'hiddenFields'
  | 'name'
  | 'recordHeaders'
  | 'since'
  | 'createdAt'
> {
  /** For people; several subscriptions can have the same one. */
  readonly name: string | null;
  readonly options: SubscriptionOptions;
  /** The start as requested. */
  readonly requestedStart: Exclude<RequestedStart, 'resume'>;
  /** Digests of a queue's former orderings, filters and transforms. */
  readonly formerSettings?: readonly string[];
  readonly recordHeaders: readonly string[];
  readonly since: Date;
  readonly createdAt: Date;
  /** The last report of its delivery kind; null: there was none. */
  readonly health: DeliveryHealth | null;
  /** Starts at 1 and rises by 1 with each change. */
  readonly version: number;
}

/** A named interest in a topic. Immutable: each function below returns a new object. */
export type Subscription = SubscriptionBase & KindAndSettings;

/** The fields of a subscription that never change, as a request contains them. */
export interface SubscriptionIdentity {
  readonly topic?: string;
  readonly kind?: string;
  readonly tenant?: string | null;
  readonly start?: RequestedStart;
}

/** The options of a definition, with their defaults. @throws UnsupportedByKind */
export function requireOptions(
  kind: Subscription['kind'],
  input: SubscriptionInput,
): SubscriptionOptions {
  const options = s.withDefaults(optionFields, input);
  if (options.deadLetterRetentionSeconds !== null && kind !== 'queue' && kind !== 'webhook')
    throw new UnsupportedByKind(kind, 'dead letters');
  return options;
}

/** The `topics` of a definition; undefined: it has `topic`. */
export const requestedTopics = (
  subscription: Subscription,
): readonly string[] | 'portal' | undefined =>
  subscription.followsPortal ? 'portal' : subscription.topics && subscribedTopics(subscription);

/** The filter that applies to new events. */
export const currentFilter = (subscription: Subscription): FilterExpression | null =>
  subscription.filters.at(-1)?.filter ?? null;

/**
 * Rejects a change of a fixed field. Repeating the present value is allowed. @throws FieldImmutable
 */
export function requireSameIdentity(
  subscription: Subscription,
  change: SubscriptionIdentity,
): void {
  const present: Required<SubscriptionIdentity> = {
    // A webhook with `topics` can go back to one of them.
    topic: inTopic(subscription, change.topic ?? '')?.topic ?? subscription.topic,
    kind: subscription.kind,
    tenant: subscription.tenant,
    start: subscription.requestedStart,
  };
  for (const field of ['topic', 'kind', 'tenant', 'start'] as const) {
    const wanted = change[field];
    if (field === 'start' && wanted === 'resume') continue;
    if (wanted !== undefined && !isDeepStrictEqual(wanted, present[field]))
      throw new FieldImmutable(field);
  }
}

/** Whether `filter` differs from the present one. */
export const changesFilter = (
  subscription: Subscription,
  filter: FilterExpression | null,
): boolean => !isDeepStrictEqual(currentFilter(subscription), filter);

/** The fields that a change has altered, by their names in REST, for the audit log. */
export function changedFields(before: Subscription, after: Subscription): readonly string[] {
  const fieldsOf = (subscription: Subscription): Readonly<Record<string, unknown>> => ({
    name: subscription.name,
    ...subscription.options,
    topics: requestedTopics(subscription),
    filter: currentFilter(subscription),
    recordHeaders: subscription.recordHeaders,
    [subscription.kind]: subscription.settings,
  });
  const [was, is] = [fieldsOf(before), fieldsOf(after)];
  return Object.keys(is).filter((field) => !isDeepStrictEqual(was[field], is[field]));
}

/** The subscription with a filter that applies from certain offsets. */
export const withFilter = (
  subscription: Subscription,
  filter: FilterExpression | null,
  start: FilterStart,
): Subscription => ({
  ...subscription,
  filters: appendRevision(subscription.filters, { ...start, filter }),
});

/** The subscription with another status. */
export const moveTo = (
  subscription: Subscription,
  status: SubscriptionStatus,
  reason: string | null,
  at: Date,
): Subscription => ({ ...subscription, status, reason, since: at });

/**
 * Stops delivery. Pausing a paused subscription changes nothing.
 * @throws TransitionRefused if it is disabled or broken
 */
export function pause(subscription: Subscription, at: Date, reason = 'requested'): Subscription {
  if (subscription.status === 'paused') return subscription;
  if (subscription.status !== 'active') throw new TransitionRefused('pause', subscription.status);
  return moveTo(subscription, 'paused', reason, at);
}

/**
 * Resumes delivery where it was paused or disabled. Resuming an active one changes nothing.
 * @throws TransitionRefused if it is broken
 */
export function resume(subscription: Subscription, at: Date): Subscription {
  if (subscription.status === 'active') return subscription;
  if (subscription.status === 'broken') throw new TransitionRefused('resume', subscription.status);
  return moveTo(subscription, 'active', null, at);
}

/**
 * Stops an active or paused subscription until somebody resumes it. A disabled or broken one stays
 * as it is.
 */
export function disable(subscription: Subscription, reason: string, at: Date): Subscription {
  const { status } = subscription;
  const works = status === 'active' || status === 'paused';
  return works ? moveTo(subscription, 'disabled', reason, at) : subscription;
}

/** Marks a subscription whose topic was deleted. It can never become active again. */
export const breakOff = (subscription: Subscription, reason: string, at: Date): Subscription =>
  subscription.status === 'broken' ? subscription : moveTo(subscription, 'broken', reason, at);

/** The state that a subscription publishes to other modules. */
export const subscriptionStateOf = (subscription: Subscription): SubscriptionState => ({
  ...({ kind: subscription.kind, settings: subscription.settings } as KindAndSettings),
  ...s.pick(subscriptionBaseSchema, {
    ...subscription,
    ...subscription.options,
    name: subscription.name ?? undefined,
    since: subscription.since.toISOString(),
    createdAt: subscription.createdAt.toISOString(),
  }),
});

/** The content of a subscription's lifecycle events. */
export const lifecycleOf = (subscription: Subscription, at: Date): SubscriptionLifecycle =>
  s.pick(lifecycleSchema, { ...subscription, at: at.toISOString() });

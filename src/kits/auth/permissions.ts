import type { Scope } from '#model/access/key-state.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import {
  IdForbidden,
  KeyLimited,
  KeySuspended,
  ScopeMissing,
  SubscriptionForbidden,
  TenantForbidden,
  TopicForbidden,
} from './auth.errors.js';
import type { Principal } from './principal.js';

/** Whether a key has a scope, or one that includes it. */
export const hasScope = ({ scopes }: Principal, scope: Scope): boolean =>
  scopes.has(scope) ||
  scopes.has('admin') ||
  (scope === 'inspect' && (scopes.has('browse') || scopes.has('operate')));

/** @throws ScopeMissing, KeySuspended */
export function requireScope(principal: Principal, scope: Scope): void {
  if (hasScope(principal, scope)) return;
  throw principal.isSuspended ? new KeySuspended() : new ScopeMissing(scope);
}

/** Whether a key has one of these scopes. */
export const hasAnyScope = (principal: Principal, ...scopes: Scope[]): boolean =>
  scopes.some((scope) => hasScope(principal, scope));

/** @throws ScopeMissing, which names the first scope, unless the key has one of them */
export function requireAnyScope(principal: Principal, first: Scope, ...others: Scope[]): void {
  if (!hasAnyScope(principal, ...others)) requireScope(principal, first);
}

/** Whether a key has no tenant, and no limit on topics or subscriptions. */
export const isUnlimited = ({ topics, subscriptions, tenant }: Principal): boolean =>
  topics === null && subscriptions === null && tenant === null;

/**
 * Call this before showing figures of the whole installation.
 * @throws KeyLimited
 */
export function requireUnlimited(principal: Principal): void {
  if (!isUnlimited(principal)) throw new KeyLimited();
}

/** Whether a limit allows a name; null means no limit. */
const allows = (names: readonly string[] | null, name: string): boolean =>
  names === null || names.includes(name);

/** Whether a key's limits allow it to publish to a topic. */
export const mayPublishTo = (
  { publishTopics }: Pick<Principal, 'publishTopics'>,
  topic: string,
): boolean => allows(publishTopics, topic);

/**
 * Call this before events are published to a topic.
 * @throws TopicForbidden
 */
export function requirePublishing(
  principal: Pick<Principal, 'publishTopics' | 'usesOpenTopics'>,
  topic: string,
): void {
  if (!mayPublishTo(principal, topic)) throw new TopicForbidden(topic, principal.usesOpenTopics);
}

/** Whether a key's limit on topics allows this one. */
export const seesTopic = ({ topics }: Principal, topic: string): boolean => allows(topics, topic);

/**
 * Call this before access to a topic, its schemas or its events, and before creating a
 * subscription.
 * @throws TopicForbidden
 */
export function requireTopic(principal: Principal, topic: string): void {
  if (!seesTopic(principal, topic))
    throw new TopicForbidden(topic, principal.usesOpenTopics && principal.subscriptions === null);
}

/**
 * Call this before the lookup of a subscription, so that the response does not reveal its
 * existence.
 * @throws SubscriptionForbidden
 */
export function requireSubscription({ subscriptions }: Principal, id: string): void {
  if (!allows(subscriptions, id)) throw new SubscriptionForbidden(id);
}

/**
 * Whether a key may see a tenant's entities (null: the operator's). If not, respond as if the
 * entity did not exist, so that nobody learns other tenants' ids.
 */
export const seesTenant = (principal: Principal, tenant: string | null): boolean =>
  principal.tenant === null || principal.tenant === tenant;

/**
 * Whether a key may see counts of offsets, such as lag: they include all tenants' events
 * (docs/design/access.md#topics-and-tenants).
 */
export const seesTopicFigures = ({ tenant }: Principal): boolean => tenant === null;

/**
 * Whether a key may see the consumer groups of the topics that it sees. A group reads the events of
 * all tenants, and is none of a key's subscriptions.
 */
export const seesGroups = (principal: Principal): boolean =>
  principal.tenant === null &&
  principal.subscriptions === null &&
  hasAnyScope(principal, 'manage', 'inspect', 'read');

/** Removes stacks and the names of workers, unless the caller has one of the operator's keys. */
export const withVisibleDebugInfo = <Shown extends { readonly debug?: unknown }>(
  { tenant, grant }: Principal,
  shown: Shown,
): Shown => (tenant === null && grant === undefined ? shown : { ...shown, debug: undefined });

type Reach = Pick<SubscriptionState, 'topic' | 'topics' | 'deletedTopics' | 'followsPortal'>;

/**
 * Whether a limit on topics can cover a webhook that follows the portal. A key with `manage` could
 * send the portal's future topics to its own URL, but a tenant's support staff cannot.
 */
export const mayCoverPortal = (principal: Principal): boolean =>
  principal.tenant !== null && hasScope(principal, 'inspect') && !hasScope(principal, 'manage');

/**
 * A removed or deleted topic counts, because the webhook keeps its dead letters.
 * `SubscriptionStore.list` has this in SQL.
 */
function coversTopics(principal: Principal, reach: Reach): boolean {
  const { subscriptionTopics: limit, portal } = principal;
  if (limit === null) return true;
  if (reach.followsPortal && !mayCoverPortal(principal)) return portal !== undefined;
  if (reach.deletedTopics?.some((topic) => !limit.includes(topic))) return false;
  return (reach.topics ?? [reach]).every(({ topic }) => limit.includes(topic));
}

/** Whether a key may use a subscription. If not, respond as if it did not exist. */
export const seesSubscription = (
  principal: Principal,
  subscription: Reach & Pick<SubscriptionState, 'id' | 'tenant' | 'kind'>,
): boolean =>
  (principal.portal === undefined || subscription.kind === 'webhook') &&
  allows(principal.subscriptions, subscription.id) &&
  coversTopics(principal, subscription) &&
  seesTenant(principal, subscription.tenant);

/**
 * Whether a caller may send only events of the periods in which a webhook with `topics` had their
 * topic. A key that reaches the webhook sees all of its topics or none.
 */
export const isHeldToPeriods = (principal: Principal, { topic, topics }: Reach): boolean =>
  Boolean(topics) && (principal.portal !== undefined || !seesTopic(principal, topic));

/**
 * The tenant of an entity that a key creates: the key's own, if it has one.
 * @param named the tenant in the request, if any
 * @throws TenantForbidden if a tenant's key names another tenant
 */
export function tenantFor(principal: Principal, named: string | null | undefined): string | null {
  if (principal.tenant === null) return named ?? null;
  if (named !== undefined && named !== null && named !== principal.tenant) {
    throw new TenantForbidden();
  }
  return principal.tenant;
}

/**
 * All tenants share one set of ids. A tenant that chose one could take it from the operator, or
 * learn that another tenant has it.
 * @param id the id in a request that creates an entity, if any
 * @throws IdForbidden
 */
export function requireChoiceOfId({ tenant }: Principal, id: string | null | undefined): void {
  if (tenant !== null && typeof id === 'string') throw new IdForbidden();
}

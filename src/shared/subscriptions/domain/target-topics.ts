/** The rules for the topics to which a queue publishes. They apply to its definition, and to each use. */
import type { TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { SubscriptionOf } from '#kafka/contracts/subscriptions.contracts.js';

/** The part of a topic that hides fields from tenants. */
export type Hiding = Pick<TopicState, 'customerTransform'>;

/** Why a target could show tenants the fields that the queue's topic hides; undefined: it cannot. */
export function hidingProblem(
  { topic, target }: Readonly<Record<'topic' | 'target', string>>,
  from: Hiding | undefined,
  to: Hiding,
): string | undefined {
  if (!from?.customerTransform) return undefined;
  if (JSON.stringify(from.customerTransform) === JSON.stringify(to.customerTransform))
    return undefined;
  return `"${topic}" hides fields from customers. Give "${target}" the same customerTransform.`;
}

/** Why a topic cannot take the outcomes of a queue on `from`; undefined: it can. */
export function outcomeTopicProblem(
  { topic, tenant, settings }: Pick<SubscriptionOf<'queue'>, 'topic' | 'tenant' | 'settings'>,
  from: Hiding | undefined,
  to: TopicState,
): string | undefined {
  if (to.name === topic) return "`outcomeTopic` is the queue's own topic. Choose another.";
  if ((to.openToTenants || to.portal) && !settings.shareOutcomes)
    return `Tenants can read "${to.name}", so they would see results and errors. Set \`shareOutcomes\`, or choose another topic.`;
  if (tenant !== null) return undefined;
  if (to.requireTenant)
    return `"${to.name}" has requireTenant, but the outcome of a gap, purge or seek has no tenant. Turn it off there.`;
  return hidingProblem({ topic, target: to.name }, from, to);
}

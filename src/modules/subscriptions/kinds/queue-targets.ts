import { deadLetterTopicProblem } from '#common/events/dead-letter.js';
import type { TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { KindAndSettings } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { requirePublishing, requireScope } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { outcomeTopicProblem } from '#shared/subscriptions/domain/target-topics.js';
import {
  DeadLetterTopicMissing,
  DeadLetterTopicUnfit,
  OutcomeTopicMissing,
  OutcomeTopicUnfit,
} from '../domain/subscription.errors.js';

const targetOf = (of: KindAndSettings | undefined): string | undefined =>
  of?.kind === 'queue' ? (of.settings.deadLetterTopic ?? undefined) : undefined;

/**
 * Checks that the caller may publish to the dead-letter topic that it sets.
 * @returns that topic; undefined: there is none, or it stays
 * @throws ScopeMissing, TopicForbidden
 */
export function requireRightToMove(
  principal: Principal,
  wanted: KindAndSettings,
  present?: KindAndSettings,
): string | undefined {
  const target = targetOf(wanted);
  if (target === undefined || target === targetOf(present)) return undefined;
  requireScope(principal, 'publish');
  requirePublishing(principal, target);
  return target;
}

/**
 * Checks that a topic can take the dead letters of a queue on `ownTopic`.
 * @throws DeadLetterTopicMissing, DeadLetterTopicUnfit, TransportUnavailable
 */
export async function requireDeadLetterTopic(
  topicsByName: StateIndex<TopicState>,
  target: string,
  ownTopic: string,
): Promise<void> {
  if (target === ownTopic)
    throw new DeadLetterTopicUnfit("`deadLetterTopic` is the queue's own topic. Choose another.");
  const topic = await topicsByName.lookup(target);
  if (topic === undefined) throw new DeadLetterTopicMissing(target);
  const problem = deadLetterTopicProblem(topic);
  if (problem !== undefined) throw new DeadLetterTopicUnfit(problem);
}

/**
 * Checks a new `outcomeTopic` or `shareOutcomes`, and that the caller may publish to that topic.
 * @throws ScopeMissing, TopicForbidden, OutcomeTopicMissing, OutcomeTopicUnfit, TransportUnavailable
 */
export async function requireOutcomeTopic(
  principal: Principal,
  topicsByName: StateIndex<TopicState>,
  wanted: KindAndSettings & { readonly topic: string; readonly tenant: string | null },
  present?: KindAndSettings,
): Promise<void> {
  if (wanted.kind !== 'queue' || !wanted.settings.outcomeTopic) return;
  const { outcomeTopic: target, shareOutcomes } = wanted.settings;
  const before = present?.kind === 'queue' ? present.settings : undefined;
  if (before?.outcomeTopic === target && before.shareOutcomes === shareOutcomes) return;
  requireScope(principal, 'publish');
  requirePublishing(principal, target);
  const topic = await topicsByName.lookup(target);
  if (topic === undefined) throw new OutcomeTopicMissing(target);
  const problem = outcomeTopicProblem(wanted, topicsByName.get(wanted.topic), topic);
  if (problem !== undefined) throw new OutcomeTopicUnfit(problem);
}

import { deadLetterTopicProblem } from '#common/events/dead-letter.js';
import type { TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { KindAndSettings } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { requirePublishing, requireScope } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { DeadLetterTopicMissing, DeadLetterTopicUnfit } from '../domain/subscription.errors.js';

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

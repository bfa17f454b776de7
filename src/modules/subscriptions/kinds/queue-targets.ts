import type { LogAdmin } from '#kafka/client/event-log.js';
import { isCompacted } from '#kafka/client/read/topic-info.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { requirePublishing, requireScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { outcomeTopicProblem } from '#kits/subscriptions/domain/target-topics.js';
import { deadLetterTopicProblem } from '#model/events/dead-letter.js';
import type { KindAndSettings } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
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

/** Like `requireRightToMove`, for a new `outcomeTopic` or `shareOutcomes`. */
export const requireRightToAnnounce: typeof requireRightToMove = (principal, wanted, present) => {
  if (wanted.kind !== 'queue' || !wanted.settings.outcomeTopic) return undefined;
  const { outcomeTopic: target, shareOutcomes } = wanted.settings;
  const before = present?.kind === 'queue' ? present.settings : undefined;
  if (before?.outcomeTopic === target && before.shareOutcomes === shareOutcomes) return undefined;
  requireScope(principal, 'publish');
  requirePublishing(principal, target);
  return target;
};

/**
 * Checks a new `outcomeTopic` or `shareOutcomes`, and that the caller may publish to that topic.
 * @throws ScopeMissing, TopicForbidden, OutcomeTopicMissing, OutcomeTopicUnfit, TransportUnavailable
 */
export async function requireOutcomeTopic(
  principal: Principal,
  topicsByName: StateIndex<TopicState>,
  admin: LogAdmin,
  wanted: KindAndSettings & { readonly topic: string; readonly tenant: string | null },
  present?: KindAndSettings,
): Promise<void> {
  const target = requireRightToAnnounce(principal, wanted, present);
  if (wanted.kind !== 'queue' || target === undefined) return;
  const topic = await topicsByName.lookup(target);
  if (topic === undefined) throw new OutcomeTopicMissing(target);
  const problem = outcomeTopicProblem(wanted, topicsByName.get(wanted.topic), topic);
  if (problem !== undefined) throw new OutcomeTopicUnfit(problem);
  if (await isCompacted(admin, target))
    throw new OutcomeTopicUnfit(`"${target}" is compacted, and so loses outcomes. Choose another.`);
}

/** Says what a change or a deletion of a topic would break. Pure. */
import { outcomeTopicProblem } from '#kits/subscriptions/domain/target-topics.js';
import { deadLetterTopicProblem } from '#model/events/dead-letter.js';
import type { SubscriptionOf } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';

/** Finds a topic by its name. */
export type Catalog = (name: string) => TopicState | undefined;

type Queue = Pick<SubscriptionOf<'queue'>, 'topic' | 'tenant' | 'settings'>;

function deadLetterFault({ topic, tenant, settings }: Queue, catalog: Catalog): string | undefined {
  if (!settings.deadLetterTopic) return undefined;
  const target = catalog(settings.deadLetterTopic);
  if (target === undefined) return 'Its `deadLetterTopic` would be gone.';
  if (target.requireTenant && tenant === null && !catalog(topic)?.requireTenant)
    return `Its dead letters may lack the tenant that "${target.name}" requires.`;
  return deadLetterTopicProblem(target);
}

function outcomeFault(queue: Queue, catalog: Catalog): string | undefined {
  if (!queue.settings.outcomeTopic) return undefined;
  const target = catalog(queue.settings.outcomeTopic);
  if (target === undefined) return 'Its `outcomeTopic` would be gone.';
  return outcomeTopicProblem(queue, catalog(queue.topic), target);
}

/** Why a queue could no longer publish its dead letters or outcomes; undefined: nothing gets worse. */
export const newFaultOf = (queue: Queue, before: Catalog, after: Catalog): string | undefined =>
  [deadLetterFault, outcomeFault]
    .map((faultOf) => (faultOf(queue, before) === undefined ? faultOf(queue, after) : undefined))
    .find((fault) => fault !== undefined);

/** Whether a topic hides all data from customers. An empty list usually comes from a mistake. */
export const hidesAll = (topic?: Pick<TopicState, 'customerTransform'>): boolean =>
  topic?.customerTransform?.keep?.length === 0;

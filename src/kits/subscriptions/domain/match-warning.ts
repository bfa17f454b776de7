import { mayHaveType } from '#model/events/filter/compile-filter.js';
import type { TopicState } from '#model/topics/topic-state.js';

/**
 * Says that a subscription gets none of a topic's plain records, because they lack the tenant or
 * the type that it asks for. Pure.
 * @returns undefined if the topic's samples give no reason
 */
export function matchWarningOf(
  { tenant, filter }: { readonly tenant: string | null; readonly filter: unknown },
  { name, sampledAttributes: found }: Pick<TopicState, 'name' | 'sampledAttributes'>,
): string | undefined {
  if (!found) return undefined;
  const lacking = [
    ...(tenant !== null && !found.tenant ? ['tenant'] : []),
    ...(!found.type && !mayHaveType(filter, name) ? ['type'] : []),
  ];
  if (lacking.length === 0) return undefined;
  const settings = lacking.map((each) => `${each}From`).join(' and ');
  return `It matches none of the plain Kafka records that were sampled in "${name}", because they have no ${lacking.join(' and no ')}. Set or correct the topic's ${settings}.`;
}

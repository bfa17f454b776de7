/** The rules for a queue's `outcomeTopic`. They apply to its definition, and to each use. */
import type { DataPath } from '#model/events/filter/filter-node.js';
import { startsWith } from '#model/events/transform/transform-path.js';
import { compileTransform, type Transform } from '#model/events/transform/transform.js';
import type { SubscriptionOf } from '#model/subscriptions/subscription-state.js';
import { ignoresHeaders, type TopicState } from '#model/topics/topic-state.js';

/** The part of a topic that hides fields from tenants. */
export type Hiding = Pick<TopicState, 'customerTransform'>;

const covers = (paths: readonly DataPath[], path: DataPath) =>
  paths.some((each) => startsWith(path, each));

/** Whether `to` hides in `result` all that `from` hides in a job, and leaves `state` and `id`. */
function hidesInResults(from: Transform, to: Transform): boolean {
  const source = compileTransform(from).paths.map((path) => ['result', ...path]);
  const target = compileTransform(to).paths;
  if (['state', 'id'].some((name) => covers(target, [name]) === !to.keep)) return false;
  // A wildcard from 0.1.0 may match any field.
  const hidden = from.keep || source.join().includes('*') ? [['result']] : source;
  if (!to.keep) return hidden.every((path) => covers(target, path));
  const others = from.keep ? target.filter((path) => !covers(source, path)) : target;
  return (
    !others.some((path) => covers(hidden, path)) && !hidden.some((path) => covers(others, path))
  );
}

/** Why a topic cannot take the outcomes of a queue on `from`; undefined: it can. */
export function outcomeTopicProblem(
  { topic, tenant, settings }: Pick<SubscriptionOf<'queue'>, 'topic' | 'tenant' | 'settings'>,
  from: Hiding | undefined,
  to: TopicState,
): string | undefined {
  if (to.name === topic) return "`outcomeTopic` is the queue's own topic. Choose another.";
  if (ignoresHeaders(to))
    return `"${to.name}" ignores CloudEvents headers, so it takes no outcomes. Choose another.`;
  if ((to.openToTenants || to.portal) && !settings.shareOutcomes)
    return `Tenants can read "${to.name}", so they would see results and errors. Set \`shareOutcomes\`, or choose another topic.`;
  if (tenant !== null) return undefined;
  if (to.requireTenant)
    return `"${to.name}" has requireTenant, but the outcome of a gap, purge or seek has no tenant. Turn it off there.`;
  const hidden = from?.customerTransform;
  if (!hidden || hidesInResults(hidden, to.customerTransform ?? { omit: [] })) return undefined;
  return `"${topic}" hides fields from customers. Give "${to.name}" a customerTransform that hides them under "result" and leaves "state" and "id", such as {"omit":["result"]}.`;
}

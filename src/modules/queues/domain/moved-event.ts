/** The rules for moving a dead letter to a topic. See docs/design/engine.md. */
import type { Hiding } from '#kits/subscriptions/domain/target-topics.js';
import { plainEvent, type CloudEvent, type ExtensionValue } from '#model/events/cloud-event.js';
import { causedBy } from '#model/events/correlation.js';
import { DEAD_LETTER_DELIVERIES, DEAD_LETTER_SOURCE } from '#model/events/dead-letter.js';
import { JOB_EXTENSIONS } from '#model/events/job-options.js';
import { messageId } from '#model/events/message-id.js';

/** A publisher may have set the count to anything. With nine digits, the sum is still an Integer. */
const COUNT = /^\d{1,9}$/;

/** The event that the dead-letter topic gets. @param deliveries those of this queue */
export function movedEvent(
  event: CloudEvent,
  queue: { readonly id: string; readonly topic: string },
  deliveries: number,
): CloudEvent {
  const extensions: Record<string, ExtensionValue> = {
    ...event.extensions,
    ...causedBy(event, messageId(queue.topic, event), queue.id),
  };
  const earlier = String(extensions[DEAD_LETTER_DELIVERIES]);
  for (const name of JOB_EXTENSIONS) delete extensions[name];
  extensions[DEAD_LETTER_SOURCE] = queue.id;
  extensions[DEAD_LETTER_DELIVERIES] = deliveries + (COUNT.test(earlier) ? Number(earlier) : 0);
  return { ...plainEvent(event), extensions };
}

/** A queue that publishes dead letters or outcomes from its topic to a target. */
export interface Route {
  readonly topic: string;
  readonly target: string;
  readonly tenant: string | null;
}

/**
 * The operator's queue moves whole events, so the target must hide the same fields from their tenants.
 * @returns why the event must stay; undefined: it may move
 */
export function disclosureProblem(
  event: CloudEvent,
  route: Route,
  from: Hiding | undefined,
  to: Hiding,
): string | undefined {
  if (route.tenant !== null || event.tenant === undefined) return undefined;
  const hidden = from?.customerTransform;
  if (!hidden || JSON.stringify(hidden) === JSON.stringify(to.customerTransform)) return undefined;
  return `"${route.topic}" hides fields from customers. Give "${route.target}" the same customerTransform.`;
}

/**
 * Whether an event that was moved before could return to its topic if it takes this route.
 * @param routesFrom the routes of a topic's queues
 */
export function wouldLoop(
  { extensions, tenant }: CloudEvent,
  route: Route,
  routesFrom: (topic: string) => readonly Route[],
): boolean {
  return extensions[DEAD_LETTER_SOURCE] !== undefined && leadsBack(tenant, route, routesFrom);
}

/** Whether a route is part of a circle for the events of a tenant. */
export function leadsBack(
  tenant: string | undefined,
  route: Route,
  routesFrom: (topic: string) => readonly Route[],
): boolean {
  const reached = new Set([route.target]);
  for (const topic of reached)
    for (const next of routesFrom(topic))
      if (next.tenant === null || next.tenant === tenant) reached.add(next.target);
  return reached.has(route.topic);
}

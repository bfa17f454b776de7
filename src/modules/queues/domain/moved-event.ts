/** The rules for moving a dead letter to a topic. See docs/design/engine.md. */
import type { VerbatimRecord } from '#kits/publishing/verbatim-records.js';
import type { Hiding } from '#kits/subscriptions/domain/target-topics.js';
import { plainEvent, type CloudEvent, type ExtensionValue } from '#model/events/cloud-event.js';
import type { KafkaHeader, ReadRecord } from '#model/events/codec/kafka-binding.js';
import { CAUSE_HEADERS, causedBy, CORRELATION_EXTENSIONS } from '#model/events/correlation.js';
import {
  DEAD_LETTER_DELIVERIES,
  DEAD_LETTER_SOURCE,
  headerFor,
  ORIGIN_PREFIX,
} from '#model/events/dead-letter.js';
import { JOB_EXTENSIONS } from '#model/events/job-options.js';
import { messageId } from '#model/events/message-id.js';
import { ADDED_HEADERS } from '#model/topics/attribute-sources.js';
import type { TopicState } from '#model/topics/topic-state.js';

/** A publisher may have set the count to anything. With nine digits, the sum is still an Integer. */
const COUNT = /^\d{1,9}$/;

const MOVE_EXTENSIONS = [DEAD_LETTER_SOURCE, DEAD_LETTER_DELIVERIES];

/** What a dead-letter topic gets: the record if there is one, and otherwise the event. */
export interface Moved {
  readonly event: CloudEvent;
  readonly record?: VerbatimRecord;
}

/** The event with the extensions of an earlier move that `movedRecord` has written as headers. */
export function withEarlierMove(event: CloudEvent, headers: readonly KafkaHeader[]): CloudEvent {
  const extensions = { ...event.extensions };
  for (const extension of MOVE_EXTENSIONS) {
    const header = headers.findLast(({ name }) => name === headerFor(extension));
    if (header) extensions[extension] = header.value.toString();
  }
  return { ...plainEvent(event), extensions };
}

/**
 * A record with its own bytes, and with headers about this move in place of those of an earlier one.
 * @param moved the record's event, from `movedEvent`
 * @param error is left out if a tenant may read it. Any key of the record's tenant could name the
 *   topic, so it is not enough that the topic is closed.
 */
export function movedRecord(
  record: Omit<ReadRecord, 'topicId' | 'leaderEpoch'>,
  moved: CloudEvent,
  error: string,
  target: Pick<TopicState, 'openToTenants' | 'portal'>,
): VerbatimRecord {
  const { key, value, topic, partition, offset, timestamp } = record;
  const isPrivate = !target.openToTenants && !target.portal && moved.tenant === undefined;
  const origin = { topic, partition, offset, timestamp, ...(isPrivate && { error }) };
  const header = (name: string, text: unknown) => ({ name, value: Buffer.from(String(text)) });
  const headers = [
    ...record.headers.filter(
      // The added headers are now written, so that the record keeps its tenant.
      ({ name }) =>
        name !== ADDED_HEADERS && !name.startsWith(ORIGIN_PREFIX) && !CAUSE_HEADERS.has(name),
    ),
    ...[...CORRELATION_EXTENSIONS, ...MOVE_EXTENSIONS].map((name) =>
      header(headerFor(name), moved.extensions[name]),
    ),
    ...Object.entries(origin).map(([name, text]) => header(ORIGIN_PREFIX + name, text)),
  ];
  return { key, value, headers };
}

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
 * A moved event gets the key that its headers name, which would hide that they may be copied.
 * @returns why the event must stay; undefined: it may move
 */
export function copiedTenantProblem(
  { key, event }: Pick<ReadRecord, 'key'> & { readonly event: CloudEvent },
  from: Pick<TopicState, 'cloudEventsHeaders'> | undefined,
): string | undefined {
  if (event.tenant === undefined || event.partitionkey === undefined) return undefined;
  if (from?.cloudEventsHeaders === 'trust' || key?.toString() === event.partitionkey)
    return undefined;
  return 'Its key differs from its ce_partitionkey, so its tenant may be copied. If it is right, set cloudEventsHeaders to trust.';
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

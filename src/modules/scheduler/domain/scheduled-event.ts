import { hash } from 'node:crypto';

import { newUid } from '#lib/entities/ids.js';
import { plainEvent, type CloudEvent, type PlainEvent } from '#model/events/cloud-event.js';
import { isContextExtension } from '#model/events/correlation.js';
import { EventData } from '#model/events/event-data.js';
import { AttributeInvalid } from '#model/events/event.errors.js';
import { messageId } from '#model/events/message-id.js';
import type { scheduledEventStatuses } from '#model/publishing/scheduler-shapes.js';
import {
  IdAmbiguous,
  ReplaceInvalid,
  ScheduledEventNotFound,
  TooLate,
} from './scheduler.errors.js';
import type { Timing } from './timing.js';

/** Why `ingest` has refused an event when it was due. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
}

/** An event for later, without its data. */
export interface ScheduledEvent {
  readonly id: string;
  readonly source: string;
  readonly type: string;
  readonly key: string | null;
  readonly tenant: string | null;
  readonly topic: string;
  readonly topicUid: string;
  /** Its id in the topic, if that differs from `id`. */
  readonly eventId?: string | null;
  /** The hash of its name. Its deliveries have another one if `eventId` is set. */
  readonly messageId: string;
  readonly uid: string;
  readonly version: number;
  /** The order in which events were scheduled. */
  readonly seq: number;
  readonly status: (typeof scheduledEventStatuses)[number];
  readonly error: Refusal | null;
  readonly publishAt: Date;
  readonly createdAt: Date;
  readonly keyId: string;
}

/** Names a scheduled event. `source` is needed only if several sources use the id. */
export interface ScheduledEventName {
  readonly topic: string;
  readonly tenant: string | null;
  readonly id: string;
  readonly source?: string | undefined;
}

/**
 * The one event that a name has found.
 * @throws ScheduledEventNotFound, IdAmbiguous
 */
export function theOnly(found: readonly ScheduledEvent[]): ScheduledEvent {
  const [event, other] = found;
  if (event === undefined)
    throw new ScheduledEventNotFound(
      'No scheduled event has this id. It may have been cancelled, or published more than a day ago. If it has a tenant and your key has none, add the parameter `tenant`.',
    );
  if (other !== undefined)
    throw new IdAmbiguous(
      'Several sources have scheduled an event with this id. Add the parameter `source`.',
      {
        sources: [event.source, other.source],
      },
    );
  return event;
}

/** @throws TooLate if the event may be in its topic */
export function requireChangeable({ status, publishAt }: ScheduledEvent): void {
  if (status === 'waiting' || status === 'failed') return;
  const fact = status === 'published' ? 'has been published' : 'is being published';
  throw new TooLate(`It is too late: the event ${fact}.`, { status, publishAt });
}

/** The most that a tenant's keys may keep in the scheduler, waiting and failed events together. */
export const tenantLimits = { events: 100_000, bytes: 256 * 1024 * 1024 } as const;

/** Published events and idempotency keys stay for a day. This bounds their size for a tenant. */
export const MAX_DAILY_BYTES = 768 * 1024 * 1024;

/** How long a published event, and an `Idempotency-Key`, are remembered. */
export const REMEMBER_SECONDS = 86_400;

/** Two such names fit into a URL and into an index of Postgres. */
const MAX_NAME_BYTES = 1_024;

/** @throws AttributeInvalid if no URL could name the event, so that nobody could cancel it */
export function requireUsableNames(event: CloudEvent): void {
  // Clients remove these from a path, also when they are escaped.
  if (event.id === '.' || event.id === '..')
    throw new AttributeInvalid('The id of a scheduled event cannot be "." or "..".', {
      attribute: 'id',
    });
  for (const attribute of ['id', 'source', 'type', 'partitionkey', 'tenant'] as const)
    if (Buffer.byteLength(event[attribute] ?? '') > MAX_NAME_BYTES)
      throw new AttributeInvalid(
        `Attribute "${attribute}" of a scheduled event may have at most ${MAX_NAME_BYTES} bytes.`,
        { attribute },
      );
}

/** Reads `replace`, which is text in a query. @throws ReplaceInvalid */
export function isReplacing(replace: unknown, event: CloudEvent, hasOwnId: boolean): boolean {
  if (event.extensions['replace'] !== undefined)
    throw new ReplaceInvalid('`replace` is no extension. Put it into the query or the command.');
  if (replace === undefined || replace === false || replace === 'false') return false;
  if (replace !== true && replace !== 'true')
    throw new ReplaceInvalid('`replace` must be true or false.');
  if (!hasOwnId) throw new ReplaceInvalid('`replace` needs the `id` of the event.');
  return true;
}

/**
 * The id in the topic of an event whose caller has chosen its id. The caller may use that id again,
 * and consumers must not take the second firing for a repeat (ADR 296).
 * @param request its key and a fixed time mark a repeat, even after the scheduler has forgotten both
 */
export function eventIdOf(
  id: string,
  timing: Timing,
  request: { readonly key: string; readonly fingerprint: string } | undefined,
): string {
  if (request === undefined || !('publishAt' in timing)) return `${id}~${newUid()}`;
  const seed = JSON.stringify([request.key, request.fingerprint, timing.publishAt]);
  return `${id}~${hash('sha256', seed).slice(0, 32)}`;
}

/** The event as its topic gets it. */
export function asPublished(event: CloudEvent, eventId: string | undefined): CloudEvent {
  if (eventId === undefined) return event;
  const extensions = { ...event.extensions, scheduledid: event.id };
  return { ...plainEvent(event), id: eventId, extensions };
}

/** The id by which the caller names an event that `asPublished` has returned. */
export function callersIdOf({ id, extensions: { scheduledid } }: CloudEvent): string {
  return typeof scheduledid === 'string' && id.startsWith(`${scheduledid}~`) ? scheduledid : id;
}

/** Neighbouring events mostly share their due list, which saves a hash. */
let last: { topic: string; tenant: string | null; list: string } | undefined;

/**
 * A due list holds the events of one topic and tenant. They go out in order, and due lists take
 * turns.
 * @returns a UUID without hyphens
 */
export function dueListOf(topic: string, tenant: string | null): string {
  if (topic !== last?.topic || tenant !== last.tenant)
    last = { topic, tenant, list: hash('sha256', `${topic}/${tenant ?? ''}`).slice(0, 32) };
  return last.list;
}

/** An event as Postgres keeps it. */
export interface KeptEvent {
  readonly attributes: string;
  readonly data: Buffer | null;
}

/** Keeps the data byte for byte. */
export const toKept = (event: CloudEvent): KeptEvent => ({
  attributes: JSON.stringify({ ...plainEvent(event), data: undefined }),
  data: event.data?.bytes ?? null,
});

/** The reverse of `toKept`. */
export function fromKept({ attributes, data }: KeptEvent): CloudEvent {
  const event = JSON.parse(attributes) as PlainEvent;
  if (data === null) return event;
  return Object.assign(event, { data: EventData.received(data, event.datacontenttype) });
}

/** Tells a repeat from another event with the same id. It ignores the trace and the cause. */
export function fingerprintOf(event: CloudEvent, timing: Timing, topicUid: string): string {
  const { data, extensions } = event;
  const known = { ...plainEvent(event), data: undefined, extensions: undefined };
  const others = Object.entries(extensions)
    .filter(([name]) => !isContextExtension(name))
    .toSorted(([one], [other]) => (one < other ? -1 : 1));
  const text = Buffer.from(JSON.stringify([topicUid, timing, known, others]));
  return hash('sha256', data ? Buffer.concat([text, data.bytes]) : text, 'base64url');
}

/** The message id of an event's deliveries. With `eventId`, it differs from the scheduler's own. */
export const deliveredIdOf = ({
  eventId: id,
  topic,
  tenant,
  source,
  messageId: own,
}: ScheduledEvent): string =>
  id ? messageId(topic, { id, source, tenant: tenant ?? undefined }) : own;

import { FieldInvalid } from '#lib/http/request-errors.js';
import { membersOf } from '#lib/json/json-members.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { parseJsonEventBytes } from '#model/events/codec/json-format.js';
import type { EventData } from '#model/events/event-data.js';
import { CAPPED, cappedFor } from '#model/events/retry-options.js';
import type { Schedule } from './schedule.js';

/** Every run stores a copy, and a page of the list shows up to 500 events. */
const MAX_EVENT_BYTES = 16 * 1024;

const NOT_ALLOWED = new Map([
  ['id', 'Each run has an id of its own.'],
  ['time', 'Each run has the time at which it is due.'],
  ...['runAt', 'runat'].map(
    (name) => [name, 'Each run has its own time. Use "delaySeconds".'] as const,
  ),
  ['tenant', "Each run has the schedule's tenant, which the parameter `tenant` names."],
  ['key', 'A CloudEvent has its key in "partitionkey".'],
]);

/**
 * Checks what `eventOfRun` does not.
 * @param event the text of a JSON object
 * @throws FieldInvalid
 */
export function requireTemplate(event: Buffer): void {
  if (event.length > MAX_EVENT_BYTES)
    throw new FieldInvalid('event', `The event may take at most ${MAX_EVENT_BYTES} bytes.`);
  for (const { name } of membersOf(event) ?? []) {
    const reason = NOT_ALLOWED.get(name);
    if (reason) throw new FieldInvalid(`event.${name}`, `Omit "${name}". ${reason}`);
  }
}

/** A schedule's event with other data, which is JSON or text. @param data undefined: none */
export function withData(event: Buffer, data: EventData | undefined): Buffer {
  const members = (membersOf(event) ?? [])
    .filter(({ name }) => name !== 'data' && name !== 'data_base64')
    .map(({ name, bytes }) => `${JSON.stringify(name)}:${bytes.toString()}`);
  if (data)
    members.push(
      `"data":${data.kind === 'json' ? data.bytes.toString() : JSON.stringify(data.value)}`,
    );
  return Buffer.from(`{${members.join(',')}}`);
}

/** A schedule's event, with the mark that `cappedFor` gives one of its runs. */
export function cappedTemplate(keyTenant: string | null, event: Buffer, run: CloudEvent): Buffer {
  if (cappedFor(keyTenant, run) === run) return event;
  return Buffer.from(`${event.toString().slice(0, -1)},"${CAPPED}":true}`);
}

/** The error of a run that could not become a scheduled event. */
export const RUN_ID_TAKEN = {
  code: 'SCHEDULER.ID_TAKEN',
  message: 'Another scheduled event has the source and the id of this run.',
} as const;

/** The id of a run's event, such as `daily-report-20260303T080000Z`. */
export const runId = (scheduleId: string, at: Date): string =>
  `${scheduleId}-${at.toISOString().replace(/[-:]|\.\d+/g, '')}`;

/** The default source of a schedule's runs. It names the tenant, because each has its own ids. */
export const sourceOfRuns = ({ id, tenant }: Pick<Schedule, 'id' | 'tenant'>): string =>
  tenant === null ? `/schedules/${id}` : `/schedules/${encodeURIComponent(tenant)}/${id}`;

/**
 * The event of one run. Its payload has the bytes of the schedule's.
 * @throws EventError
 */
export function eventOfRun(
  { id, tenant, topic, event }: Pick<Schedule, 'id' | 'tenant' | 'topic' | 'event'>,
  at: Date,
): CloudEvent {
  const defaults = { specversion: '1.0', source: sourceOfRuns({ id, tenant }), type: topic };
  const own = { id: runId(id, at), time: at.toISOString(), tenant };
  // Of members with one name, the last one counts.
  const members = [JSON.stringify(defaults), event.toString(), JSON.stringify(own)]
    .map((object) => object.slice(1, -1).trim())
    .filter((text) => text !== '');
  return parseJsonEventBytes(Buffer.from(`{${members.join(',')}}`));
}

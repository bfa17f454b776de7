/**
 * Tells the repeats of one call of a client from other events with the same id. A generated id
 * names its call by itself. A caller may use its own id again, so the client adds a `callId`, which
 * the record keeps in a header (docs/design/publishing.md#a-repeated-call). Pure.
 */
import type { CloudEvent } from '#model/events/cloud-event.js';
import type { KafkaHeader } from '#model/events/codec/kafka-binding.js';
import { toRecord } from '#model/events/codec/to-record.js';
import { AttributeInvalid } from '#model/events/event.errors.js';
import { parseRecordHeaders } from '#model/events/record-headers.js';
import { eventBytes, type AcceptedEvent } from './accept-event.js';
import { EventTooLarge } from './admission.errors.js';

const CALL_HEADER = 'millrace-call';
const VALID_CALL_ID = /^[!-~]{1,64}$/;
const NO_DATA = Buffer.alloc(0);
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;

/** A client sends these members with an event, so that Millrace can recognise a repeat. */
export interface ClientCall {
  /** The same in each attempt of the call. Undefined: no other call has the event's id. */
  readonly callId?: string;
  /** Set in a repeat: how long ago the first attempt began that may have stored the event. */
  readonly firstAttemptAgeSeconds?: number;
  /** Headers for the record that are no attributes, as an export has them. */
  readonly recordHeaders?: readonly KafkaHeader[];
}

/** A record, with the id and the type of its event. */
interface NamedRecord {
  readonly eventId: string;
  readonly type: string;
  readonly record: { readonly headers: readonly KafkaHeader[]; readonly value: Buffer | null };
}

/** Whether a member of an event in JSON format belongs to `ClientCall`. */
export const isCallMember = (name: string): boolean =>
  name === 'callId' || name === 'firstAttemptAgeSeconds' || name === 'recordHeaders';

/** Checks the members of an event that describe its call. @throws AttributeInvalid */
export function clientCallOf(members: Readonly<Record<string, unknown>>): ClientCall {
  const { callId, firstAttemptAgeSeconds: age } = members;
  if (callId !== undefined && !(typeof callId === 'string' && VALID_CALL_ID.test(callId)))
    throw new AttributeInvalid('"callId" must have 1 to 64 visible ASCII characters.');
  if (age !== undefined && !(typeof age === 'number' && age >= 0))
    throw new AttributeInvalid('"firstAttemptAgeSeconds" must be a number, and not negative.');
  const given = members['recordHeaders'];
  const recordHeaders = given === undefined ? undefined : parseRecordHeaders(given);
  return { callId, firstAttemptAgeSeconds: age, recordHeaders };
}

/** The event with a record that names its call, if that has an id, and has the call's headers. */
export function withCall(accepted: AcceptedEvent, call: ClientCall | undefined): AcceptedEvent {
  if (call?.callId === undefined && call?.recordHeaders === undefined) return accepted;
  const { key, value, partitionBy } = accepted.record;
  const headers = [...accepted.record.headers, ...(call.recordHeaders ?? [])];
  if (call.callId !== undefined)
    headers.push({ name: CALL_HEADER, value: Buffer.from(call.callId) });
  return { ...accepted, record: { key, value, headers, partitionBy } };
}

/** The record gets a call's headers after the check of its size. @throws EventTooLarge */
export function requireRoomForHeaders(
  event: CloudEvent,
  call: ClientCall | undefined,
  maxEventBytes: number,
): void {
  if (call?.recordHeaders === undefined) return;
  const record = toRecord(event);
  const bytes = eventBytes({ ...record, headers: [...record.headers, ...call.recordHeaders] });
  if (bytes > maxEventBytes)
    throw new EventTooLarge(
      `With its recordHeaders, the event takes ${bytes} bytes; the topic's maxEventBytes is ${maxEventBytes}.`,
      { bytes, maxEventBytes },
    );
}

/** The `callId` with which a record was published. */
export const callIdOf = ({ headers }: NamedRecord['record']): string | undefined =>
  headers.find(({ name }) => name === CALL_HEADER)?.value.toString();

/** Whether a record may have copies. A caller's own id without a `callId` proves none. */
export const mayHaveCopies = ({ eventId, record }: NamedRecord): boolean =>
  UUID.test(eventId) || callIdOf(record) !== undefined;

/**
 * Whether two records with one message id were stored for the same call. After a failed call, the
 * application may send a generated id again as its own, so only one of them has a `callId`. A UUID
 * may also be a caller's own id, so the content must then be equal too.
 */
export function areCopies(one: NamedRecord, other: NamedRecord): boolean {
  const [first, second] = [callIdOf(one.record), callIdOf(other.record)];
  if (first !== undefined && second !== undefined) return first === second;
  const hasSameData = (one.record.value ?? NO_DATA).equals(other.record.value ?? NO_DATA);
  return UUID.test(one.eventId) && one.type === other.type && hasSameData;
}

/** Reads what a request to publish or to schedule asks for, as a whole and for each event. */
import { Logger } from '@nestjs/common';

import { newUid } from '#lib/entities/ids.js';
import { errorClass, MillraceError } from '#lib/errors/millrace-error.js';
import { problemOf } from '#lib/http/problem.js';
import type { JsonMember } from '#lib/json/json-members.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import {
  parseHttpEvents,
  type HttpEventRequest,
  type Query,
  type ReceivedEvents,
} from '#model/events/codec/http-binding.js';
import { eventOf, type EventReader } from '#model/events/codec/json-format.js';
import { EventError, ParameterUnknown } from '#model/events/event.errors.js';
import { requireBatchSize } from './domain/accept-event.js';
import { clientCallOf, isCallMember, type ClientCall } from './domain/client-call.js';
import { IdempotencyKeyInvalid, idempotencyOf, type Idempotency } from './idempotency-key.js';

const NO_BODY = Buffer.alloc(0);

/**
 * The request has no body. Only a binary CloudEvent may omit it.
 * @remedy Send the event.
 */
export class BodyEmpty extends errorClass('INGEST.BODY_EMPTY', 'invalid') {}

interface Request extends Pick<HttpEventRequest, 'query'> {
  readonly headers: HttpEventRequest['headers'] & { readonly 'content-type'?: string };
  readonly params: { readonly topic: string };
  readonly body?: unknown;
}

/** The events of a request. `events` has only those that could be read. */
export interface RequestedEvents extends ReceivedEvents {
  /** The header `Idempotency-Key`. With it, `keys` is empty and `partial` is false. */
  readonly idempotency?: Idempotency;
  /** The members `idempotencyKey`, by the index in `events`. Empty if no event has one. */
  readonly keys: readonly (Idempotency | undefined)[];
  /**
   * The members `publishAt`, `delaySeconds` and `replace`, unchecked, by the index in `events`. The
   * query has filled in a missing time or `replace`. Empty if no event has one.
   */
  readonly times: readonly (Query | undefined)[];
  /** The members that describe a client's call, by the index in `events`. Empty if none has them. */
  readonly calls: readonly (ClientCall | undefined)[];
  /** The ids of the events in JSON format that came without one. */
  readonly generatedIds: ReadonlySet<string>;
  /** Whether this is a batch whose events fail alone. */
  readonly partial: boolean;
  /** With `partial`: why events could not be read, by their index in the request. */
  readonly refused: ReadonlyMap<number, MillraceError>;
}

/** Reads events in JSON format, and takes out the members that are no attributes. */
class OptionReader {
  readonly keys: Idempotency[] = [];
  readonly times: Query[] = [];
  readonly calls: ClientCall[] = [];
  readonly refused = new Map<number, MillraceError>();
  readonly generatedIds = new Set<string>();
  private count = 0;

  constructor(
    private readonly query: Query,
    private readonly rules: Readonly<Record<'isScheduled' | 'hasHeader' | 'partial', boolean>>,
  ) {}

  readonly read: EventReader = (members, index) => {
    try {
      const event = this.eventOf(members);
      this.count += 1;
      return event;
    } catch (error) {
      if (!this.rules.partial || index === undefined || !(error instanceof EventError)) throw error;
      // A body can hold millions of empty objects, and each would cost an error.
      requireBatchSize(index + 1);
      this.refused.set(index, error);
      return undefined;
    }
  };

  private readonly newId = (): string => {
    const id = newUid();
    this.generatedIds.add(id);
    return id;
  };

  private readonly isOption = ({ name }: JsonMember): boolean =>
    name === 'idempotencyKey' ||
    (this.rules.isScheduled
      ? name === 'publishAt' || name === 'delaySeconds' || name === 'replace'
      : isCallMember(name));

  private eventOf(members: readonly JsonMember[]): CloudEvent {
    const { hasHeader } = this.rules;
    if (!hasHeader && !members.some(this.isOption)) return eventOf(members);
    const attributes: JsonMember[] = [];
    let key: unknown;
    let time: Record<string, unknown> | undefined;
    let call: Record<string, unknown> | undefined;
    for (const member of members) {
      if (!this.isOption(member)) attributes.push(member);
      else if (member.name === 'idempotencyKey') key = member.value ?? undefined;
      else if (isCallMember(member.name)) (call ??= {})[member.name] = member.value ?? undefined;
      else if (member.value !== null) (time ??= {})[member.name] = member.value;
    }
    if (time !== undefined) fillIn(time, this.query);
    const checkedCall = call && clientCallOf(call);
    const event = eventOf(attributes, hasHeader || key !== undefined ? this.newId : undefined);
    if (key !== undefined) {
      if (hasHeader)
        throw new IdempotencyKeyInvalid(
          'Send the header Idempotency-Key or idempotencyKey, not both.',
        );
      const query = time === undefined ? this.query : asQuery(time);
      const { generatedIds } = this;
      this.keys[this.count] = idempotencyOf(key, { query, events: [event], generatedIds });
    }
    if (time !== undefined) this.times[this.count] = time;
    if (checkedCall !== undefined) this.calls[this.count] = checkedCall;
    return event;
  }
}

/** Gives an event's own options those of the query that they lack. */
function fillIn(own: Record<string, unknown>, query: Query): void {
  const hasTime = 'publishAt' in own || 'delaySeconds' in own;
  for (const name of hasTime ? ['replace'] : ['publishAt', 'delaySeconds'])
    if (query[name] !== undefined) own[name] ??= query[name];
  if (typeof own['replace'] === 'boolean') own['replace'] = String(own['replace']);
}

/** A delay has the same fingerprint as a member and in the query, where it is text. */
const asQuery = (time: Query): Query =>
  typeof time['delaySeconds'] === 'number'
    ? { ...time, delaySeconds: String(time['delaySeconds']) }
    : time;

const withoutTime = ({
  publishAt: _at,
  delaySeconds: _delay,
  replace: _replace,
  ...others
}: Query): Query => others;

function isPartial(value: unknown, hasHeader: boolean): boolean {
  if (value === undefined || value === 'false') return false;
  if (value !== 'true')
    throw new ParameterUnknown('"partial" must be true or false.', { fields: ['partial'] });
  if (!hasHeader) return true;
  throw new IdempotencyKeyInvalid(
    'The header Idempotency-Key names a whole request. With partial=true, give each event an idempotencyKey.',
  );
}

/**
 * Reads the events of a request, in any format that publishing takes. With an idempotency key, they
 * need no ids: a caller that remembers only its key could not send the same ones again.
 * @param isScheduled whether the query and the events may have a time and `replace`
 * @throws BodyEmpty, BatchTooLarge, EventError
 */
export function eventsOf(request: Request, { isScheduled = false } = {}): RequestedEvents {
  const { headers } = request;
  const body = Buffer.isBuffer(request.body) ? request.body : NO_BODY;
  if (body.length === 0 && headers['ce-specversion'] === undefined) {
    throw new BodyEmpty('The request has no body. Send an event or a batch.');
  }
  const { partial: parameter, ...query } = request.query;
  const key = headers['idempotency-key'];
  const hasHeader = key !== undefined;
  const partial = isPartial(parameter, hasHeader);
  const reader = new OptionReader(query, { isScheduled, hasHeader, partial });
  const { events, batch, isPlain } = parseHttpEvents({
    contentType: headers['content-type'],
    headers,
    query: isScheduled ? withoutTime(query) : query,
    body,
    topic: request.params.topic,
    newId: newUid,
    readEvent: reader.read,
  });
  const { keys, times, calls, refused, generatedIds } = reader;
  requireBatchSize(events.length + refused.size);
  // The header on a single event must give the same fingerprint as that event's own key.
  const timing = events.length === 1 && times[0] ? { query: asQuery(times[0]) } : { query, times };
  const idempotency = hasHeader
    ? idempotencyOf(key, { ...timing, events, generatedIds, isPlain })
    : undefined;
  return {
    events,
    batch,
    isPlain,
    idempotency,
    keys,
    times,
    calls,
    refused,
    generatedIds,
    partial: partial && batch,
  };
}

/**
 * The items of a batch's response. An event that has failed alone gets its problem (RFC 9457). The
 * first internal error goes to the log, because its problem hides the cause.
 */
export function responseItemsOf<Item>(
  results: readonly (Item | MillraceError)[],
  requestId: string,
) {
  const internal = results.find(
    (each) => each instanceof MillraceError && each.kind === 'internal',
  );
  if (internal) new Logger('Publishing').error(`An event of request ${requestId} failed`, internal);
  return results.map((each) => {
    if (!(each instanceof MillraceError)) return each;
    const { body } = problemOf(each, each.kind === 'internal' ? requestId : undefined);
    return { error: { ...body, retryAfterSeconds: each.retryAfterSeconds } };
  });
}

/**
 * Puts the errors of the events that could not be read among the results of the others.
 * @param results by the index in `events`
 */
export function inRequestOrder<Result>(
  { refused }: Pick<RequestedEvents, 'refused'>,
  results: readonly Result[],
): readonly (Result | MillraceError)[] {
  if (refused.size === 0) return results;
  const all: (Result | MillraceError)[] = [...results];
  for (const [index, error] of refused) all.splice(index, 0, error);
  return all;
}

import {
  parse,
  stringify,
  currentCause,
  withChain,
  type CloudEvent,
  type NewEvent,
} from '@millrace/client';
import { encodeCheckedEvent } from '@millrace/client/outbox';
import type { Serializer } from '@nestjs/microservices';

import { isJsonType } from './media-types.js';

/** An event with its attributes, for `emit`. Anything else that `emit` gets is an event's data. */
export class KafkaEvent<Data = unknown> {
  constructor(readonly event: NewEvent<Data>) {}
}

const eventOf = (message: unknown): NewEvent =>
  message instanceof KafkaEvent ? message.event : { data: message };

/** Notes a message's cause. Nest serializes later, when a handler that does not wait has ended. */
export function withCurrentCause(message: unknown): unknown {
  const cause = currentCause();
  // Nest itself refuses a missing message.
  return cause && message != null ? new KafkaEvent({ cause, ...eventOf(message) }) : message;
}

/** Gives the CloudEvents of a command their cause. In JSON, extensions stand beside the other attributes. */
export function withCauses(request: { readonly events?: unknown }): object {
  if (!Array.isArray(request.events)) return request;
  const events = request.events.map(
    (event) => withChain({ tenant: event?.tenant, extensions: event }).extensions,
  );
  return { ...request, events };
}

/** A record as kafkajs sends it. */
export interface EventRecord {
  readonly key: string | Buffer | null;
  readonly value: string | Buffer | null;
  readonly headers: Record<string, string>;
}

function payloadOf({ data, data_base64, datacontenttype: type }: CloudEvent) {
  if (data_base64 !== undefined)
    return { value: Buffer.from(data_base64, 'base64'), type: type ?? 'application/octet-stream' };
  if (data === undefined) return { value: null, type };
  if (type !== undefined && !isJsonType(type)) return { value: data as string, type };
  return { value: stringify(data), type: type ?? 'application/json' };
}

/**
 * Writes each message as a CloudEvent, in the binary mode of the Kafka binding 1.0.2. Unlike Nest's
 * serializer, it does not take data with a field `key` or `value` for a record.
 */
export class CloudEventSerializer implements Serializer<unknown, EventRecord> {
  /** @param source the `source` of events that have none; default: `/topics/{topic}` */
  constructor(private readonly source?: string) {}

  /** @throws MillraceError CLIENT.EVENT_INVALID, because readers would omit an invalid attribute */
  serialize(message: unknown, options?: { pattern?: string }): EventRecord {
    const given = eventOf(message);
    const source = given.source ?? this.source;
    const { json } = encodeCheckedEvent(options?.pattern ?? '', { ...given, source });
    const event = parse<CloudEvent>(json);
    const { partitionkeybase64: base64, ...rest } = event;
    const { data: _data, data_base64: _bytes, datacontenttype: _type, ...attributes } = rest;
    const { value, type } = payloadOf(event);
    const headers: Record<string, string> = type === undefined ? {} : { 'content-type': type };
    for (const [name, attribute] of Object.entries(attributes))
      if (attribute !== null) headers[`ce_${name}`] = String(attribute);
    const bytes = typeof base64 === 'string' ? Buffer.from(base64, 'base64') : null;
    return { key: event.partitionkey ?? bytes, value, headers };
  }
}

import { hash } from 'node:crypto';

import { JsonWriter } from '#lib/json/json-writer.js';
import { plainEvent, type CloudEvent } from '#model/events/cloud-event.js';
import { storedExtensionsOf } from '#model/events/codec/event-view.js';
import { toHttpBinary } from '#model/events/codec/http-binding.js';
import { writeAttribute, writeData, writeEvent } from '#model/events/codec/write-event.js';
import { CORRELATION_EXTENSIONS, correlationIdOf } from '#model/events/correlation.js';
import { KEY_BASE64, writeKey } from '#model/events/event-key.js';
import { recordTime } from '#model/events/record-time.js';
import { DECODE_ERROR } from '#model/events/registry/decoding.errors.js';
import { traceHeadersOf } from '#model/events/trace-context.js';
import type { WebhookPayload } from '#model/subscriptions/webhook-settings.js';

/** A webhook's body and its headers. Requests share it, so nobody may change it. */
export interface Payload {
  /** Undefined: the event has no data. */
  readonly contentType?: string;
  /** Further headers, names and values in turn. */
  readonly headers: readonly string[];
  /** The headers of the event's trace, which a subscription may hold back. `traceparent` is first. */
  readonly trace: readonly string[];
  readonly body: Buffer;
}

/** An event to send. All subscriptions that read it together get the same object. */
export interface OutgoingEvent {
  readonly event: CloudEvent;
  /** A test event has none. */
  readonly topic?: string;
  /** `msg_…`, the same at every attempt. */
  readonly messageId: string;
  /** The record's timestamp, Unix milliseconds; negative: unknown. */
  readonly timestamp: number;
  /** The JSON that a subscription's template has made of it. It replaces every format. */
  readonly rendered?: Buffer | undefined;
  /** Maintained by this file: the payloads that were made of it. */
  prepared?: unknown;
}

const none: readonly string[] = [];

/** The trace and the chain, for a body that has no place for attributes. */
function contextHeadersOf(event: CloudEvent, messageId: string): readonly string[] {
  const trace = traceHeadersOf(event);
  const chain = correlationIdOf(event, messageId);
  if (chain === messageId) return trace;
  return [...trace, 'webhook-correlation-id', encodeURIComponent(chain)];
}

/**
 * The body that Standard Webhooks proposes: `type`, `timestamp` and `data`, which keeps its exact
 * bytes. Text becomes a JSON string, other bytes become `data_base64`. The key stands beside them.
 */
function standard({ event, timestamp, messageId }: OutgoingEvent): Payload {
  const out = new JsonWriter();
  out.ascii('{"type":');
  writeAttribute(out, event, 'type');
  const withoutTime = out.length;
  out.ascii(',"timestamp":');
  // The event's own time, or else the record's.
  if (!writeAttribute(out, event, 'time')) {
    const time = recordTime(timestamp);
    if (time === undefined) out.truncate(withoutTime);
    else out.string(time);
  }
  writeKey(out, event);
  // This body has no other attribute that could say why it has bytes in place of JSON.
  if (storedExtensionsOf(event)[DECODE_ERROR] !== undefined) {
    out.ascii(`,"${DECODE_ERROR}":`);
    writeAttribute(out, event, DECODE_ERROR);
  }
  writeData(out, event);
  out.ascii('}');
  const trace = contextHeadersOf(event, messageId);
  return { contentType: 'application/json', headers: none, trace, body: out.take() };
}

/** A media type as a header value, without parameters that are not ASCII. */
const asHeader = (mediaType: string): string =>
  /^[\t\x20-\x7e]*$/.test(mediaType) ? mediaType : (mediaType.split(';', 1)[0] ?? '').trimEnd();

/** Many servers accept 8 KiB of headers in total, and would reject every attempt with a longer key. */
const MOST_KEY_CHARACTERS = 4_096;

const isKeyHeader = (name: string): boolean =>
  name === 'ce-partitionkey' || name === `ce-${KEY_BASE64}`;

/** CloudEvents HTTP binding, binary mode: attributes as headers, the data as the body. */
function binary({ event }: OutgoingEvent): Payload {
  const message = toHttpBinary(event);
  const headers: string[] = [];
  const trace = [...traceHeadersOf(event)];
  let contentType: string | undefined;
  for (const name of Object.keys(message.headers)) {
    const value = message.headers[name] ?? '';
    if (name === 'content-type') contentType = asHeader(value);
    else if (name === 'ce-traceparent' || name === 'ce-tracestate') trace.push(name, value);
    else if (value.length > MOST_KEY_CHARACTERS && isKeyHeader(name))
      headers.push('ce-millracekeyomitted', 'true');
    else headers.push(name, value);
  }
  return { contentType, headers, trace, body: message.body };
}

/** CloudEvents HTTP binding, structured mode: the event in JSON format. */
function structured({ event }: OutgoingEvent): Payload {
  const out = new JsonWriter();
  writeEvent(out, event);
  const trace = traceHeadersOf(event);
  return { contentType: 'application/cloudevents+json', headers: none, trace, body: out.take() };
}

/** One element of a batch. */
function batchItem({ event, messageId }: OutgoingEvent): Payload {
  const out = new JsonWriter();
  writeEvent(out, event, { messageId });
  return { headers: none, trace: none, body: out.take() };
}

/** Each one sees only the event, so its result cannot carry anything of a subscription. */
const formats = {
  standard,
  'cloudevents-binary': binary,
  'cloudevents-structured': structured,
  batchItem,
} satisfies Record<WebhookPayload | 'batchItem', (event: OutgoingEvent) => Payload>;

type Format = keyof typeof formats;

/**
 * An event keeps a payload up to this size. It may wait long for a slow subscription, and copying a
 * larger body again costs little beside signing it.
 */
const MOST_KEPT_BYTES = 4_096;

const addLength = (bytes: number, text: string): number => bytes + text.length;

const bytesOf = ({ headers, trace, body }: Payload): number =>
  trace.reduce(addLength, headers.reduce(addLength, body.length));

/** The body and headers for an event: the same at every attempt, and for every subscription. */
export function payloadOf(format: Format, outgoing: OutgoingEvent): Payload {
  const { rendered: body } = outgoing;
  if (body !== undefined) {
    const trace = contextHeadersOf(outgoing.event, outgoing.messageId);
    return { contentType: 'application/json', headers: none, trace, body };
  }
  const kept = (outgoing.prepared ??= {}) as Partial<Record<Format, Payload>>;
  const known = kept[format];
  if (known !== undefined) return known;
  const payload = formats[format](outgoing);
  if (bytesOf(payload) <= MOST_KEPT_BYTES) kept[format] = payload;
  return payload;
}

/** The event without its correlation extensions. All customers' webhooks share the result. */
export function withoutChain(outgoing: OutgoingEvent): OutgoingEvent {
  const stored = storedExtensionsOf(outgoing.event);
  if (CORRELATION_EXTENSIONS.every((name) => stored[name] === undefined)) return outgoing;
  const kept = (outgoing.prepared ??= {}) as { withoutChain?: OutgoingEvent };
  if (kept.withoutChain !== undefined) return kept.withoutChain;
  const { messageId, timestamp, rendered } = outgoing;
  const extensions = { ...outgoing.event.extensions };
  for (const name of CORRELATION_EXTENSIONS) delete extensions[name];
  const event = { ...plainEvent(outgoing.event), extensions };
  return (kept.withoutChain = { event, messageId, timestamp, rendered });
}

/** The trace headers of an attempt. @param traceparent of the attempt's span, if it has one */
export const traceOfAttempt = ({ trace }: Payload, traceparent?: string): readonly string[] =>
  traceparent === undefined
    ? trace
    : ['traceparent', traceparent, ...trace.slice(trace[0] === 'traceparent' ? 2 : 0)];

/** A body has this many bytes more than the sizes of its items: the opening bracket. */
export const batchFrameBytes = 1;

/** The bytes that an item adds to a body, with the comma or bracket after it. */
export const batchItemBytes = (item: OutgoingEvent): number =>
  payloadOf('batchItem', item).body.length + 1;

/** CloudEvents' JSON batch format. The same items always give the same bytes. */
export function batchPayloadOf(items: readonly OutgoingEvent[]): Payload {
  const out = new JsonWriter();
  out.ascii('[');
  for (const item of items) {
    if (out.length > batchFrameBytes) out.ascii(',');
    out.raw(payloadOf('batchItem', item).body);
  }
  out.ascii(']');
  const contentType = 'application/cloudevents-batch+json';
  return { contentType, headers: none, trace: none, body: out.take() };
}

/** The `webhook-id` of a batch. It is a hash of the body, so it never names two bodies. */
export const batchIdOf = (body: Buffer): string => `batch_${hash('sha256', body).slice(0, 40)}`;

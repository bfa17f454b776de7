/**
 * Converts between W3C Trace Context, which HTTP and Kafka carry in headers, and CloudEvents'
 * distributed tracing extension, which carries it in the event.
 */
import { plainEvent, type CloudEvent } from './cloud-event.js';

/** Headers of a message that may identify its trace. */
export interface TraceHeaders {
  readonly traceparent?: unknown;
  readonly tracestate?: unknown;
}

const TRACEPARENT = /^(?!ff)[\da-f]{2}-(?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16}-[\da-f]{2}$/;
/** 32 members of the maximum length. */
const TRACESTATE = /^[\x21-\x7e](?:[\x20-\x7e]{0,16382}[\x21-\x7e])?$/;

const matches = (value: unknown, rule: RegExp): value is string =>
  typeof value === 'string' && rule.test(value);

/** Whether a text is a valid `traceparent`. */
export const isTraceparent = (text: string): boolean => TRACEPARENT.test(text);

/**
 * The extensions that an event gets from the trace of the carrying message; undefined: none. An
 * event's own trace wins, because the extension describes the event's origin. An invalid context is
 * ignored.
 */
export function traceExtensions(
  own: Readonly<Record<string, unknown>>,
  { traceparent, tracestate }: TraceHeaders,
): Readonly<Record<string, string>> | undefined {
  if (!matches(traceparent, TRACEPARENT) || own['traceparent'] !== undefined) return undefined;
  return matches(tracestate, TRACESTATE) ? { traceparent, tracestate } : { traceparent };
}

/** Adds the trace of the carrying message to an event that has none. */
export const withTrace = (event: CloudEvent, headers: TraceHeaders): CloudEvent => {
  const trace = traceExtensions(event.extensions, headers);
  if (trace === undefined) return event;
  return { ...plainEvent(event), extensions: { ...event.extensions, ...trace } };
};

const none: readonly string[] = [];

/** The event's trace as headers for an outgoing message: names and values alternate. */
export const traceHeadersOf = ({ extensions }: CloudEvent): readonly string[] => {
  const { traceparent, tracestate } = extensions;
  if (!matches(traceparent, TRACEPARENT)) return none;
  const parent = ['traceparent', traceparent];
  return matches(tracestate, TRACESTATE) ? [...parent, 'tracestate', tracestate] : parent;
};

/**
 * Carries traces from the call that publishes an event to its handlers
 * (docs/design/node-client.md).
 */
import { withCause } from './cause.js';
import type { Message, NewEvent } from './events.js';

type Carrier = Record<string, string>;

/** The part of OpenTelemetry's global registry that all versions 1.x of its API share. */
interface Registry {
  readonly context?: {
    active(): { setValue(key: symbol, value: unknown): unknown };
    with<Result>(context: unknown, work: () => Result): Result;
  };
  readonly propagation?: {
    inject(context: unknown, carrier: Carrier, by: typeof setter): void;
    extract(context: unknown, carrier: Carrier, by: typeof getter): unknown;
  };
}

/** The part of Sentry's global registry that this uses. It is private, so any of it may be missing. */
type SentryRegistry = { readonly version: string } & Record<
  string,
  { readonly acs?: SentryContexts }
>;

interface SentryContexts {
  withScope?<Result>(
    work: (scope: { setSDKProcessingMetadata?(data: object): void }) => Result,
  ): Result;
}

const REGISTRY = Symbol.for('opentelemetry.js.api.1');

const SUPPRESS_TRACING = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING');

const setter = { set: (carrier: Carrier, name: string, value: string) => (carrier[name] = value) };

const getter = { keys: Object.keys, get: (carrier: Carrier, name: string) => carrier[name] };

const registryOf = (): Registry => (globalThis as { [REGISTRY]?: Registry })[REGISTRY] ?? {};

/** Adds the caller's W3C trace context, if OpenTelemetry has one and the event has none. */
export function withCallersTrace(event: NewEvent): NewEvent {
  const registry = registryOf();
  if (!registry.context || event.extensions?.['traceparent']) return event;
  const carrier: Carrier = {};
  registry.propagation?.inject(registry.context.active(), carrier, setter);
  const { traceparent, tracestate } = carrier;
  if (!traceparent) return event;
  const trace = { traceparent, ...(tracestate ? { tracestate } : {}) };
  return { ...event, extensions: { ...event.extensions, ...trace } };
}

/** Since version 11, Sentry has its own context. This does what its `suppressTracing` does. */
function hiddenFromSentry<Result>(work: () => Result): Result {
  const { __SENTRY__: sentry } = globalThis as { __SENTRY__?: SentryRegistry };
  const contexts = sentry?.[sentry.version]?.acs;
  if (!contexts?.withScope) return work();
  return contexts.withScope((scope) => {
    scope.setSDKProcessingMetadata?.({ __SENTRY_SUPPRESS_TRACING__: true });
    return work();
  });
}

/** Runs work for which OpenTelemetry and Sentry make no spans. */
export function untraced<Result>(work: () => Result): Result {
  const { context } = registryOf();
  if (!context) return hiddenFromSentry(work);
  const suppressed = context.active().setValue(SUPPRESS_TRACING, true);
  return context.with(suppressed, () => hiddenFromSentry(work));
}

/** Runs a handler in its event's trace, if the event has one and the application has OpenTelemetry. */
export function inTraceOf<Result>(message: Pick<Message, 'event'>, handle: () => Result): Result {
  const { context, propagation } = registryOf();
  if (!context || !propagation) return handle();
  const { traceparent, tracestate } = message.event;
  if (typeof traceparent !== 'string') return handle();
  // Only these two: other attributes must not pass for baggage, or for another format's headers.
  const carrier = { traceparent, ...(typeof tracestate === 'string' && { tracestate }) };
  return context.with(propagation.extract(context.active(), carrier, getter), handle);
}

/** Runs a subscription's handler in its event's trace, and with its message as the cause. */
export function inContextOf(
  message: Message,
  subscription: string,
  { correlation }: { readonly correlation: boolean },
  handle: () => unknown,
): unknown {
  const traced = () => inTraceOf(message, handle);
  const { messageId, event } = message;
  return correlation ? withCause({ messageId, event, subscription }, traced) : traced();
}

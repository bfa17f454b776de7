/** The part of OpenTelemetry's global registry that all versions 1.x of its API share. */
interface Registry {
  readonly context?: {
    active(): { setValue(key: symbol, value: unknown): unknown };
    with(context: unknown, work: () => void): void;
  };
}

const REGISTRY = Symbol.for('opentelemetry.js.api.1');
/** The key of `suppressTracing` in @opentelemetry/core, which is loaded only with a collector. */
const SUPPRESS_TRACING = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING');

/**
 * Hides an outgoing request from an SDK that the operator has injected into the process. That would
 * add a second `traceparent`, so that receivers drop both, and record a URL that may hold a secret.
 */
export function withoutInjectedTracing(send: () => void): void {
  const context = (globalThis as { [REGISTRY]?: Registry })[REGISTRY]?.context;
  if (context === undefined) send();
  else context.with(context.active().setValue(SUPPRESS_TRACING, true), send);
}

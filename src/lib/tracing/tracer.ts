/** The attributes of a span. Undefined ones are left out. None may hold a secret or a payload. */
export type Attributes = Readonly<Record<string, string | number | undefined>>;

/** A W3C trace context, as headers and events carry it. It may be missing or invalid. */
export interface TraceContext {
  readonly traceparent?: string | undefined;
  readonly tracestate?: string | undefined;
}

/** A span that begins now. */
export interface SpanStart {
  readonly name: string;
  readonly kind: 'producer' | 'consumer' | 'client' | 'server';
  /** Without a valid one, the span begins a trace. */
  readonly parent: TraceContext;
  /** The tenant whose event or call it is about. Each tenant's spans are limited. */
  readonly tenant: string | undefined;
  readonly attributes: Attributes;
}

/** A span that has begun. */
export interface Span {
  /** Makes this span the parent of others. */
  readonly traceparent: string;
  /** @param errorCode marks it as failed. Messages stay out, because they may quote a payload. */
  end(errorCode?: string, attributes?: Attributes): void;
}

/**
 * Records spans. Only a process with a collector has one, so inject it with `@Optional()`. Callers
 * decide about sampling before they describe a span: an unsampled one must cost next to nothing.
 */
export abstract class Tracer {
  /** The share of new traces that are sampled, from 0 to 1. */
  abstract readonly ratio: number;

  /** Whether a given trace is sampled. Every process gives the same answer. */
  abstract follows(context: TraceContext): boolean;

  /** @returns undefined if the tenant has had its share of spans */
  abstract start(span: SpanStart): Span | undefined;

  /** Samples by chance, so that no caller can force the result. */
  draws(): boolean {
    return Math.random() < this.ratio;
  }
}

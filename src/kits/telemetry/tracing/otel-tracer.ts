import {
  defaultTextMapGetter,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
  type Context,
  type Tracer as SdkTracer,
} from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import {
  AlwaysOnSampler,
  SamplingDecision,
  TraceIdRatioBasedSampler,
  TracerProvider,
  type TracerProviderOptions,
} from '@opentelemetry/sdk-trace';

import type { SamplerSettings } from '#lib/config/tracing.config.js';
import { Tracer, type Span, type SpanStart, type TraceContext } from '#lib/tracing/tracer.js';
import { isTraceparent } from '#model/events/trace-context.js';
import { decisionIn } from './decision.js';

/** Spans about one tenant in each second and process. The export queue has room for 2,048. */
export const TENANT_SPANS_PER_SECOND = 100;

const KINDS = {
  producer: SpanKind.PRODUCER,
  consumer: SpanKind.CONSUMER,
  client: SpanKind.CLIENT,
  server: SpanKind.SERVER,
} as const;

const propagator = new W3CTraceContextPropagator();

/** The lowest bit of the last digit. */
const hasSampledFlag = (traceparent: string): boolean =>
  (Number.parseInt(traceparent.slice(-1), 16) & 1) === 1;

/** A tenant's `tracestate` may hold any text, so it stays out of spans. */
function contextOf({ parent: { traceparent, tracestate }, tenant }: SpanStart): Context {
  const carrier = { traceparent, tracestate: tenant === undefined ? tracestate : undefined };
  return propagator.extract(ROOT_CONTEXT, carrier, defaultTextMapGetter);
}

/** Records spans with OpenTelemetry's SDK. It registers nothing globally, as an injected one does. */
export class OtelTracer extends Tracer {
  readonly ratio: number;
  /** The spans that were left out because of their tenant's limit. */
  limited = 0;
  private readonly tracer: SdkTracer;
  private readonly byTraceId: TraceIdRatioBasedSampler | undefined;
  private readonly spansOfTenants = new Map<string, number>();
  private second = 0;

  /** @param now monotonic milliseconds */
  constructor(
    { parentBased, ratio }: SamplerSettings,
    options: Omit<TracerProviderOptions, 'sampler'>,
    private readonly now: () => number = () => performance.now(),
  ) {
    super();
    this.ratio = ratio;
    this.byTraceId = parentBased ? undefined : new TraceIdRatioBasedSampler(ratio);
    // Callers start only the spans that are sampled.
    const provider = new TracerProvider({ ...options, sampler: new AlwaysOnSampler() });
    this.tracer = provider.getTracer('millrace');
  }

  follows({ traceparent, tracestate }: TraceContext): boolean {
    const isAlwaysOff = this.byTraceId !== undefined && this.ratio === 0;
    if (traceparent === undefined || isAlwaysOff) return false;
    return (decisionIn(tracestate) ?? this.samples(traceparent)) && isTraceparent(traceparent);
  }

  start(start: SpanStart): Span | undefined {
    const { name, kind, tenant } = start;
    if (tenant !== undefined && !this.admits(tenant)) return undefined;
    const context = contextOf(start);
    const parent = trace.getSpanContext(context);
    const attributes = { ...start.attributes, 'millrace.tenant': tenant };
    // The conventions link a message's spans to its creation, also where that is their parent.
    const isOfMessage = parent !== undefined && 'messaging.message.id' in attributes;
    const links = isOfMessage ? [{ context: parent }] : [];
    const span = this.tracer.startSpan(name, { kind: KINDS[kind], attributes, links }, context);
    const { traceId, spanId } = span.spanContext();
    return {
      traceparent: `00-${traceId}-${spanId}-01`,
      end(errorCode, more) {
        span.setAttributes({ ...more, 'error.type': errorCode });
        if (errorCode !== undefined) span.setStatus({ code: SpanStatusCode.ERROR });
        span.end();
      },
    };
  }

  private samples(traceparent: string): boolean {
    if (this.byTraceId === undefined) return hasSampledFlag(traceparent);
    const { decision } = this.byTraceId.shouldSample(ROOT_CONTEXT, traceparent.slice(3, 35));
    return decision === SamplingDecision.RECORD_AND_SAMPLED;
  }

  private admits(tenant: string): boolean {
    const second = Math.floor(this.now() / 1_000);
    if (second !== this.second) this.spansOfTenants.clear();
    this.second = second;
    const count = (this.spansOfTenants.get(tenant) ?? 0) + 1;
    this.spansOfTenants.set(tenant, count);
    if (count > TENANT_SPANS_PER_SECOND) this.limited += 1;
    return count <= TENANT_SPANS_PER_SECOND;
  }
}

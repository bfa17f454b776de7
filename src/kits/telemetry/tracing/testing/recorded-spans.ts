import { InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace';

import type { SamplerSettings } from '#lib/config/tracing.config.js';
import { EventTracer } from '../event-tracer.js';
import { OtelTracer } from '../otel-tracer.js';

export const TRACE_ID = '4bf92f3577b34da6a3ce929d0e0e4736';
export const SAMPLED = `00-${TRACE_ID}-00f067aa0ba902b7-01`;
export const UNSAMPLED = `00-${TRACE_ID}-00f067aa0ba902b7-00`;

/** A real tracer whose spans stay in memory. Its clock moves only with `time.ms`. */
export function recordedSpans(sampler: Partial<SamplerSettings> = {}) {
  const exporter = new InMemorySpanExporter();
  const time = { ms: 0 };
  const tracer = new OtelTracer(
    { parentBased: true, ratio: 1, ...sampler },
    { spanProcessors: [new SimpleSpanProcessor({ exporter })] },
    () => time.ms,
  );
  return {
    tracer,
    events: new EventTracer(tracer),
    time,
    ended: () => exporter.getFinishedSpans(),
  };
}

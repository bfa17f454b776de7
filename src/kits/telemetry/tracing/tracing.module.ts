import { Logger, Module, type DynamicModule, type OnApplicationShutdown } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { defaultResource, resourceFromAttributes, type Resource } from '@opentelemetry/resources';
import type { FastifyInstance } from 'fastify';
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';

import type { ExportSettings } from '#lib/config/tracing.config.js';
import { defineCounter, MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { CallTracer } from '#lib/tracing/call-tracer.js';
import { Tracer } from '#lib/tracing/tracer.js';
import { EventTracer } from './event-tracer.js';
import { OtelTracer } from './otel-tracer.js';
import { traceRoutes } from './route-spans.js';
import { SpanExport } from './span-export.js';

const SPANS = defineCounter('millrace_trace_spans_total', 'Sampled spans, by what became of them.');

const resourceOf = ({ resource }: ExportSettings, modules: readonly string[]): Resource =>
  defaultResource().merge(
    resourceFromAttributes({
      'service.name': 'millrace',
      'service.instance.id': randomUUID(),
      'host.name': hostname(),
      'millrace.modules': modules.join(','),
      ...resource,
    }),
  );

/** Exports spans. Only a process with a collector loads this module, and with it the SDK. */
@Module({})
export class TracingModule implements OnApplicationShutdown {
  constructor(
    private readonly spans: SpanExport,
    tracer: OtelTracer,
    calls: CallTracer,
    host: HttpAdapterHost,
    metrics: MetricsRegistry,
  ) {
    traceRoutes(host.httpAdapter.getInstance<FastifyInstance>(), calls);
    metrics.addCollector(() =>
      Object.entries({ ...spans.counts, limited: tracer.limited }).map(([outcome, value]) => ({
        metric: SPANS,
        labels: { outcome },
        value,
      })),
    );
  }

  /** @param modules the domain modules of the process */
  static forRoot(settings: ExportSettings, modules: readonly string[]): DynamicModule {
    const tracerFor = (spans: SpanExport): OtelTracer =>
      new OtelTracer(settings.sampler, {
        resource: resourceOf(settings, modules),
        spanLimits: { attributeValueLengthLimit: settings.attributeLength },
        spanProcessors: [spans],
      });
    return {
      module: TracingModule,
      global: true,
      providers: [
        { provide: SpanExport, useFactory: () => new SpanExport(settings, new Logger('Tracing')) },
        { provide: OtelTracer, useFactory: tracerFor, inject: [SpanExport] },
        { provide: Tracer, useExisting: OtelTracer },
        CallTracer,
        EventTracer,
      ],
      exports: [CallTracer, EventTracer],
    };
  }

  onApplicationShutdown(): Promise<void> {
    return this.spans.shutdown();
  }
}

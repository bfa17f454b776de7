import { ExportResultCode, type ExportResult } from '@opentelemetry/core';
import { OTLPTraceExporter as JsonExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { OTLPTraceExporter as ProtobufExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import {
  BatchSpanProcessor,
  type ReadableSpan,
  type SpanExporter,
  type SpanProcessor,
} from '@opentelemetry/sdk-trace';

import { waitAtMost } from '#lib/async/wait.js';
import type { CollectorSettings, ExportSettings } from '#lib/config/tracing.config.js';
import { errorCode } from '#lib/errors/error-code.js';

/** A collector that fails now and then gets no more warnings than one in this time. */
const WARN_EVERY_MS = 600_000;
/** At shutdown, a collector that has responded so far gets this time for the last spans. */
const LAST_EXPORT_MS = 1_000;

/** The messages for operators. */
export interface ExportLog {
  log(message: string): void;
  warn(message: string): void;
}

type ExporterOptions = NonNullable<ConstructorParameters<typeof ProtobufExporter>[0]>;

function exporterFor(collector: CollectorSettings): SpanExporter {
  const Exporter = collector.protocol === 'http/json' ? JsonExporter : ProtobufExporter;
  return new Exporter({
    url: collector.url,
    headers: collector.headers,
    compression: collector.compression as ExporterOptions['compression'],
    timeoutMillis: collector.timeoutMs,
    // The exporter's own timeout begins only once it is connected.
    httpAgentOptions: { keepAlive: true, timeout: collector.timeoutMs, ...collector.tls },
  });
}

function reasonOf(error: Error | undefined): string {
  const status = (error as { code?: unknown } | undefined)?.code;
  if (typeof status === 'number') return `HTTP status ${status}`;
  const code = errorCode(error);
  // The port of OTLP over gRPC responds in HTTP/2.
  if (code?.startsWith('HPE_')) return 'it does not speak HTTP/1.1; the usual port is 4318';
  return code ?? error?.message ?? 'no reason';
}

/**
 * Sends spans to the collector in batches. The SDK drops spans without a word, so this class counts
 * them, and tells the operator once.
 */
export class SpanExport implements SpanProcessor {
  /** Spans by their result. `dropped`: too many were waiting. */
  readonly counts = { exported: 0, failed: 0, dropped: 0 };
  private readonly batches: BatchSpanProcessor;
  /** Without path and credentials, which may be secrets. */
  private readonly origin: string;
  private readonly capacity: number;
  /** The spans that wait, or are on their way. */
  private held = 0;
  private fails = false;
  private hasWarned = false;
  private warnedAt = -Infinity;
  private explainedDrops = 0;
  private hasWarnedOfDrops = false;

  constructor(
    { collector, batches }: Pick<ExportSettings, 'collector' | 'batches'>,
    private readonly log: ExportLog,
  ) {
    this.origin = new URL(collector.url).origin;
    this.capacity = batches.maxQueueSize;
    const otlp = exporterFor(collector);
    const exporter: SpanExporter = {
      export: (spans, done) =>
        otlp.export(spans, (result) => {
          this.note(spans.length, result);
          // `note` has reported a failure. The processor would only start overlapping exports.
          done({ code: ExportResultCode.SUCCESS });
        }),
      shutdown: () => otlp.shutdown(),
    };
    this.batches = new BatchSpanProcessor({ exporter, ...batches });
  }

  onStart(): void {}

  onEnd(span: ReadableSpan): void {
    if (this.held >= this.capacity) this.counts.dropped += 1;
    else {
      this.held += 1;
      this.batches.onEnd(span);
    }
  }

  forceFlush(): Promise<void> {
    return this.batches.forceFlush();
  }

  /** Sends the last spans. It does not wait for a collector that fails. Never rejects. */
  async shutdown(): Promise<void> {
    const ended = Promise.allSettled([this.batches.shutdown()]);
    if (!this.fails) await waitAtMost(LAST_EXPORT_MS, ended);
  }

  private note(count: number, { code, error }: ExportResult): void {
    const failed = this.fails;
    this.held -= count;
    this.fails = code !== ExportResultCode.SUCCESS;
    this.counts[this.fails ? 'failed' : 'exported'] += count;
    // The warning about an outage covers what was dropped during it.
    if (failed || this.fails) this.explainedDrops = this.counts.dropped;
    if (this.fails) return this.warn(error);
    if (this.hasWarned) this.log.log(`The collector at ${this.origin} takes spans again.`);
    this.hasWarned = false;
    if (this.counts.dropped > this.explainedDrops) this.warnOfDrops();
  }

  private warnOfDrops(): void {
    if (this.hasWarnedOfDrops) return;
    this.hasWarnedOfDrops = true;
    this.log.warn(
      `Spans come faster than the collector at ${this.origin} takes them, so Millrace drops some; sample fewer, or raise OTEL_BSP_MAX_QUEUE_SIZE.`,
    );
  }

  private warn(error: Error | undefined): void {
    const now = performance.now();
    if (this.hasWarned || now - this.warnedAt < WARN_EVERY_MS) return;
    this.hasWarned = true;
    this.warnedAt = now;
    this.log.warn(
      `The collector at ${this.origin} takes no spans (${reasonOf(error)}), so Millrace drops them until it does; events are not affected.`,
    );
  }
}

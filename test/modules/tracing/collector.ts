import { eventually } from '../../support/eventually.js';
import type { Receiver } from '../../support/receiver.js';

interface OtlpAttribute {
  readonly key: string;
  readonly value: Readonly<Record<string, unknown>>;
}

/** A span in OTLP's JSON encoding. */
interface OtlpSpan {
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly status: { readonly code?: number };
  readonly attributes: readonly OtlpAttribute[];
}

interface OtlpRequest {
  readonly resourceSpans: readonly { readonly scopeSpans: readonly { spans: OtlpSpan[] }[] }[];
}

/** A span whose attributes are a record. */
export type CollectedSpan = Omit<OtlpSpan, 'attributes'> & {
  readonly attributes: Readonly<Record<string, unknown>>;
};

const flat = (span: OtlpSpan): CollectedSpan => ({
  ...span,
  attributes: Object.fromEntries(
    span.attributes.map(({ key, value }) => [key, Object.values(value)[0]]),
  ),
});

/** Reads the requests of a receiver as OTLP in JSON. */
export class Collector {
  constructor(readonly receiver: Receiver) {
    this.accept();
  }

  accept(): void {
    this.receiver.respond(() => ({ status: 200, body: '{}' }));
  }

  /** All that it has received. */
  get text(): string {
    return this.receiver.requests.map(({ body }) => body.toString()).join('\n');
  }

  spansOf(traceId: string): CollectedSpan[] {
    return this.receiver.requests
      .flatMap(({ body }) => (JSON.parse(body.toString()) as OtlpRequest).resourceSpans)
      .flatMap(({ scopeSpans }) => scopeSpans.flatMap(({ spans }) => spans))
      .filter((span) => span.traceId === traceId)
      .map(flat);
  }

  /** Waits until a trace has spans whose names begin like this. @returns those, oldest first */
  waitFor(traceId: string, name: string, count = 1): Promise<CollectedSpan[]> {
    return eventually(
      async () => this.spansOf(traceId).filter((span) => span.name.startsWith(name)),
      ({ length }) => length >= count,
    );
  }
}

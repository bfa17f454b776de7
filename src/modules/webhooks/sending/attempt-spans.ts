import { tracedEvent, type EventTracer } from '#kits/telemetry/tracing/event-tracer.js';
import type { Span } from '#lib/tracing/tracer.js';
import { originOf, type StoredUrl } from '#model/subscriptions/stored-url.js';
import type { OutgoingEvent } from '../domain/payload.js';
import type { AttemptResult } from '../domain/response.js';

/** The subscription of an attempt. */
export interface TracedWebhook {
  readonly id: string;
  readonly topic: string;
  readonly settings: { readonly url: StoredUrl };
}

/** The span attributes for a URL. They omit its path and query, which may contain a secret. */
function serverOf(url: StoredUrl): Readonly<Record<string, string | number>> {
  const { hostname, port, protocol } = new URL(originOf(url));
  const usualPort = protocol === 'https:' ? 443 : 80;
  return { 'server.address': hostname, 'server.port': Number(port || usualPort) };
}

function end(span: Span, result: AttemptResult, index: number): void {
  const isDelivered = result.outcome === 'delivered';
  const status = isDelivered ? result.status : result.error.status;
  const rejected = isDelivered && result.rejected?.indexes.has(index) ? result.rejected : undefined;
  const error = isDelivered ? rejected?.error : result.error;
  span.end(error?.code, { 'http.response.status_code': status });
}

/** Gives each attempt of a sampled event a span in the event's trace. */
export class AttemptSpans {
  constructor(
    private readonly tracer: EventTracer,
    private readonly webhook: TracedWebhook,
  ) {}

  /**
   * Makes one attempt for one event or a batch.
   * @param send gets the `traceparent` of the first event's span, if that event has a span
   */
  around(
    events: readonly OutgoingEvent[],
    send: (traceparent?: string) => Promise<AttemptResult>,
  ): Promise<AttemptResult> {
    const spans = events.map((event) => this.start(event, events.length));
    if (spans.every((span) => span === undefined)) return send();
    return send(spans[0]?.traceparent).then(
      (result) => {
        spans.forEach((span, index) => span && end(span, result, index));
        return result;
      },
      (error: unknown) => {
        for (const span of spans) span?.end('abandoned');
        throw error;
      },
    );
  }

  private start(
    { event, messageId, topic = this.webhook.topic }: OutgoingEvent,
    count: number,
  ): Span | undefined {
    if (!this.tracer.samples(event)) return undefined;
    const { id: subscription, settings } = this.webhook;
    const attributes = {
      ...serverOf(settings.url),
      'messaging.batch.message_count': count > 1 ? count : undefined,
    };
    return this.tracer.start(
      { name: 'deliver', type: 'process', topic, subscription, attributes },
      tracedEvent(event, messageId),
    );
  }
}

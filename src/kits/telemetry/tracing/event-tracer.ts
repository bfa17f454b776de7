import { Injectable } from '@nestjs/common';
import { crc32 } from 'node:zlib';

import {
  Tracer,
  type Attributes,
  type Span,
  type SpanStart,
  type TraceContext,
} from '#lib/tracing/tracer.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { storedExtensionsOf } from '#model/events/codec/event-view.js';

/** The operation types of OpenTelemetry's messaging conventions, and their kinds of span. */
const KINDS = {
  send: 'producer',
  process: 'consumer',
  receive: 'client',
  settle: 'client',
} as const satisfies Record<string, SpanStart['kind']>;

/** Something that Millrace does with an event. */
export interface Operation {
  /** Millrace's word for it, such as `ack`. */
  readonly name: string;
  readonly type: keyof typeof KINDS;
  readonly topic: string;
  readonly subscription?: string;
  readonly attributes?: Attributes;
}

/** What spans need of a sampled event. It keeps nothing of the event's record in memory. */
export interface TracedEvent {
  readonly parent: TraceContext;
  readonly tenant: string | undefined;
  readonly attributes: Attributes;
}

const CRC_VALUES = 2 ** 32;
/** A type may be as long as its event, and thousands of spans and leases wait in memory. */
const LONGEST_TYPE = 1_024;

/** Copies the start of a long type, because a slice would keep the whole text in memory. */
const typeOf = ({ type }: CloudEvent): string =>
  type.length <= LONGEST_TYPE ? type : Buffer.from(type.slice(0, LONGEST_TYPE)).toString();

/** An event's trace context. It decodes no other extension. */
export function contextOf(event: CloudEvent): TraceContext {
  const { traceparent, tracestate } = storedExtensionsOf(event);
  return { traceparent: traceparent?.toString(), tracestate: tracestate?.toString() };
}

/** Describes a sampled event. */
export const tracedEvent = (event: CloudEvent, messageId: string): TracedEvent => ({
  parent: contextOf(event),
  tenant: event.tenant,
  attributes: { 'messaging.message.id': messageId, 'cloudevents.event_type': typeOf(event) },
});

/** Makes the spans of events, by OpenTelemetry's messaging conventions. See docs/design/activity.md#traces. */
@Injectable()
export class EventTracer {
  constructor(private readonly tracer: Tracer) {}

  /**
   * Whether an event gets spans. The event alone decides, so all processes and attempts agree. If
   * it has no trace, its id stands in for the trace's id.
   */
  samples(event: CloudEvent): boolean {
    const context = contextOf(event);
    if (context.traceparent !== undefined) return this.tracer.follows(context);
    return crc32(event.id) < this.tracer.ratio * CRC_VALUES;
  }

  /** Samples by chance, for a publisher who must not choose. */
  draws(): boolean {
    return this.tracer.draws();
  }

  /** @returns undefined if the event's tenant has had its share of spans */
  start(operation: Operation, { parent, tenant, attributes }: TracedEvent): Span | undefined {
    const { name, type, topic, subscription } = operation;
    return this.tracer.start({
      name: `${name} ${topic}`,
      kind: KINDS[type],
      parent,
      tenant,
      attributes: {
        'messaging.system': 'millrace',
        'messaging.operation.name': name,
        'messaging.operation.type': type,
        'messaging.destination.name': topic,
        'messaging.destination.subscription.name': subscription,
        ...attributes,
        ...operation.attributes,
      },
    });
  }
}

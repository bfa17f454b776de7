import {
  tracedEvent,
  type EventTracer,
  type TracedEvent,
} from '#kits/telemetry/tracing/event-tracer.js';
import type { Span } from '#lib/tracing/tracer.js';
import type {
  LeasedOffsets,
  LeaseName,
  Settlement,
  SettleResult,
} from '#model/deliveries/lease-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { LeasedRun } from '../runtime/lane-leases.js';

/** The most leases whose traces are kept. Expired leases are never settled, and would pile up. */
export const MOST_TRACED_LEASES = 10_000;
/** W3C Trace Context asks to pass on this much. A longer `tracestate` is dropped to save memory. */
const LONGEST_TRACESTATE = 512;

type Queue = Pick<SubscriptionState, 'uid' | 'id' | 'topic'>;

const keyOf = ({ uid }: Queue, { partition, seek, ownerEpoch, number }: LeaseName): string =>
  `${uid} ${partition} ${seek} ${ownerEpoch} ${number}`;

/**
 * Gives a sampled job a span when a worker receives it, and one for each settlement. A receipt does
 * not name a trace, so the queue's owner remembers the traces of leased jobs.
 */
export class QueueSpans {
  /** The traces of leased jobs, by lease and offset, oldest first. */
  private readonly leased = new Map<string, Map<number, TracedEvent>>();
  private count = 0;

  constructor(private readonly tracer: EventTracer) {}

  /**
   * Records a `receive` span for each sampled job that a worker gets. Only the first `count` events
   * of these runs fitted into its response.
   */
  received(queue: Queue, runs: readonly LeasedRun[], count: number): void {
    let left = count;
    for (const run of runs) {
      for (const { event, messageId, offset } of run.events) {
        if (left-- === 0) return;
        if (this.tracer.samples(event))
          this.receive(queue, run, offset, tracedEvent(event, messageId));
      }
    }
  }

  /**
   * Starts the spans of a settlement, and ends them when its results are known.
   * @param results one for each offset
   */
  settling(
    queue: Queue,
    leases: readonly LeasedOffsets[],
    { verb }: Settlement,
    results: Promise<readonly SettleResult[]>,
  ): void {
    const spans = this.startSettling(queue, leases, verb);
    if (spans.length === 0) return;
    const end = (resultAt: (index: number) => SettleResult | undefined): void => {
      for (const { span, index, key, offset } of spans) {
        const result = resultAt(index);
        span?.end(result === 'done' || result === 'cancelled' ? undefined : result);
        // Keep the trace after `extend` and `not-saved`, because the worker will settle again.
        if (verb !== 'extend' && result !== 'not-saved') this.forget(key, offset);
      }
    };
    results.then(
      (known) => end((index) => known[index]),
      () => end(() => 'not-saved'),
    );
  }

  private receive(queue: Queue, run: LeasedRun, offset: number, event: TracedEvent): void {
    const attributes = {
      ...event.attributes,
      'messaging.destination.partition.id': String(run.name.partition),
      'messaging.kafka.offset': offset,
      'millrace.delivery_count': run.deliveryCount,
    };
    const { id: subscription, topic } = queue;
    const operation = { name: 'receive', type: 'receive', topic, subscription } as const;
    const span = this.tracer.start(operation, { ...event, attributes });
    if (span === undefined) return;
    span.end();
    // If the event has no trace, its settlements join the trace that this span has begun.
    const { traceparent = span.traceparent, tracestate = '' } = event.parent;
    const kept = tracestate.length > LONGEST_TRACESTATE ? undefined : event.parent.tracestate;
    const parent = { traceparent, tracestate: kept };
    this.remember(keyOf(queue, run.name), offset, { ...event, parent, attributes });
  }

  private startSettling(queue: Queue, leases: readonly LeasedOffsets[], name: string) {
    const spans: { span: Span | undefined; index: number; key: string; offset: number }[] = [];
    const operation = { name, type: 'settle', topic: queue.topic, subscription: queue.id } as const;
    let first = 0;
    for (const { lease, offsets } of this.count === 0 ? [] : leases) {
      const key = keyOf(queue, lease);
      for (const [offset, event] of this.leased.get(key) ?? []) {
        const at = offsets.indexOf(offset);
        if (at < 0) continue;
        spans.push({ span: this.tracer.start(operation, event), index: first + at, key, offset });
      }
      first += offsets.length;
    }
    return spans;
  }

  private remember(key: string, offset: number, event: TracedEvent): void {
    const run = this.leased.get(key) ?? new Map<number, TracedEvent>();
    this.leased.set(key, run.set(offset, event));
    this.count += 1;
    for (const [oldest, { size }] of this.leased) {
      if (this.count <= MOST_TRACED_LEASES) return;
      this.leased.delete(oldest);
      this.count -= size;
    }
  }

  private forget(key: string, offset: number): void {
    const run = this.leased.get(key);
    if (run?.delete(offset)) this.count -= 1;
    if (run?.size === 0) this.leased.delete(key);
  }
}

/**
 * Turns finished webhook requests and queue leases into entries of the attempt log, and into
 * metrics.
 */
import type { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import { namesOf, type EventNames } from '#kits/telemetry/attempt-log/event-names.js';
import type { AttemptRecorder, ReportedSubscription } from '#kits/telemetry/attempt-log/ports.js';
import type { AttemptStatus, AttemptTrigger } from '#model/deliveries/attempt-report.js';
import type { AttemptFault, DebugInfo } from '#model/deliveries/delivery-shapes.js';
import { topicIdOf, type Delivery } from '../core/delivery.js';
import type { SubscriberLane } from './subscriber.js';

/** A request or a lease that has ended. */
export interface AttemptEnd extends DebugInfo {
  readonly recorder: AttemptRecorder;
  readonly subscription: ReportedSubscription;
  readonly owned: SubscriberLane;
  /** When the attempt ended, in Unix milliseconds. */
  readonly at: number;
  /** How long the attempt took, or Infinity if that is unknown. */
  readonly tookMs: number;
  readonly isProbe: boolean;
  /**
   * Whether the event's id and type are logged for successes too. For leases, that costs too much.
   */
  readonly namesSuccesses?: boolean;
}

function triggerOf({ operationId, requestedRetry }: Delivery, isProbe: boolean): AttemptTrigger {
  if (operationId !== null || requestedRetry?.state === 'running') return 'operation';
  return isProbe ? 'probe' : 'schedule';
}

function namesOfDelivery(owned: SubscriberLane, delivery: Delivery): EventNames | undefined {
  const { record, summary } = delivery;
  if (record === undefined)
    return summary
      ? namesOf({ type: summary.type, id: summary.eventId }, summary.messageId)
      : undefined;
  const { event, messageId } = owned.eventOf(delivery);
  return namesOf(event, messageId);
}

/**
 * The attempt log's entry for one attempt of one event. Create it before the attempt's result
 * changes the delivery.
 */
export class AttemptEntry {
  private readonly trigger: AttemptTrigger;
  private readonly number: number;
  private readonly names: EventNames | undefined;

  /** @param error why the attempt failed, if it did */
  constructor(
    private readonly end: AttemptEnd,
    private readonly delivery: Delivery,
    private readonly error?: AttemptFault,
    private readonly responseStatus = error?.status,
  ) {
    this.trigger = triggerOf(delivery, end.isProbe);
    this.number = delivery.attempts + 1;
    if (end.namesSuccesses || error !== undefined)
      this.names = namesOfDelivery(end.owned, delivery);
  }

  /**
   * Logs the attempt. Apply its result to the delivery first, or a dead letter is logged as
   * `failed`.
   */
  record(status = this.status): void {
    const { delivery, trigger, number, responseStatus, error, names } = this;
    const { recorder, subscription, owned, at, tookMs, worker, stack } = this.end;
    const { partition } = owned.owner.name;
    const topicId = topicIdOf(delivery);
    const durationMs = tookMs === Infinity ? -1 : Math.round(tookMs);
    // The message id gives each failed event its own row in the attempt log.
    const messageId = error && names?.messageId;
    recorder.record(
      subscription,
      {
        topicId,
        partition,
        status,
        trigger,
        number,
        responseStatus,
        error,
        messageId,
        worker,
        stack,
      },
      { offset: delivery.offset, count: 1, at, durationMs, names },
    );
  }

  private get status(): AttemptStatus {
    if (this.error === undefined) return 'delivered';
    return this.delivery.state === 'dead-lettering' ? 'dead-lettered' : 'failed';
  }
}

/**
 * Counts, for metrics, an event that has reached its receiver or was acknowledged. If a former
 * owner of the partition leased the event, its size and timestamp may be unknown.
 * @param now Unix milliseconds
 */
export function countDelivered(counts: DeliveryCounts, delivery: Delivery, now: number): void {
  const { record, unloaded } = delivery;
  if (record !== undefined) counts.delivered(1, delivery.bytesInKafka, record.timestamp, now);
  else counts.delivered(1, unloaded?.bytesInKafka ?? 0, unloaded?.timestamp ?? -1, now);
}

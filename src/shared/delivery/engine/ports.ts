/** What a delivery kind provides to the engine. */
import type { CloudEvent } from '#common/events/cloud-event.js';
import type { RecordHeader } from '#kafka/client/event-log.js';
import type { AttemptFault, RejectedEvents } from '#kafka/contracts/delivery-shapes.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import type { DecodingReports } from '#shared/subscriptions/health/decoding-reports.js';
import type { BatchLimits } from '../core/batch.js';
import type { LimitRange } from '#modules/webhooks/sending/core/concurrency-limit.js';
import type { RedeliveryRules } from '#modules/queues/leasing/core/redelivery.js';
import type { RetrySchedule } from '../core/retry-schedule.js';

/** When a subscription's events are delivered. */
export interface DeliveryPolicy {
  /** Whether events of one key are delivered one after the other. */
  readonly ordered: boolean;
  /** Attempts that start per second, over all processes; null: no limit. */
  readonly maxPerSecond: number | null;
  readonly schedule: RetrySchedule;
}

/** How this process sends a subscription's events. */
export interface PushPolicy extends DeliveryPolicy {
  /** Concurrent attempts. */
  readonly inFlight: LimitRange;
  /** The longest time that one attempt can take. */
  readonly attemptTimeoutMs: number;
}

/** How workers receive a subscription's events. */
export interface PullPolicy extends DeliveryPolicy, RedeliveryRules {
  /** How long a lease lasts if its worker asks for no other time. */
  readonly leaseMs: number;
  /** How long an event is held back after its timestamp, or why its delay cannot be obeyed. */
  readonly delayMsOf: (event: CloudEvent) => number | AttemptFault;
  /** Leased and returned events, and delayed ones that hold a key. Beyond it, workers get only returned ones. */
  readonly maxOutstanding: number;
}

/** Tells how to deliver the events of subscriptions. */
export interface DeliveryPolicies<Policy extends DeliveryPolicy = DeliveryPolicy> {
  policyOf(subscription: SubscriptionState): Policy;
}

/** An event on its way to a receiver. */
export interface DeliverableEvent {
  readonly event: CloudEvent;
  readonly messageId: string;
  /** Timestamp of its Kafka record, Unix milliseconds. */
  readonly timestamp: number;
  /** Headers of its Kafka record, decoded at each access. */
  readonly headers: readonly RecordHeader[];
  /** A target's form of the event. Subscriptions share it, so it depends on none of them. */
  prepared?: unknown;
}

/** An event that was read from a partition. */
export interface LoggedEvent extends DeliverableEvent {
  readonly offset: number;
}

/**
 * The result of one attempt. `gone`: the receiver wants no events any more. `refused`: further
 * attempts are pointless, so the event becomes a dead letter.
 */
export type AttemptOutcome =
  | { readonly outcome: 'delivered'; readonly status?: number; readonly rejected?: RejectedEvents }
  | {
      readonly outcome: 'failed';
      readonly error: AttemptFault;
      readonly retryAfterMs?: number | undefined;
      /** The receiver asks for fewer requests. */
      readonly slowDown: boolean;
    }
  | { readonly outcome: 'gone'; readonly error: AttemptFault }
  | { readonly outcome: 'refused'; readonly error: AttemptFault };

export type DeliveredOutcome = Extract<AttemptOutcome, { outcome: 'delivered' }>;
export type FailedOutcome = Extract<AttemptOutcome, { outcome: 'failed' }>;

/** Sends several events in one request. */
export interface BatchTarget {
  readonly limits: BatchLimits;
  /** The bytes that an event adds to a batch, whatever the subscription's settings. */
  sizeOf(event: DeliverableEvent): number;
  /** The possible cause of a failure: the batch's size, one of its events, or only the receiver. */
  causeOf(error: AttemptFault): 'size' | 'events' | 'receiver';
  /** Rejects only with the signal's reason. */
  deliver(events: readonly DeliverableEvent[], signal: AbortSignal): Promise<AttemptOutcome>;
}

/** The receiver of one version of a subscription, prepared once and used for each event. */
export interface DeliveryTarget {
  readonly policy: PushPolicy;
  /** Set if the subscription asks for batches. */
  readonly batches?: BatchTarget | undefined;
  readonly causeOf: BatchTarget['causeOf'];
  /** Rejects only with the signal's reason. */
  deliver(event: DeliverableEvent, signal: AbortSignal): Promise<AttemptOutcome>;
}

/** Creates the targets of subscriptions. */
export interface DeliveryTargets extends DeliveryPolicies<PushPolicy> {
  prepare(subscription: SubscriptionState): DeliveryTarget;
  /** Called after the engine has stopped. */
  close(): Promise<void>;
}

/** The subscriptions of the delivery kind that this process knows. */
export interface SubscriptionSource {
  values(): Iterable<SubscriptionState>;
  onChange(listener: (uid: string, state: SubscriptionState | undefined) => void): () => void;
}

/** What the engine reports. */
export interface DeliveryListener {
  /** An attempt ended. */
  attempted(subscription: SubscriptionState, outcome: AttemptOutcome): void;
  /** The receiver is gone. Disables the subscription, and rejects to be called again. */
  gone(subscription: SubscriptionState): Promise<void>;
}

/** Turns records into JSON, with the schemas of the registry. */
export type Decoder = Pick<
  RecordDecoder,
  'decodes' | 'resolveCached' | 'resolve' | 'eventOf' | 'errorOf'
>;

/** Learns what decoding does to subscriptions. */
export type DecodingListener = Pick<DecodingReports, 'waits' | 'goesOn' | 'undecodable'>;

/** The engine's log messages for operators. */
export interface DeliveryLog {
  log(message: string): void;
  warn(message: string): void;
}

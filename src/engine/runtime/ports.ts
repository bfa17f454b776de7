/** A delivery kind provides these interfaces to the engine. */
import type { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import type { LogSubject } from '#kits/subscriptions/domain/log-subject.js';
import type { ConcurrencySettings } from '#kits/subscriptions/domain/one-owner.js';
import type { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import type { RecordHeader } from '#model/log/log-record.js';
import type { Ordering } from '#model/subscriptions/flow-settings.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { PartitionName, PendingRecord } from '../core/checkpoint.js';
import type { FailureShare } from '../core/failure-shares.js';
import type { RetrySchedule } from '../core/retry-schedule.js';

/** When a subscription's events are delivered. */
export interface DeliveryPolicy extends ConcurrencySettings {
  /** Whether events of one key are delivered one after the other. */
  readonly ordered: boolean;
  /** Whether a partition counts as one key, for all events or for those without one. Default: no. */
  readonly ordering?: Ordering;
  /** Attempts that start per second, over all processes; null: no limit. */
  readonly maxPerSecond: number | null;
  readonly schedule: RetrySchedule;
  /** Whether a stored due time is final, whatever the schedule. See `LaneKind.keepsDueTimes`. */
  readonly keepsDueTimes?: boolean;
  /** Whether any event may be a unique job, which waits for the one before it even without `ordered`. */
  readonly allowsUniqueJobs?: boolean;
  /** Whether the subscription has an `outcomeTopic`. */
  readonly hasOutcomes?: boolean;
}

/** Provides the delivery policy of each subscription. */
export interface DeliveryPolicies<Policy extends DeliveryPolicy = DeliveryPolicy> {
  policyOf(subscription: SubscriptionState): Policy;
}

/** An event on its way to a receiver. */
export interface DeliverableEvent {
  readonly event: CloudEvent;
  readonly messageId: string;
  /** The event's topic. A test event has one only if it is an example. */
  readonly topic?: string;
  /** Timestamp of its Kafka record, Unix milliseconds. */
  readonly timestamp: number;
  /** Headers of its Kafka record, decoded at each access. */
  readonly headers: readonly RecordHeader[];
  /** A target's cached form of the event. Subscriptions share it, so it must not depend on one. */
  prepared?: unknown;
}

/** An event that was read from a partition. */
export interface LoggedEvent extends DeliverableEvent {
  readonly offset: number;
  /** The bytes of its record. An event that a transform has shaped has none. */
  readonly key?: Buffer | null;
  readonly value?: Buffer | null;
}

/** The subscriptions of the delivery kind that this process knows. */
export interface SubscriptionSource {
  values(): Iterable<SubscriptionState>;
  onChange(listener: (uid: string, state: SubscriptionState | undefined) => void): () => void;
}

/** Where an event is in the log. */
export type EventPosition = Pick<PendingRecord, 'topicId' | 'partition' | 'offset'>;

/** A `delayed` row, and whether it waits for its key. */
export type DelayedRow = PendingRecord & { readonly blocked?: boolean | undefined };

/** A search for the `delayed` rows that are due by `until`, or whose retries a user has requested. */
export interface DueSearch {
  readonly partitions: readonly PartitionName[];
  readonly until: number;
  readonly limit: number;
  readonly skipped?: SkippedGroups | undefined;
  /** Whether it returns only events without a failed attempt. */
  readonly onlyUntried?: boolean;
  /** Leaves out the delayed messages whose failures would find no room. Retries and their keys go on. */
  readonly failureShare?: FailureShare | undefined;
  /** With it, the search also finds retries that are due only because the schedule has changed. */
  readonly schedule?: RetrySchedule | undefined;
}

/** The `delayed` rows that are due first, without those that wait for their key. */
export interface DueRows {
  /** Mostly by due time. Untried and requested ones take turns with the others. */
  readonly records: readonly PendingRecord[];
  /** The earliest due time after `until`, Unix milliseconds; null: there is none. */
  readonly nextDue: number | null;
}

/** How many `delayed` rows a subscription has. */
export interface DelayedCounts {
  readonly due: number;
  readonly notDue: number;
  /** The part of `notDue` that has failed. It can be too high while very many rows are due. */
  readonly retrying: number;
  /** Rows whose time has come, but which wait for their key. They are no part of `due`. */
  readonly blocked: number;
}

/** An order key in a partition. */
export interface KeyLine extends PartitionName {
  readonly orderKey: string;
}

/** Reads `delayed` rows. Only checkpoints change them. Times are Unix milliseconds. */
export interface DelayedRows {
  /** The `delayed` row of an event, also if it waits for its key. */
  find(subscriptionUid: string, position: EventPosition): Promise<DelayedRow | undefined>;
  dueUntil(subscriptionUid: string, search: DueSearch): Promise<DueRows>;
  /** For each of these rows, the next rows of its key by offset, `limit` at most. */
  followers(
    firsts: readonly PendingRecord[],
    limit: number,
  ): Promise<readonly (readonly PendingRecord[])[]>;
  /** For each of these keys, its first rows by offset, `limit` at most. */
  linesOf(
    subscriptionUid: string,
    keys: readonly KeyLine[],
    limit: number,
  ): Promise<readonly (readonly DelayedRow[])[]>;
  /** The offsets of a lane's `delayed` rows, from a position on. */
  offsetsFrom(subscriptionUid: string, position: EventPosition): Promise<readonly number[]>;
  count(
    subscriptionUid: string,
    now: number,
    partitions: readonly number[],
  ): Promise<DelayedCounts>;
}

/** The tenants and the order keys whose rows a search leaves out. */
export interface SkippedGroups {
  readonly tenants: readonly string[];
  readonly keys: readonly string[];
}

/** Turns records into JSON, with the schemas of the registry. */
export type Decoder = Pick<
  RecordDecoder,
  'decodes' | 'resolveCached' | 'resolve' | 'eventOf' | 'errorOf'
>;

/** Is notified when a subscription waits for the registry, or meets an undecodable event. */
export type DecodingListener = Omit<DecodingReports, 'report' | 'transformed' | 'unshaped'>;

/** Counts the results of attempts, for health. See `CountAttempts`. */
export interface AttemptCounter {
  succeeded(subscriptionUid: string): void;
  failed(subscriptionUid: string, error: AttemptFault, isFirst: boolean): void;
}

/** The engine's log messages for operators. */
export interface DeliveryLog {
  log(message: string): void;
  /** @param subject set it if many can have this trouble at once, so that the log sums them up */
  warn(message: string, subject?: LogSubject): void;
}

/** A delivery kind provides these interfaces to the engine. */
import type { RecordSchemas } from '#kits/publishing/record-schemas.js';
import type { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import type { LogSubject } from '#kits/subscriptions/domain/log-subject.js';
import type { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import type { Priority } from '#model/events/priority.js';
import type { RecordHeader } from '#model/log/log-record.js';
import type { OrderRules } from '#model/subscriptions/flow-settings.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { PartitionName, PendingRecord } from '../core/checkpoint.js';
import type { FailureShare } from '../core/failure-shares.js';
import type { ConcurrencySettings } from '../core/one-owner.js';
import type { RetrySchedule } from '../core/retry-schedule.js';
import type { HashCounts } from '../core/delays/hash-counts.js';

/** The settings that decide when, and in which order, a subscription's events are delivered. */
export interface DeliveryPolicy extends ConcurrencySettings, OrderRules {
  /** Whether events of one key are delivered one after the other. */
  readonly ordered: boolean;
  /** How many attempts may start per second, over all processes. Null means no limit. */
  readonly maxPerSecond: number | null;
  readonly schedule: RetrySchedule;
  /** Whether a stored due time is final, whatever the schedule. See `LaneKind.keepsDueTimes`. */
  readonly keepsDueTimes?: boolean;
  /**
   * Whether events may be unique jobs. Such a job waits for its earlier duplicate even without
   * `ordered`.
   */
  readonly allowsUniqueJobs?: boolean;
  /** Whether the subscription has an `outcomeTopic`. */
  readonly hasOutcomes?: boolean;
  /** Whether it also gets the records that break a schema which their topic enforces. */
  readonly ignoresSchemas?: boolean;
  /** A queue's delay of an event, from its timestamp on, or why that cannot be obeyed. */
  delayMsOf?(event: CloudEvent, timestamp: () => number): number | object;
}

/** Provides the delivery policy of each subscription. */
export interface DeliveryPolicies<Policy extends DeliveryPolicy = DeliveryPolicy> {
  policyOf(subscription: SubscriptionState): Policy;
}

/** An event on its way to a receiver. */
export interface DeliverableEvent {
  readonly event: CloudEvent;
  readonly messageId: string;
  /** The event's topic. A test event has a topic only if it is an example event. */
  readonly topic?: string;
  /** Timestamp of its Kafka record, Unix milliseconds. */
  readonly timestamp: number;
  /** Headers of its Kafka record, decoded at each access. */
  readonly headers: readonly RecordHeader[];
  /**
   * A cache for the form in which a delivery target sends the event. All subscriptions share it, so
   * it must not depend on any one subscription.
   */
  prepared?: unknown;
}

/** An event that was read from a partition. */
export interface LoggedEvent extends DeliverableEvent {
  readonly offset: number;
  /** The raw bytes of its record. They are missing if a transform has changed the event. */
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

/**
 * A `deferred` row of `pending_records`: an event that waits outside of memory. `blocked` says
 * whether it waits for an earlier event of its key.
 */
export type DelayedRow = PendingRecord & { readonly blocked?: boolean | undefined };

/** A search for the `deferred` rows that are due by `until`, or whose retries a user has requested. */
export interface DueSearch {
  readonly partitions: readonly PartitionName[];
  readonly until: number;
  readonly limit: number;
  readonly skipped?: SkippedGroups | undefined;
  /** Whether it returns only events without a failed attempt. */
  readonly onlyUntried?: boolean;
  /** If set, it returns only jobs of this priority. */
  readonly priority?: Priority | undefined;
  /**
   * Leaves out delayed jobs whose subscription or tenant has no storage left for failures. Retries,
   * and the events behind them in their keys, are still returned.
   */
  readonly failureShare?: FailureShare | undefined;
  /** If set, the search also finds retries that are due only because the schedule has changed. */
  readonly schedule?: RetrySchedule | undefined;
}

/**
 * The `deferred` rows that are due first, except those that wait for an earlier event of their key.
 */
export interface DueRows {
  /**
   * Mostly sorted by due time. Events without an attempt yet, and retries that a user has
   * requested, are interleaved with the others.
   */
  readonly records: readonly PendingRecord[];
  /** The earliest due time after `until` in Unix milliseconds, or null if there is none. */
  readonly nextDue: number | null;
}

/** How many `deferred` rows a subscription has. */
export interface DelayedCounts {
  readonly due: number;
  readonly notDue: number;
  /** How many of `notDue` have failed before. This can be too high while very many rows are due. */
  readonly retrying: number;
  /**
   * Rows that are due, but wait for an earlier event of their key. They are not counted in `due`.
   */
  readonly blocked: number;
  /** If asked for: how many of `due` have these priorities, each up to 20,000. */
  readonly high?: number;
  readonly low?: number;
}

/** Names the events of one order key (a tenant and a record key together) in one partition. */
export interface KeyLine extends PartitionName {
  readonly orderKey: string;
}

/** Reads `deferred` rows. Only checkpoints change them. Times are Unix milliseconds. */
export interface DelayedRows {
  /** Returns the `deferred` row of each event, even if it waits for an earlier event of its key. */
  find(
    subscriptionUid: string,
    positions: readonly EventPosition[],
  ): Promise<readonly (DelayedRow | undefined)[]>;
  dueUntil(subscriptionUid: string, search: DueSearch): Promise<DueRows>;
  /** For each of these rows, returns up to `limit` following rows of its key, ordered by offset. */
  followers(
    firsts: readonly PendingRecord[],
    limit: number,
  ): Promise<readonly (readonly PendingRecord[])[]>;
  /** For each of these keys, returns its first `limit` rows at most, ordered by offset. */
  linesOf(
    subscriptionUid: string,
    keys: readonly KeyLine[],
    limit: number,
  ): Promise<readonly (readonly DelayedRow[])[]>;
  /**
   * Makes a lane's `deferred` rows keep the order of their keys.
   * @returns all such rows by the hash of their key, or undefined if the partition has a newer owner
   */
  lineUp(
    subscriptionUid: string,
    partition: PartitionName,
    ownerEpoch: number,
  ): Promise<HashCounts | undefined>;
  /** The offsets of a lane's `deferred` rows, from a position on. */
  offsetsFrom(subscriptionUid: string, position: EventPosition): Promise<readonly number[]>;
  count(
    subscriptionUid: string,
    now: number,
    partitions: readonly number[],
    byPriority?: boolean,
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

/** Finds the records that break a schema which their topic enforces. */
export type RecordJudge = Pick<RecordSchemas, 'refusalOf'>;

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
  /**
   * @param subject set this if many subscriptions or partitions can have the same problem at once,
   *   so that the log can summarize their warnings
   */
  warn(message: string, subject?: LogSubject): void;
}

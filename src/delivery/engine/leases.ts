import type { LeaseId } from '../core/delivery.js';
import type { DeliverableEvent } from './ports.js';

/** Names one lease. A worker's receipt contains it. */
export interface LeaseName extends LeaseId {
  /** Kafka's id of the topic that the offset belongs to. */
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
  /** Number of the newest seek of the subscription before the lease. */
  readonly seek: number;
  /** How often the event was delivered, with this time. */
  readonly deliveryCount: number;
}

/** An event that one worker has until it reports a result, or until the lease ends. */
export interface LeasedEvent {
  readonly name: LeaseName;
  readonly event: DeliverableEvent;
  /** Unix milliseconds. */
  readonly endsAt: number;
}

/** An event that somebody looked at. */
export interface SeenEvent {
  readonly partition: number;
  readonly offset: number;
  readonly event: DeliverableEvent;
}

/** A worker's request for events. */
export interface Demand {
  readonly maxEvents: number;
  readonly maxBytes: number;
  /** How long to wait for the first event. */
  readonly waitMs: number;
  /** Null: as the subscription says. */
  readonly leaseMs: number | null;
}

/**
 * What a worker says about a leased event. `ack`: it is finished. `nack`: deliver it again, after a
 * pause (null: as the subscription says). `release`: deliver it again, and do not count this
 * delivery. `extend`: the lease lasts `leaseMs` from now on (null: as the
 * subscription says). `reject`: it becomes a dead letter.
 */
export type LeaseReport =
  | { readonly verb: 'ack' | 'release' }
  | { readonly verb: 'nack'; readonly delayMs: number | null }
  | { readonly verb: 'extend'; readonly leaseMs: number | null }
  | { readonly verb: 'reject'; readonly reason: string };

/**
 * Whether a report counts. `done`: it does. `settled`: the event was finished before. `dead`: it is a
 * dead letter. `ended`: the lease has ended. `leased-again`: another worker has the event. `outdated`: a
 * seek, or a new topic of the same name, came after the lease. `elsewhere`: this process does not
 * own the partition. `not-saved`: the result cannot be saved now, but may count.
 */
export type ReportResult =
  'done' | 'settled' | 'dead' | 'ended' | 'leased-again' | 'outdated' | 'elsewhere' | 'not-saved';

import type { Identity, StoredPosition } from '../../domain/deduplication.js';

/** The right to store the event with an identity, and where to look for it if its publisher dies. */
export interface Reservation {
  readonly identity: Identity;
  /** The event's index in its request. */
  readonly index: number;
  readonly partition: number;
  /** The event will not be stored before this offset. */
  readonly fromOffset: number;
}

/** Names a reservation of one attempt to publish. */
export interface ReservationId {
  readonly key: string;
  /** A uid. */
  readonly attempt: string;
}

/** A reservation as the store has it. */
export interface HeldReservation extends ReservationId, Omit<Reservation, 'identity'> {
  readonly eventId: string | undefined;
  readonly fingerprint: string | undefined;
  readonly windowSeconds: number;
  /** By the store's clock. */
  readonly ageMs: number;
  /** From the stored offsets of its attempt. Undefined: only the log can tell. */
  readonly position: StoredPosition | undefined;
}

/** Where an attempt has stored its events. */
export interface StoredOffsets {
  readonly attempt: string;
  /** By the index in the request. Undefined: not stored, or unknown. */
  readonly positions: readonly (StoredPosition | undefined)[];
  /** The longest window of the attempt's reservations. */
  readonly windowSeconds: number;
}

/** The result of reserving. */
export interface Reserved {
  /** The keys that others had reserved. The attempt holds the rest now. */
  readonly lost: ReadonlySet<string>;
  /** Monotonic milliseconds. The reservations are not older than this time. */
  readonly sentAt: number;
}

/** Keeps the reservations of all processes. Its promises reject if it is unavailable. */
export interface ReservationStore {
  /**
   * Resolves when the reservations are durable. Of the keys that two attempts share, one wins all.
   */
  reserve(attempt: string, reservations: readonly Reservation[]): Promise<Reserved>;
  find(keys: readonly string[]): Promise<readonly HeldReservation[]>;
  /** Removes those reservations that still belong to the given attempts. */
  release(reservations: readonly ReservationId[]): Promise<void>;
  /** Saves the stored offsets soon. A crash may lose it. */
  confirm(offsets: StoredOffsets): void;
}

/** A recent end of a partition, and a recent epoch of its leader. */
export type PartitionEnd = Omit<StoredPosition, 'partition'>;

/** A range of a partition. Without `to`, it reaches the present end. */
export interface SearchRange {
  readonly partition: number;
  readonly from: number;
  readonly to?: number;
  /** Of the youngest reservation whose event is looked for. */
  readonly ageMs: number;
}

/** The log of one incarnation of a topic. Its promises reject if Kafka is unavailable. */
export interface TopicLog {
  readonly id: string;
  /** By partition. */
  readonly ends: readonly PartitionEnd[];
  /** The offset up to which the partition has lost no record of this epoch by truncation. */
  intactUntil(partition: number, leaderEpoch: number): Promise<number>;
  /**
   * Finds the records whose reservation header has one of the values. It skips what it cannot read.
   */
  search(
    range: SearchRange,
    marks: ReadonlySet<string>,
  ): Promise<ReadonlyMap<string, StoredPosition>>;
}

import type { Identity, Place } from '../../domain/deduplication.js';

/** The right to store the event with an identity, and where to look for it if its publisher dies. */
export interface Claim {
  readonly identity: Identity;
  /** The event's index in its request. */
  readonly index: number;
  readonly partition: number;
  /** The event will not be stored before this offset. */
  readonly fromOffset: number;
}

/** Names a claim of one attempt to publish. */
export interface ClaimId {
  readonly key: string;
  /** A uid. */
  readonly attempt: string;
}

/** A claim as the store has it. */
export interface HeldClaim extends ClaimId, Omit<Claim, 'identity'> {
  readonly eventId: string | undefined;
  readonly fingerprint: string | undefined;
  readonly windowSeconds: number;
  /** By the store's clock. */
  readonly ageMs: number;
  /** From the receipt of its attempt. Undefined: only the log can tell. */
  readonly place: Place | undefined;
}

/** Where an attempt has stored its events. */
export interface Receipt {
  readonly attempt: string;
  /** By the index in the request. Undefined: not stored, or unknown. */
  readonly places: readonly (Place | undefined)[];
  /** The longest window of the attempt's claims. */
  readonly windowSeconds: number;
}

/** The result of claiming. */
export interface Claimed {
  /** How many of the claims nobody had. The attempt holds these now. */
  readonly won: number;
  /** Monotonic milliseconds. The claims are not older than this time. */
  readonly sentAt: number;
}

/** Keeps the claims of all processes. Its promises reject if it is unavailable. */
export interface ClaimStore {
  /** Resolves when the claims are durable. Of the keys that two attempts share, one wins all. */
  claim(attempt: string, claims: readonly Claim[]): Promise<Claimed>;
  find(keys: readonly string[]): Promise<readonly HeldClaim[]>;
  /** Removes those claims that still belong to the given attempts. */
  release(claims: readonly ClaimId[]): Promise<void>;
  /** Saves a receipt soon. A crash may lose it. */
  confirm(receipt: Receipt): void;
}

/** A recent end of a partition, and a recent epoch of its leader. */
export type PartitionEnd = Omit<Place, 'partition'>;

/** A range of a partition. Without `to`, it reaches the present end. */
export interface SearchRange {
  readonly partition: number;
  readonly from: number;
  readonly to?: number;
  /** Of the youngest claim whose event is looked for. */
  readonly ageMs: number;
}

/** The log of one incarnation of a topic. Its promises reject if Kafka is unavailable. */
export interface TopicLog {
  readonly id: string;
  /** By partition. */
  readonly ends: readonly PartitionEnd[];
  /** The offset up to which the partition has lost no record of this epoch by truncation. */
  intactUntil(partition: number, leaderEpoch: number): Promise<number>;
  /** Finds the records whose claim header has one of the values. It skips what it cannot read. */
  search(range: SearchRange, marks: ReadonlySet<string>): Promise<ReadonlyMap<string, Place>>;
}

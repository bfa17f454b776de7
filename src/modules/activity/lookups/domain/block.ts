/** A block of the log and its Bloom filter (ADR 281). The size and the hash are a stored format. */
import { hash as digest } from 'node:crypto';

/** With it, a row fills one page of Postgres. */
const FILTER_BYTES = 8_000;
const FILTER_BITS = FILTER_BYTES * 8;
export const BITS_PER_TERM = 7;
/** A page and its index entry are less than 2 % of this. */
const MIN_BLOCK_BYTES = 432 * 1024;
/** A lookup reads whole blocks, so large events do not get to fill their filter. */
const MAX_BLOCK_BYTES = 4 * 1024 * 1024;
/** At this fill, a filter accepts one absent term in 2,000. */
const FULL_AT_BITS = FILTER_BITS / 3;

/** Consecutive offsets of a partition. All its records have the same leader epoch. */
export interface Block {
  readonly partition: number;
  readonly from: number;
  /** The offset after its last record. */
  to: number;
  readonly leaderEpoch: number;
  /** The size of its records. */
  bytes: number;
  /** Whether the filter also has each key as the schema registry decodes it. */
  hasDecodedKeys: boolean;
  setBits: number;
  readonly filter: Buffer;
}

/** A block without records. */
export const emptyBlock = (partition: number, from: number, leaderEpoch: number): Block => ({
  partition,
  from,
  to: from,
  leaderEpoch,
  bytes: 0,
  hasDecodedKeys: true,
  setBits: 0,
  filter: Buffer.alloc(FILTER_BYTES),
});

/** Whether the next record belongs into a new block. */
export const isFull = ({ bytes, setBits }: Pick<Block, 'bytes' | 'setBits'>): boolean =>
  bytes >= (setBits >= FULL_AT_BITS ? MIN_BLOCK_BYTES : MAX_BLOCK_BYTES);

/** The finalizer of MurmurHash3. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}

/** The bits that a term sets, numbered as by Postgres's `get_bit`. */
export function bitsOf(term: string): number[] {
  // FNV-1a reads the text in place. The hashes of Node and of libraries first copy it to bytes.
  let hash = 0x811c9dc5;
  for (let at = 0; at < term.length; at += 1)
    hash = Math.imul(hash ^ term.charCodeAt(at), 0x01000193);
  const bits: number[] = [];
  while (bits.length < BITS_PER_TERM)
    bits.push(mix(hash + Math.imul(bits.length, 0x9e3779b9)) % FILTER_BITS);
  return bits;
}

/** Adds a term to a block's filter. */
export function addTerm(block: Block, term: string): void {
  for (const bit of bitsOf(term)) {
    const mask = 1 << (bit & 7);
    if ((block.filter[bit >>> 3]! & mask) === 0) block.setBits += 1;
    block.filter[bit >>> 3]! |= mask;
  }
}

/**
 * The name under which a topic's filters are stored. A topic that ignores its headers has other ids
 * and keys, so its filters are another set. So are those of each `tenantFrom` and `typeFrom`.
 */
export function filterSetOf(
  kafkaTopicId: string,
  ignoresHeaders: boolean,
  sources?: object,
): string {
  if (sources) return `${kafkaTopicId}/${digest('sha256', JSON.stringify(sources)).slice(0, 16)}`;
  return ignoresHeaders ? `${kafkaTopicId}/without-headers` : kafkaTopicId;
}

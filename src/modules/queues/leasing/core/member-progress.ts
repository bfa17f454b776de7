/**
 * What a queue tells the members of its consumer group about a partition: which of its records are
 * finished (docs/design/group-members.md). Pure.
 */
import type { StoredProgress } from '#engine/core/checkpoint.js';
import { isPartition, keyOf } from '#engine/core/order-key.js';
import type { MemberProgress } from '#model/deliveries/member-shapes.js';
import { hashOf } from '#model/deliveries/mark.generated.js';

/** So many entries fit into the 4,096 characters that Kafka allows for a commit's metadata. */
const MAX_UNFINISHED = 350;

function stateOf({ epoch, knownEpoch, isSeeking }: StoredProgress): MemberProgress['state'] {
  if (isSeeking) return 'seeking';
  if (knownEpoch === null) return 'new';
  return epoch === knownEpoch ? 'known' : 'sought';
}

/**
 * The hashes that the client may compute for a record with this order key. A record without a key
 * counts as one with an empty key. A binary key can look like one with a tenant, so both count.
 */
const hashesOf = (orderKey: string): number[] =>
  (isPartition(orderKey) ? [''] : [keyOf(orderKey), orderKey]).map((key) =>
    hashOf(Buffer.from(key, 'latin1')),
  );

/**
 * Describes which records of a partition are finished. In doubt it calls a record unfinished, and
 * then also the later ones of its key, because a repeated record must not be the last to run.
 * @param start the queue's first offset in the partition
 */
export function memberProgressOf(
  stored: StoredProgress,
  start: number,
  ordering: string,
): Omit<MemberProgress, 'topicId'> {
  const { partition, epoch, settled, rows, leased } = stored;
  // A new lane may follow its partition's floor, which other queues hold before this one's start.
  const position = Math.max(stored.position ?? 0, epoch === 0 ? start : 0);
  const byKey = new Map<number, number>();
  const all = (settled?.except ?? [])
    .filter((offset) => offset >= position)
    .map((offset) => [offset]);
  for (const [offset, orderKey] of rows) {
    if (orderKey === null) all.push([offset]);
    else
      for (const hash of hashesOf(orderKey))
        byKey.set(hash, Math.min(offset, byKey.get(hash) ?? offset));
  }
  for (const [hash, offset] of byKey) all.push([offset, hash]);
  all.sort((one, other) => one[0]! - other[0]!);
  const firstLeftOut = all[ordering === 'partition' ? 0 : MAX_UNFINISHED]?.[0] ?? Infinity;
  const read = Math.max(position, settled?.until ?? 0);
  const until = Math.min(read, firstLeftOut, stored.unlistedFrom ?? Infinity);
  const unfinished = all.filter(([offset]) => offset! < until);
  const offset = unfinished[0]?.[0] ?? until;
  const state = stateOf(stored);
  // A member on Kafka would repeat the finished records beyond a cut, and ignore the backoffs there.
  const isTroubled = stored.isTroubled || until < read;
  const startOffset = Math.min(start, offset);
  return { partition, epoch, state, offset, until, unfinished, startOffset, isTroubled, leased };
}

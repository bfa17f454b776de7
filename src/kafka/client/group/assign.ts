import type { TopicPartition } from '#model/log/log-record.js';
import type { MemberSubscription } from './member-metadata.js';
import { keyOf } from './partition-set.js';
import { Share } from './share.js';

/** A member with its subscription. */
export interface AssignedMember extends MemberSubscription {
  readonly memberId: string;
}

/** The number of partitions of each existing topic. */
export type PartitionCounts = ReadonlyMap<string, number>;

const ascending = (one: string, other: string): number => (one < other ? -1 : 1);

const partitionsOf = (topic: string, counts: PartitionCounts): readonly TopicPartition[] =>
  Array.from({ length: counts.get(topic) ?? 0 }, (_, partition) => ({ topic, partition }));

const partitionsToShare = (
  members: readonly AssignedMember[],
  counts: PartitionCounts,
): readonly TopicPartition[] =>
  [...new Set(members.flatMap(({ topics }) => topics))]
    .sort(ascending)
    .flatMap((topic) => partitionsOf(topic, counts));

/** The members that say that they own each partition. More than one is a fault. */
const holdersOf = (
  members: readonly AssignedMember[],
): ReadonlyMap<string, ReadonlySet<string>> => {
  const holders = new Map<string, Set<string>>();
  for (const { memberId, owned } of members) {
    for (const partition of owned) {
      const key = keyOf(partition);
      holders.set(key, (holders.get(key) ?? new Set()).add(memberId));
    }
  }
  return holders;
};

const byLoad = (shares: readonly Share[], topic: string): readonly Share[] =>
  shares.toSorted((one, other) => one.count(topic) - other.count(topic) || one.size - other.size);

/** Moves a partition of a topic to a share that has at least two fewer of it, if there is one. */
const spreadOne = (shares: readonly Share[], topic: string): boolean => {
  const sorted = byLoad(shares, topic);
  const [receiver, donor] = [sorted[0]!, sorted.at(-1)!];
  if (donor.count(topic) - receiver.count(topic) < 2) return false;
  donor.passTo(receiver, topic);
  return true;
};

/**
 * Passes partitions that nobody owns yet from share to share, until one of at most `size` gains.
 * @param others the shares that were not tried yet
 */
const passFresh = (donor: Share, others: Set<Share>, size: number): boolean => {
  others.delete(donor);
  for (const next of others) {
    const topic = donor.surplusFor(next, 'fresh');
    if (topic === undefined || (next.size > size && !passFresh(next, others, size))) continue;
    donor.passTo(next, topic);
    return true;
  }
  return false;
};

/** Moves one partition to a share that has at least two fewer, without a hand-over if possible. */
const moveOne = (shares: readonly Share[]): boolean => {
  const bySize = shares.toSorted((one, other) => one.size - other.size);
  const donors = bySize.filter(({ size }) => size - bySize[0]!.size >= 2).toReversed();
  if (donors.some((donor) => passFresh(donor, new Set(bySize), donor.size - 2))) return true;
  for (const donor of donors) {
    for (const receiver of bySize) {
      if (donor.size - receiver.size < 2) break;
      const topic = donor.surplusFor(receiver, 'held');
      if (topic === undefined) continue;
      donor.passTo(receiver, topic);
      return true;
    }
  }
  return false;
};

/** Balances each topic, and then the totals. Other partitions stay with their owners. */
const balancedShares = (
  members: readonly AssignedMember[],
  partitions: readonly TopicPartition[],
  holders: ReadonlyMap<string, ReadonlySet<string>>,
): readonly Share[] => {
  const shares = members
    .map(({ memberId, topics }) => new Share(memberId, new Set(topics)))
    .sort((one, other) => ascending(one.memberId, other.memberId));
  const byId = new Map(shares.map((share) => [share.memberId, share]));
  const eligible = new Map<string, readonly Share[]>();
  const free: TopicPartition[] = [];
  for (const partition of partitions) {
    const { topic } = partition;
    const able = eligible.get(topic) ?? shares.filter((share) => share.mayHave(topic));
    eligible.set(topic, able);
    const [holder, ...others] = holders.get(keyOf(partition)) ?? [];
    const share = others.length > 0 ? undefined : byId.get(holder ?? '');
    if (share?.mayHave(topic) === true) share.add(partition, true);
    else free.push(partition);
  }
  const choices = ({ topic }: TopicPartition): number => eligible.get(topic)?.length ?? 0;
  // Partitions with few candidates go first, and the others restore the balance.
  for (const partition of free.sort((one, other) => choices(one) - choices(other))) {
    byLoad(eligible.get(partition.topic) ?? [], partition.topic)[0]?.add(partition, false);
  }
  for (const [topic, able] of eligible) while (spreadOne(able, topic));
  while (moveOne(shares));
  return shares;
};

const assignSingly = (
  members: readonly AssignedMember[],
  counts: PartitionCounts,
): ReadonlyMap<string, readonly TopicPartition[]> => {
  const holders = holdersOf(members);
  const shares = balancedShares(members, partitionsToShare(members, counts), holders);
  return new Map(
    shares.map((share) => {
      const heldByAnother = (partition: TopicPartition): boolean =>
        [...(holders.get(keyOf(partition)) ?? [])].some((holder) => holder !== share.memberId);
      return [share.memberId, share.partitions().filter((one) => !heldByAnother(one))];
    }),
  );
};

/** Merges overlapping lists. @returns for each listed topic, all that share its owner, sorted */
const bundlesOf = (lists: readonly (readonly string[])[]): Map<string, readonly string[]> => {
  const bundles = new Map<string, readonly string[]>();
  for (const list of lists) {
    const merged = [...new Set(list.flatMap((topic) => bundles.get(topic) ?? topic))].sort();
    for (const topic of merged) bundles.set(topic, merged);
  }
  return bundles;
};

/**
 * Assigns all partitions of the subscribed topics. Topics that any member wants `together` go to
 * one member, and count as one partition. The subscribers of any other topic get equal numbers of
 * its partitions, give or take one. With equal subscriptions, that also holds for the totals.
 *
 * Cooperative (KIP-429): a partition that must move is assigned to nobody in this round. Its owner
 * notices that it is missing, gives it up and rejoins, and the next round assigns it.
 * @returns partitions by member id
 */
export const assign: typeof assignSingly = (members, counts) => {
  const bundles = bundlesOf(members.flatMap(({ together = [] }) => together));
  // Partition 0 of its first topic stands for a bundle.
  const nameOf = (topic: string): string => bundles.get(topic)?.[0] ?? topic;
  const assigned = assignSingly(
    members.map(({ memberId, topics, owned }) => ({
      memberId,
      topics: topics.map(nameOf),
      owned: owned.map((one) =>
        bundles.has(one.topic) ? { topic: nameOf(one.topic), partition: 0 } : one,
      ),
    })),
    new Map([...counts].map(([topic, count]) => [nameOf(topic), bundles.has(topic) ? 1 : count])),
  );
  return new Map(
    members.map(({ memberId, topics }) => {
      const unpack = (one: TopicPartition) =>
        bundles
          .get(one.topic)
          ?.flatMap((topic) => (topics.includes(topic) ? partitionsOf(topic, counts) : [])) ?? one;
      return [memberId, assigned.get(memberId)!.flatMap(unpack)];
    }),
  );
};

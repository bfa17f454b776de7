import type { TopicPartition } from '../event-log.js';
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

const leastLoaded = (shares: readonly Share[], topic: string): Share | undefined =>
  shares.reduce<Share | undefined>((best, next) => {
    if (best === undefined) return next;
    const difference = next.size - best.size || next.count(topic) - best.count(topic);
    return difference < 0 ? next : best;
  }, undefined);

/** Moves one partition to a share that has at least two fewer, if possible. */
const moveOne = (shares: readonly Share[]): boolean => {
  const bySize = [...shares].sort((one, other) => one.size - other.size);
  for (const donor of bySize.toReversed()) {
    for (const receiver of bySize) {
      if (donor.size - receiver.size < 2) break;
      if (donor.passTo(receiver)) return true;
    }
  }
  return false;
};

/** Balances the shares, and moves no more partitions than necessary. */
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
    leastLoaded(eligible.get(partition.topic) ?? [], partition.topic)?.add(partition, false);
  }
  while (moveOne(shares));
  return shares;
};

/**
 * Assigns all partitions of the subscribed topics. If all members subscribe to the same topics,
 * their numbers of partitions differ by at most one. Only as many partitions move as the balance
 * needs.
 *
 * Cooperative (KIP-429): a partition that must move is assigned to nobody in this round. Its owner
 * notices that it is missing, gives it up and rejoins, and the next round assigns it.
 * @returns partitions by member id
 */
export const assign = (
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

/** Like `assign`, but one member gets all partitions of a topic. It balances the number of topics. */
export const assignWholeTopics: typeof assign = (members, counts) => {
  // Partition 0 stands for its topic.
  const assigned = assign(
    members.map((member) => ({
      ...member,
      owned: member.owned.map(({ topic }) => ({ topic, partition: 0 })),
    })),
    new Map([...counts].map(([topic, count]) => [topic, Math.min(count, 1)])),
  );
  return new Map(
    [...assigned].map(([memberId, firsts]) => [
      memberId,
      firsts.flatMap(({ topic }) => partitionsOf(topic, counts)),
    ]),
  );
};

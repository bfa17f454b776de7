import { groupBy } from '#lib/collections/group-by.js';
import {
  partitionName,
  type Commit,
  type GroupInfo,
  type GroupsInfo,
} from '#model/log/cluster-info.js';
import type { TopicPartition } from '#model/log/log-record.js';
import { sumOfKnown } from './numbers.js';

/** Whose a group is. */
export const groupOwners = ['millrace', 'other'] as const;

/** A group's position in a partition. Without a commit or an end, the lag is unknown. */
export interface GroupPartition extends TopicPartition {
  /** Only a share group assigns a partition to several. */
  readonly members: readonly string[];
  readonly committedOffset: number | null;
  readonly endOffset: number | null;
  readonly lag: number | null;
}

/** A group as a list shows it. */
export type GroupSummary = ReturnType<typeof summaryOf>;

function lagOf(commit: Commit | undefined, end: number | null): number | null {
  if (commit?.lag !== undefined) return commit.lag;
  const offset = commit?.offset ?? null;
  return offset === null || end === null ? null : Math.max(0, end - offset);
}

/** The partitions that a group has committed, or has assigned to a member. */
export function positionsOf(group: GroupInfo, ends: GroupsInfo['ends']): GroupPartition[] {
  const assignments = (group.members ?? []).flatMap(({ id, assigned }) =>
    (assigned ?? []).map((partition) => ({ ...partition, id })),
  );
  const readers = groupBy(assignments, partitionName);
  const commits = new Map(group.commits?.map((commit) => [partitionName(commit), commit]));
  const known = new Map<string, TopicPartition>([
    ...commits,
    ...assignments.map((one) => [partitionName(one), one] as const),
  ]);
  return Array.from(known, ([name, { topic, partition }]) => {
    const [commit, endOffset] = [commits.get(name), ends.get(name) ?? null];
    return {
      topic,
      partition,
      members: (readers.get(name) ?? []).map(({ id }) => id).sort(),
      committedOffset: commit?.offset ?? null,
      endOffset,
      lag: lagOf(commit, endOffset),
    };
  });
}

/** Sums up a group. @param prefix the start of the names of Millrace's groups */
export function summaryOf(group: GroupInfo, positions: readonly GroupPartition[], prefix: string) {
  const { members, commits, ...identity } = group;
  const lags = positions.map(({ lag }) => lag);
  return {
    ...identity,
    owner: group.id.startsWith(prefix) ? 'millrace' : 'other',
    memberCount: members?.length ?? null,
    partitionCount: positions.length,
    lag: sumOfKnown(lags),
    // Only a commit gives a lag.
    isLagComplete: commits?.length === lags.filter((lag) => lag !== null).length,
  };
}

/** The members of a group, sorted by id; null if they are unknown. */
export const membersOf = ({ members }: GroupInfo) =>
  members
    ?.map(({ id, instanceId, clientId, host, assigned }) => ({
      id,
      instanceId,
      clientId,
      host,
      partitionCount: assigned?.length ?? null,
    }))
    .sort((a, b) => a.id.localeCompare(b.id)) ?? null;

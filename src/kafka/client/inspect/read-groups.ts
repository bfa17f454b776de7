import { byTopic } from '@millrace/kafka-protocol/messages/by-topic.js';
import { Isolation } from '@millrace/kafka-protocol/messages/constants.js';
import { listGroupsApi } from '@millrace/kafka-protocol/messages/list-groups.js';
import { listOffsetsApi } from '@millrace/kafka-protocol/messages/list-offsets.js';
import {
  partitionName,
  type GroupInfo,
  type GroupsInfo,
  type Layout,
  type ListedGroup,
} from '#model/log/cluster-info.js';
import type { TopicPartition } from '#model/log/log-record.js';
import { NOT_A_REPLICA } from '../admin/offset-lookup.js';
import { readCommits } from './read-commits.js';
import { readMembers } from './read-members.js';
import { runningOf, type Survey } from './survey.js';

const ENDS = { part: 'lag', api: listOffsetsApi, versions: '2-7' } as const;
const LATEST = -1;

/** The high watermarks of partitions of many topics, with one request to each leader. */
async function readEnds(
  survey: Survey,
  { topics }: Layout,
  wanted: readonly TopicPartition[],
): Promise<ReadonlyMap<string, number>> {
  const names = new Set(wanted.map(partitionName));
  const located = topics
    .flatMap(({ partitions }) => partitions)
    .filter((partition) => names.has(partitionName(partition)));
  const reads = [...Map.groupBy(located, ({ leader }) => leader)].map(async ([leader, led]) => {
    if (leader !== null) return endsAt(survey, leader, led);
    survey.omit('lag', 'unavailable', 'A partition without a leader has no known end.');
    return [];
  });
  return new Map((await Promise.all(reads)).flat());
}

async function endsAt(survey: Survey, leader: number, led: readonly TopicPartition[]) {
  const answer = await survey.ask(leader, ENDS, {
    replicaId: NOT_A_REPLICA,
    isolationLevel: Isolation.READ_UNCOMMITTED,
    topics: Array.from(byTopic(led), ([name, items]) => ({
      name,
      partitions: items.map(({ partition }) => ({ partitionIndex: partition, timestamp: LATEST })),
    })),
  });
  return (answer?.topics ?? []).flatMap(({ name: topic, partitions }) =>
    partitions
      .filter((one) => survey.accepts('lag', one))
      .map((one) => [partitionName({ topic, partition: one.partitionIndex }), one.offset] as const),
  );
}

const LIST = { part: 'groups', api: listGroupsApi, versions: '4-5' } as const;
const MAX_GROUPS_PER_BROKER = 5_000;
/** The leader of each of its partitions coordinates a share of the groups. */
export const OFFSETS_TOPIC = '__consumer_offsets';

/** Reads all groups. The number of requests depends only on the number of brokers. */
export async function readGroups(survey: Survey, layout: Layout): Promise<GroupsInfo> {
  const offsets = layout.topics.find(({ name }) => name === OFFSETS_TOPIC);
  const isOffline = offsets?.partitions.some(({ leader }) => leader === null) ?? false;
  const listed = await listGroups(survey, runningOf(layout.brokers), isOffline);
  const groups = await describeGroups(survey, listed);
  const partitions = groups.flatMap(({ commits, members }) => [
    ...(commits ?? []),
    ...(members ?? []).flatMap(({ assigned }) => assigned ?? []),
  ]);
  // After the commits, so that no commit is newer than its partition's end.
  const ends = await readEnds(survey, layout, partitions);
  return { groups, ends, ...survey.observed };
}

/**
 * Lists the groups of these brokers.
 * @param isOffline whether a partition of `OFFSETS_TOPIC` has no leader, so that nobody lists its groups
 */
export async function listGroups(
  survey: Survey,
  brokers: readonly number[],
  isOffline: boolean,
): Promise<ListedGroup[]> {
  if (isOffline)
    survey.omit('groups', 'unavailable', `A partition of ${OFFSETS_TOPIC} has no leader.`);
  const found = await Promise.all(brokers.map((broker) => list(survey, broker)));
  // While a group moves, two brokers may list it.
  return [...new Map(found.flat().map((group) => [group.id, group])).values()];
}

/** Adds members and commits to listed groups, with a few requests to each coordinator. */
export async function describeGroups(
  survey: Survey,
  listed: readonly ListedGroup[],
): Promise<GroupInfo[]> {
  const byCoordinator = Map.groupBy(listed, ({ coordinator }) => coordinator);
  const reads = [...byCoordinator].map(async ([coordinator, groups]) => {
    const [members, commits] = await Promise.all([
      readMembers(survey, coordinator, groups),
      readCommits(survey, coordinator, groups),
    ]);
    return groups.map((group) => ({
      ...group,
      members: members.get(group.id) ?? null,
      commits: commits.get(group.id) ?? null,
    }));
  });
  return (await Promise.all(reads)).flat();
}

async function list(survey: Survey, broker: number): Promise<ListedGroup[]> {
  const answer = await survey.ask(broker, LIST, { statesFilter: [], typesFilter: [] });
  if (answer === undefined || !survey.accepts('groups', answer)) return [];
  if (answer.groups.length > MAX_GROUPS_PER_BROKER)
    survey.omit('groups', 'unsupported', `Millrace reads ${MAX_GROUPS_PER_BROKER} per broker.`);
  return answer.groups
    .toSorted((a, b) => Number(a.groupState === 'Empty') - Number(b.groupState === 'Empty'))
    .slice(0, MAX_GROUPS_PER_BROKER)
    .map(({ groupId, groupType, protocolType, groupState }) => ({
      id: groupId,
      type: groupType.toLowerCase() || 'classic',
      protocol: protocolType,
      state: groupState,
      coordinator: broker,
    }));
}

import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { consumerGroupDescribeApi } from '@millrace/kafka-protocol/messages/consumer-group-describe.js';
import { describeGroupsApi } from '@millrace/kafka-protocol/messages/describe-groups.js';
import { offsetFetchApi } from '@millrace/kafka-protocol/messages/offset-fetch.js';
import { askVersions } from '../cluster/api-versions.js';
import type { Cluster } from '../cluster/cluster.js';
import { retrying } from '../cluster/retrying.js';
import type { ConsumerGroups, OffsetToCommit } from '../event-log.js';
import {
  LogForbidden,
  LogGroupForbidden,
  LogRequestInvalid,
  LogUnavailable,
} from '../log.errors.js';
import type { BrokerConnection } from '../network/broker-connection.js';
import { CoordinatorClient, type ActiveMember } from './coordinator-client.js';
import { askCoordinator } from './coordinator-finder.js';
import { decodeSubscription, encodeSubscription } from './member-metadata.js';
import { GroupDenied } from './member-status.js';

const TIMEOUT_MS = 5_000;
/** A commit waits this long for the rebalances of its group. */
const COMMIT_WITHIN_MS = 70_000;
/** A join's response waits for the other members, whose heartbeats are 3 s apart by default. */
const TIMES = { sessionTimeoutMs: 15_000, rebalanceTimeoutMs: 60_000 };
/** Kafka takes a commit in this name only while the group has no members. */
const OUTSIDER: ActiveMember = { memberId: '', generation: -1 };
const NO_TOPICS = encodeSubscription({ topics: [], owned: [] });

/** The members of a group, at a moment without a rebalance. */
interface Members {
  readonly count: number;
  /** Their assignor; undefined: the broker assigns their partitions (KIP-848). */
  readonly assignor: string | undefined;
  readonly subscribe: (topic: string) => boolean;
}

/** @throws LogGroupForbidden, LogUnavailable */
function requireSuccess(groupId: string, { errorCode }: { readonly errorCode: number }): void {
  if (errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED)
    throw new LogGroupForbidden('Describe', 'group', groupId);
  if (errorCode !== ErrorCode.NONE)
    throw new LogUnavailable(`Kafka cannot describe group ${groupId}: ${errorName(errorCode)}.`);
}

/** Kafka runs these expressions with RE2, and a member's own one must not run here. */
const namesOrMayMatch = (
  { subscribedTopicNames: names, subscribedTopicRegex: regex }: ModernMember,
  topic: string,
): boolean => names.includes(topic) || Boolean(regex);

interface ModernMember {
  readonly subscribedTopicNames: readonly string[];
  readonly subscribedTopicRegex: string | null;
}

/** Reads the consumer groups of other applications, and commits for them. See ADR 330. */
export class KafkaConsumerGroups implements ConsumerGroups {
  constructor(private readonly cluster: Cluster) {}

  async subscriptions(groupId: string): Promise<((topic: string) => boolean) | undefined> {
    return (await retrying(() => this.members(groupId), TIMEOUT_MS))?.subscribe;
  }

  commits(
    groupId: string,
    topic: string,
    partitions: readonly number[],
  ): Promise<ReadonlyMap<number, number>> {
    // Asked for all topics, Kafka would leave out a forbidden one without a word.
    const topics = [{ name: topic, partitionIndexes: [...partitions] }];
    const groups = [{ groupId, memberId: null, topics }];
    return retrying(async () => {
      const request = { groupId: '', topics: null, groups, requireStable: true };
      const coordinator = await this.coordinatorOf(groupId);
      const group = (await coordinator.send([offsetFetchApi, 8], request, TIMEOUT_MS)).groups[0]!;
      requireSuccess(groupId, group);
      const found = new Map<number, number>();
      for (const each of group.topics.flatMap((one) => one.partitions)) {
        if (each.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
          throw new LogGroupForbidden('Describe', 'topic', topic);
        requireSuccess(groupId, each);
        if (each.committedOffset >= 0) found.set(each.partitionIndex, each.committedOffset);
      }
      return found;
    }, TIMEOUT_MS);
  }

  async commit(
    groupId: string,
    topic: string,
    offsets: ReadonlyMap<number, number>,
  ): Promise<boolean> {
    const wanted = Array.from(offsets, ([partition, offset]) => ({ topic, partition, offset }));
    return retrying(async () => {
      const members = await this.members(groupId);
      if (members === undefined) throw new LogUnavailable(`The group ${groupId} is rebalancing.`);
      if (members.subscribe(topic)) return false;
      try {
        if (wanted.length > 0) await this.commitAmong(members, groupId, wanted);
        return true;
      } catch (error) {
        if (error instanceof GroupDenied) throw new LogGroupForbidden('Read', 'group', groupId);
        if (error instanceof LogForbidden) throw new LogGroupForbidden('Read', 'topic', topic);
        throw error;
      }
    }, COMMIT_WITHIN_MS);
  }

  /**
   * Kafka takes a commit for a group with members only from one of them, but then for any topic. So
   * this joins without a topic, commits and leaves. Partitions that it gets meanwhile only wait.
   */
  private async commitAmong(
    { count, assignor }: Members,
    groupId: string,
    offsets: readonly OffsetToCommit[],
  ): Promise<void> {
    if (count > 0 && assignor === undefined)
      throw new LogRequestInvalid(`Millrace cannot join the group ${groupId}. Stop its members.`);
    const times = { ...TIMES, heartbeatEveryMs: Infinity, checkEveryMs: Infinity };
    const coordinator = new CoordinatorClient(this.cluster, groupId, times);
    let member = OUTSIDER;
    try {
      if (count > 0) {
        // The first response only names the member.
        member = await coordinator.join('', NO_TOPICS, assignor);
        if (member.generation < 0)
          member = await coordinator.join(member.memberId, NO_TOPICS, assignor);
        await coordinator.sync(member, []);
      }
      if ((await coordinator.commit(member, offsets)) !== 'member')
        throw new LogUnavailable(`The members of the group ${groupId} keep changing.`);
    } finally {
      coordinator.close();
      // After a failure, Kafka removes the member when its session ends.
      if (member.memberId !== '') await Promise.allSettled([coordinator.leave(member.memberId)]);
    }
  }

  /** Asks once. @returns undefined during a rebalance */
  private async members(groupId: string): Promise<Members | undefined> {
    const coordinator = await this.coordinatorOf(groupId);
    const request = { groups: [groupId], includeAuthorizedOperations: false };
    const group = (await coordinator.send([describeGroupsApi, 5], request, TIMEOUT_MS)).groups[0]!;
    requireSuccess(groupId, group);
    // Kafka says the same about a group of the new protocol, however many members that has.
    if (group.groupState === 'Dead') return this.modernMembers(coordinator, groupId);
    if (group.groupState !== 'Stable' && group.groupState !== 'Empty') return undefined;
    const topics = group.members.flatMap((each) => decodeSubscription(each.memberMetadata).topics);
    const subscribe = (topic: string): boolean => topics.includes(topic);
    return { count: group.members.length, assignor: group.protocolData, subscribe };
  }

  private async modernMembers(coordinator: BrokerConnection, groupId: string): Promise<Members> {
    let members: readonly ModernMember[] = [];
    if ((await askVersions(coordinator, TIMEOUT_MS)).has(consumerGroupDescribeApi.key)) {
      const api = [consumerGroupDescribeApi, 0] as const;
      const group = (await coordinator.send(api, { groupIds: [groupId] }, TIMEOUT_MS)).groups[0]!;
      const absent: number[] = [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION];
      if (!absent.includes(group.errorCode)) requireSuccess(groupId, group);
      members = group.members;
    }
    const subscribe = (topic: string) => members.some((each) => namesOrMayMatch(each, topic));
    return { count: members.length, assignor: undefined, subscribe };
  }

  private async coordinatorOf(groupId: string): Promise<BrokerConnection> {
    const found = await askCoordinator(this.cluster, groupId);
    requireSuccess(groupId, found);
    return this.cluster.connection(found.nodeId, 'ask');
  }
}

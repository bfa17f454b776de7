import type { API } from '@platformatic/kafka';
import {
  heartbeatV4,
  joinGroupV6,
  leaveGroupV4,
  offsetCommitV8,
  syncGroupV4,
} from '@platformatic/kafka/apis';

import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { byTopic } from '@millrace/kafka-protocol/messages/by-topic.js';
import { CONSUMER_PROTOCOL } from '@millrace/kafka-protocol/messages/constants.js';
import { topicErrorOf } from '../admin/topic-errors.js';
import type { Cluster } from '../cluster/cluster.js';
import type { OffsetToCommit } from '../event-log.js';
import { LogUnavailable } from '../log.errors.js';
import type { BrokerConnection } from '../network/broker-connection.js';
import { CoordinatorFinder } from './coordinator-finder.js';
import type { GroupTimes } from './group-times.js';
import { ASSIGNOR } from './member-metadata.js';
import { groupError, statusOf, type MemberStatus } from './member-status.js';

/** Identifies a member in one generation of its group. */
export interface ActiveMember {
  readonly memberId: string;
  readonly generation: number;
}

/** A member's metadata for the group's leader. */
export interface MemberMetadata {
  readonly memberId: string;
  readonly metadata: Buffer | null;
}

/** The response to a join. */
export interface JoinResponse extends ActiveMember {
  readonly status: MemberStatus;
  /** The metadata of all members if this one is the leader; else undefined. */
  readonly members?: readonly MemberMetadata[];
}

/** A member's encoded assignment, which the leader sends. */
export interface MemberAssignment {
  readonly memberId: string;
  readonly assignment: Buffer;
}

const UNKNOWN_EPOCH = -1;
/** Millrace has no static members: a restarted process is a new member. */
const NO_INSTANCE = null;
const COMMIT_TIMEOUT_MS = 5_000;
const LEAVE_TIMEOUT_MS = 2_000;
/** Kafka does not name its shortest session, so a member that it refuses tries these in turn. */
const LONGER_SESSIONS_MS = [10, 15, 20, 30, 45, 60, 120, 300].map((seconds) => seconds * 1_000);

/**
 * Sends a group's requests to its coordinator. Joins and syncs wait for the other members, so they
 * have a connection of their own.
 */
export class CoordinatorClient {
  private readonly finder: CoordinatorFinder;
  private joinConnection:
    | { readonly broker: number; readonly connection: BrokerConnection }
    | undefined;
  private isClosed = false;
  /** What Kafka is asked for. The member still counts its own, shorter session, which is safe. */
  private longerSessionMs: number | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly groupId: string,
    private readonly times: GroupTimes,
  ) {
    this.finder = new CoordinatorFinder(cluster, groupId);
  }

  /**
   * Joins the group or its next generation. Kafka responds when all members have joined.
   * @throws LogRequestInvalid if Kafka rejects this member
   * @throws LogUnavailable also after the session timeout; to continue waiting, call it again with
   *   the same member id
   */
  async join(memberId: string, metadata: Buffer): Promise<JoinResponse> {
    const { groupId, times } = this;
    const { sessionTimeoutMs, rebalanceTimeoutMs } = times;
    const askedMs = this.longerSessionMs ?? sessionTimeoutMs;
    const protocols = [{ name: ASSIGNOR, metadata }];
    const answer = await this.ask(
      'join',
      joinGroupV6.api,
      [
        groupId,
        askedMs,
        rebalanceTimeoutMs,
        memberId,
        NO_INSTANCE,
        CONSUMER_PROTOCOL,
        protocols,
        null,
      ],
      sessionTimeoutMs,
    );
    if (answer.errorCode === ErrorCode.INVALID_SESSION_TIMEOUT) {
      this.longerSessionMs = LONGER_SESSIONS_MS.find((ms) => ms > askedMs);
      if (this.longerSessionMs !== undefined) return this.join(memberId, metadata);
    }
    const status = this.statusFor(answer.errorCode);
    const given = answer.memberId ?? memberId;
    const isLeader = status === 'member' && answer.leader === given;
    return {
      status,
      memberId: given,
      generation: answer.generationId,
      members: isLeader ? answer.members : undefined,
    };
  }

  /**
   * Returns this member's assignment. The leader sends the assignments of all members.
   * @throws LogUnavailable
   */
  async sync(
    { memberId, generation }: ActiveMember,
    assignments: readonly MemberAssignment[],
  ): Promise<{ readonly status: MemberStatus; readonly assignment: Buffer }> {
    const answer = await this.ask(
      'join',
      syncGroupV4.api,
      [this.groupId, generation, memberId, NO_INSTANCE, null, null, [...assignments]],
      this.times.sessionTimeoutMs,
    );
    // The next rebalance may be days away.
    this.disconnect();
    return { status: this.statusFor(answer.errorCode), assignment: answer.assignment };
  }

  /** @throws LogUnavailable */
  async heartbeat(
    { memberId, generation }: ActiveMember,
    timeoutMs: number,
  ): Promise<MemberStatus> {
    const answer = await this.ask(
      'group',
      heartbeatV4.api,
      [this.groupId, generation, memberId, NO_INSTANCE],
      timeoutMs,
    );
    return this.statusFor(answer.errorCode);
  }

  /**
   * Commits offsets. With a status other than `member`, some or all of them are not committed.
   * @throws LogTopicGone if a topic does not exist; offsets of other topics are committed
   * @throws LogUnavailable
   */
  async commit(
    { memberId, generation }: ActiveMember,
    offsets: readonly OffsetToCommit[],
  ): Promise<MemberStatus> {
    const topics = [...byTopic(offsets)].map(([name, items]) => ({
      name,
      partitions: items.map(({ partition, offset, leaderEpoch }) => ({
        partitionIndex: partition,
        committedOffset: BigInt(offset),
        committedLeaderEpoch: leaderEpoch ?? UNKNOWN_EPOCH,
        committedMetadata: null,
      })),
    }));
    const answer = await this.ask(
      'commit',
      offsetCommitV8.api,
      [this.groupId, generation, memberId, NO_INSTANCE, topics],
      COMMIT_TIMEOUT_MS,
    );
    return this.statusOfCommit(answer);
  }

  /**
   * Leaves the group, so that the others need not wait for the session timeout.
   * @throws LogUnavailable
   */
  async leave(memberId: string): Promise<void> {
    const members = [{ memberId, groupInstanceId: NO_INSTANCE }];
    const answer = await this.ask(
      'group',
      leaveGroupV4.api,
      [this.groupId, members],
      LEAVE_TIMEOUT_MS,
    );
    this.statusFor(answer.errorCode);
  }

  /** Cancels an active join or sync. */
  disconnect(): void {
    this.joinConnection?.connection.close();
    this.joinConnection = undefined;
  }

  /** Like `disconnect`, but also cancels a join that still looks for the coordinator. */
  close(): void {
    this.isClosed = true;
    this.disconnect();
  }

  private async ask<Arguments extends unknown[], Answer>(
    purpose: 'join' | 'group' | 'commit',
    api: API<Arguments, Answer>,
    args: Arguments,
    timeoutMs: number,
  ): Promise<Answer> {
    try {
      const broker = await this.finder.locate();
      const connection =
        purpose === 'join' ? this.connectToJoin(broker) : this.cluster.connection(broker, purpose);
      return await connection.call(api, args, timeoutMs);
    } catch (error) {
      this.finder.forget();
      throw error;
    }
  }

  private connectToJoin(broker: number): BrokerConnection {
    if (this.isClosed) throw new LogUnavailable('This process has left the group.');
    if (this.joinConnection?.broker !== broker) {
      this.disconnect();
      this.joinConnection = { broker, connection: this.cluster.open(broker) };
    }
    return this.joinConnection.connection;
  }

  private statusOfCommit({ topics }: offsetCommitV8.OffsetCommitResponse): MemberStatus {
    const failed = topics
      .flatMap(({ name, partitions }) => partitions.map(({ errorCode }) => ({ name, errorCode })))
      .filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
    for (const { errorCode } of failed) {
      const status = statusOf(errorCode);
      if (status !== undefined) return status;
    }
    const [first] = failed;
    if (first === undefined) return 'member';
    this.finder.forget();
    throw topicErrorOf(first.name, first.errorCode) ?? groupError(this.groupId, first.errorCode);
  }

  private statusFor(code: number): MemberStatus {
    const status = statusOf(code);
    if (status !== undefined) return status;
    this.finder.forget();
    throw groupError(this.groupId, code);
  }
}

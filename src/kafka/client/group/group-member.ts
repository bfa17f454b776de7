import { isDeepStrictEqual } from 'node:util';

import { sleep, unlessAborted, within } from '#lib/async/wait.js';
import { WakeUp } from '#lib/async/wake-up.js';
import { expecting } from '#lib/errors/error-code.js';
import type { TopicPartition } from '#model/log/log-record.js';
import type { Cluster } from '../cluster/cluster.js';
import { pauseBeforeAttempt, retrying } from '../cluster/retrying.js';
import type { JoinGroupOptions, OffsetToCommit, PartitionGroup, TopicLists } from '../event-log.js';
import { LogError, LogMembershipLost, LogUnavailable } from '../log.errors.js';
import type { ActiveMember, CoordinatorClient, MemberMetadata } from './coordinator-client.js';
import { GroupLeader } from './group-leader.js';
import type { GroupTimes } from './group-times.js';
import { HandOver, ListenerCalls } from './hand-over.js';
import { Heartbeats } from './heartbeats.js';
import { decodeAssignment, encodeSubscription } from './member-metadata.js';
import { MemberState } from './member-state.js';
import type { MemberStatus } from './member-status.js';
import { keyOf, partitionSet } from './partition-set.js';
import { Rebalances } from './rebalances.js';

/** The requests of a member to its coordinator. */
export type GroupRequests = Pick<
  CoordinatorClient,
  'join' | 'sync' | 'heartbeat' | 'commit' | 'leave' | 'disconnect' | 'close'
>;

/** Part of the rebalance timeout. A longer hand-over would cost the membership. */
const HAND_OVER_SHARE = 0.9;
const COMMIT_WITHIN_MS = 8_000;
/** How long a leaving member waits for each step of a rebalance that has begun. */
const LAST_STEP_MS = 1_000;

const distinct = (topics: readonly string[]): readonly string[] => [...new Set(topics)].sort();

/**
 * A member of a consumer group. In each round it joins with the partitions that it owns, gets its
 * assignment, takes new partitions and gives up missing ones. If it gave up any, the next round
 * follows at once, so that the group can assign them. Otherwise it waits for a reason to rejoin.
 */
export class GroupMember implements PartitionGroup {
  readonly sessionTimeoutMs: number;
  error?: LogError;
  private topics: readonly string[];
  private together: TopicLists;
  private readonly state: MemberState;
  private readonly heartbeats: Heartbeats;
  private readonly handOver: HandOver;
  private readonly leader: GroupLeader;
  private readonly rejoin = new WakeUp();
  private readonly leaving = new AbortController();
  private readonly ended = new AbortController();
  /** Resolves when it has left for good. */
  readonly done: Promise<void>;
  /** While joining, only the responses to joins and syncs determine the member's status. */
  private isJoining = false;

  constructor(
    { groupId, listener, topics = [], together = [] }: JoinGroupOptions,
    times: GroupTimes,
    private readonly requests: GroupRequests,
    cluster: Pick<Cluster, 'topics'>,
    private readonly rebalances = new Rebalances(),
  ) {
    const { sessionTimeoutMs, rebalanceTimeoutMs, checkEveryMs } = times;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.topics = distinct(topics);
    this.together = together;
    this.leader = new GroupLeader(cluster, () => this.rejoin.wake(), checkEveryMs);
    this.state = new MemberState(sessionTimeoutMs, () =>
      this.lose(
        new LogUnavailable(`Kafka did not respond within the session timeout of group ${groupId}.`),
      ),
    );
    const calls = new ListenerCalls(listener, rebalanceTimeoutMs * HAND_OVER_SHARE);
    this.handOver = new HandOver(this.state, calls);
    this.heartbeats = new Heartbeats(
      this.state,
      requests,
      times,
      rebalances,
      (status) => this.onHeartbeat(status),
      this.ended.signal,
    );
    this.done = this.run();
  }

  get lastHeartbeatAt(): number | undefined {
    return this.state.lastHeartbeatAt;
  }

  subscribe(topics: readonly string[], together: TopicLists = []): void {
    const next = distinct(topics);
    if (isDeepStrictEqual([next, together], [this.topics, this.together])) return;
    this.topics = next;
    this.together = together;
    this.rejoin.wake();
  }

  async commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    if (offsets.length > 0) await retrying(() => this.commitOnce(offsets), COMMIT_WITHIN_MS);
  }

  async leave(): Promise<void> {
    if (!this.leaving.signal.aborted) {
      this.leaving.abort(new LogUnavailable('This member is leaving the group.'));
    }
    this.rejoin.wake();
    await this.done;
  }

  private async run(): Promise<void> {
    const { signal } = this.leaving;
    for (let failures = 0; !signal.aborted;) {
      try {
        this.rejoin.reset();
        // A join that keeps failing must not keep all other processes in a hurry.
        if (failures === 0 && this.topics.length > 0) this.rebalances.announce();
        await (this.topics.length === 0 ? this.withdraw() : this.round());
        failures = 0;
        await this.rejoin.wait();
      } catch (error) {
        if (!(error instanceof LogError)) throw error;
        if (signal.aborted) break;
        this.error = error;
        await sleep(pauseBeforeAttempt(failures), signal);
        failures += 1;
      }
    }
    this.isJoining = false;
    await this.withdraw();
    this.ended.abort();
    this.requests.close();
  }

  private async round(): Promise<void> {
    this.isJoining = true;
    this.leader.stopWatch();
    const assigned = await this.join();
    this.isJoining = false;
    this.error = undefined;
    this.leaving.signal.throwIfAborted();
    await this.handOver.apply(partitionSet(assigned), () => this.rejoin.wake());
  }

  /** Joins and syncs until both succeed in one generation. @returns the assigned partitions */
  private async join(): Promise<readonly TopicPartition[]> {
    for (;;) {
      // New heartbeats would make the listener sure of partitions that it has lost.
      if (this.state.active === undefined) await this.handOver.settled();
      this.leaving.signal.throwIfAborted();
      const { memberId: formerId, owned } = this.state;
      const { topics, together } = this;
      const metadata = encodeSubscription({ topics, together, owned: [...owned.values()] });
      const sentAt = performance.now();
      const joined = await this.unlessLeaving(this.requests.join(formerId, metadata));
      const { status, memberId, generation, members } = joined;
      this.state.memberId = memberId;
      if (!this.isMember(status)) continue;
      const active = { memberId, generation };
      this.state.enter(active, sentAt);
      this.heartbeats.start(members?.length === 1);
      const assigned = await this.sync(active, members);
      if (assigned !== undefined) return assigned;
    }
  }

  /** @returns undefined if the generation is already over */
  private async sync(
    active: ActiveMember,
    members: readonly MemberMetadata[] | undefined,
  ): Promise<readonly TopicPartition[] | undefined> {
    const assignments =
      members === undefined ? [] : await this.unlessLeaving(this.leader.assign(members));
    // The membership may have expired meanwhile, here and below.
    if (this.state.active !== active) return undefined;
    const sentAt = performance.now();
    const { status, assignment } = await this.unlessLeaving(
      this.requests.sync(active, assignments),
    );
    if (this.state.active !== active || !this.isMember(status)) return undefined;
    this.state.confirm(sentAt);
    if (members !== undefined) this.leader.startWatch();
    return decodeAssignment(assignment);
  }

  /** @returns false if this member must join again @throws LogMembershipLost */
  private isMember(status: MemberStatus): boolean {
    if (status === 'outdated' || status === 'unknown') throw this.loseMembership(status);
    return status === 'member';
  }

  /** Gives up all partitions and leaves the group. Does nothing without a membership. */
  private async withdraw(): Promise<void> {
    this.leader.stopWatch();
    await this.handOver.revokeAll();
    const { memberId } = this.state;
    this.state.end();
    this.state.memberId = '';
    if (memberId === '') return;
    this.rebalances.announce();
    // After a failure, this member owns nothing. Kafka removes it after the session timeout.
    await this.requests.leave(memberId).catch(expecting(LogError));
  }

  private onHeartbeat(status: MemberStatus): void {
    if (this.isJoining || status === 'member') return;
    if (status === 'rejoin') this.rejoin.wake();
    else this.loseMembership(status);
  }

  /** @returns the reason */
  private loseMembership(status: MemberStatus): LogMembershipLost {
    const reason = new LogMembershipLost('This process is no longer a member of the group.');
    if (status === 'unknown') this.state.memberId = '';
    this.lose(reason);
    return reason;
  }

  private lose(reason: LogError): void {
    this.error = reason;
    this.leader.stopWatch();
    this.requests.disconnect();
    this.handOver.lose();
    this.rejoin.wake();
  }

  private async commitOnce(offsets: readonly OffsetToCommit[]): Promise<void> {
    const { active, owned } = this.state;
    if (active === undefined || offsets.some((one) => !owned.has(keyOf(one)))) {
      throw new LogMembershipLost('This process does not own the partition in the group.');
    }
    const status = await this.requests.commit(active, offsets);
    if (status === 'member') return;
    if (status === 'rejoin' || this.isJoining || this.state.active !== active) {
      throw new LogUnavailable('The group is rebalancing.');
    }
    throw this.loseMembership(status);
  }

  /** An owner tries to finish its round, because Kafka refuses its last commits in the middle. */
  private async unlessLeaving<T>(work: Promise<T>): Promise<T> {
    const { signal } = this.leaving;
    try {
      return await unlessAborted(work, signal);
    } catch (error) {
      if (!signal.aborted || this.state.owned.size === 0) throw error;
      return within(LAST_STEP_MS, work, () => signal.reason);
    }
  }
}

import { randomUUID } from 'node:crypto';
import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { NOTHING } from '../no-bytes.js';
import {
  commitError,
  generationError,
  joinError,
  memberError,
  needsRebalance,
  syncError,
} from './admission.js';
import { Member, type StoredGeneration } from './member.js';
import {
  failedJoin,
  failedSync,
  type GroupState,
  type JoinRequest,
  type JoinResult,
  type Membership,
  type Reply,
  type SyncRequest,
  type SyncResult,
} from './messages.js';
import { Rebalance, type RebalancedGroup, type RebalanceOptions } from './rebalance.js';
import { joined, rejoined, rejoinedAsFollower, synced } from './replies.js';
import { Roster } from './roster.js';

/** What a group needs from its surroundings. */
export interface GroupOptions extends RebalanceOptions {
  /** Called when generation, members or assignments must be stored. */
  readonly onChange: (group: Group) => void;
}

/** The classic rebalance protocol of one group: a state machine without I/O, as in Kafka. */
export class Group implements RebalancedGroup {
  state: GroupState = 'Empty';
  generationId = 0;
  protocolType: string | null = null;
  protocolName: string | null = null;
  readonly roster: Roster;
  /** When the state last changed, in milliseconds since the epoch. */
  stateSince: number;
  readonly rebalance: Rebalance;

  constructor(
    readonly id: string,
    private readonly options: GroupOptions,
  ) {
    this.stateSince = options.timers.now();
    this.roster = new Roster(options.memory, id);
    this.rebalance = new Rebalance(this, options);
  }

  /** A member joins or rejoins. The reply comes when all have joined or the rebalance times out. */
  join(request: JoinRequest, reply: Reply<JoinResult>): void {
    const error = joinError(this, request);
    if (error !== ErrorCode.NONE) return reply(failedJoin(error, request.memberId));
    if (request.memberId === '') this.joinUnknown(request, reply);
    else this.joinKnown(request, reply);
  }

  private joinUnknown(request: JoinRequest, reply: Reply<JoinResult>): void {
    const memberId = `${request.groupInstanceId ?? request.clientId}-${randomUUID()}`;
    if (request.groupInstanceId !== null) {
      const formerId = this.roster.idOfInstance(request.groupInstanceId);
      if (formerId === undefined) this.addAndRebalance(memberId, request, reply);
      else this.replaceStatic(this.roster.get(formerId)!, memberId, request, reply);
    } else if (request.requireKnownMemberId) {
      this.rebalance.pending.expect(memberId, request.sessionTimeoutMs);
      reply(failedJoin(ErrorCode.MEMBER_ID_REQUIRED, memberId));
    } else {
      this.addAndRebalance(memberId, request, reply);
    }
  }

  private joinKnown(request: JoinRequest, reply: Reply<JoinResult>): void {
    if (request.groupInstanceId === null && this.rebalance.pending.take(request.memberId)) {
      return this.addAndRebalance(request.memberId, request, reply);
    }
    const error = memberError(this, request);
    if (error !== ErrorCode.NONE) return reply(failedJoin(error, request.memberId));
    const member = this.roster.get(request.memberId)!;
    if (needsRebalance(this, member, request)) this.updateAndRebalance(member, request, reply);
    else {
      reply(joined(this, member));
      this.keepAlive(member);
    }
  }

  private addAndRebalance(id: string, request: JoinRequest, reply: Reply<JoinResult>): void {
    const member = new Member(id, request);
    member.awaitingJoin = reply;
    this.roster.add(member);
    if (this.roster.size === 1) this.protocolType = request.protocolType;
    this.keepAlive(member);
    this.rebalance.prepare();
  }

  private updateAndRebalance(member: Member, request: JoinRequest, reply: Reply<JoinResult>): void {
    this.roster.update(member, request);
    member.awaitingJoin?.(failedJoin(ErrorCode.UNKNOWN_MEMBER_ID, member.id));
    member.awaitingJoin = reply;
    this.rebalance.prepare();
  }

  /** A static member restarted. Its former id is fenced. It keeps its assignment if possible. */
  private replaceStatic(
    former: Member,
    memberId: string,
    request: JoinRequest,
    reply: Reply<JoinResult>,
  ): void {
    former.rejectRequests(ErrorCode.FENCED_INSTANCE_ID);
    former.cancelSession();
    this.rebalance.stopAwaiting(former.id);
    const { leaderId } = this.roster;
    const member = new Member(memberId, request);
    member.assignment = former.assignment;
    this.roster.replace(former, member);
    this.keepAlive(member);
    // As in Kafka, its new metadata counts only at the next rebalance: a Java client includes the
    // partitions that it owns, which always differ after a restart.
    if (this.state === 'Stable' && this.roster.selectProtocol() === this.protocolName) {
      this.options.onChange(this);
      reply(
        request.canSkipAssignment
          ? rejoined(this, member)
          : rejoinedAsFollower(this, member, leaderId),
      );
    } else {
      member.awaitingJoin = reply;
      this.rebalance.prepare();
    }
  }

  /** The last member has left. The offsets stay. */
  becomeEmpty(): void {
    this.protocolName = null;
    this.enter('Empty');
    this.options.onChange(this);
  }

  /** A member requests its assignment. The leader sends all assignments. */
  sync(request: SyncRequest, reply: Reply<SyncResult>): void {
    const error = syncError(this, request);
    if (error !== ErrorCode.NONE) return reply(failedSync(error));
    const member = this.roster.get(request.memberId)!;
    this.rebalance.stopAwaiting(member.id);
    if (this.state === 'Stable') {
      this.keepAlive(member);
      return reply(synced(this, member));
    }
    member.awaitingSync = reply;
    if (member.id === this.roster.leaderId) this.assign(request.assignments);
  }

  private assign(assignments: ReadonlyMap<string, Buffer>): void {
    this.enter('Stable');
    this.roster.assign(({ id }) => assignments.get(id) ?? NOTHING);
    this.options.onChange(this);
    for (const member of this.roster.all()) {
      const reply = member.awaitingSync;
      member.awaitingSync = undefined;
      if (!reply) continue;
      this.keepAlive(member);
      reply(synced(this, member));
    }
    this.rebalance.assigned();
  }

  /** Extends a member's session. REBALANCE_IN_PROGRESS asks the member to rejoin. */
  heartbeat(membership: Membership): ErrorCode {
    const error = generationError(this, membership);
    if (error !== ErrorCode.NONE) return error;
    this.keepAlive(this.roster.get(membership.memberId)!);
    return this.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  /** Removes a member by its id, or a static member by its instance id. */
  leave(memberId: string, groupInstanceId: string | null): ErrorCode {
    if (this.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    if (this.rebalance.pending.forget(memberId)) return ErrorCode.NONE;
    const id = memberId === '' ? this.roster.idOfInstance(groupInstanceId) : memberId;
    if (id === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    const error = memberError(this, { memberId: id, groupInstanceId });
    if (error === ErrorCode.NONE) this.removeAndRebalance(this.roster.get(id)!);
    return error;
  }

  private removeAndRebalance(member: Member): void {
    member.rejectRequests(ErrorCode.UNKNOWN_MEMBER_ID);
    this.drop(member);
    this.rebalance.prepare();
  }

  /** Removes a member without a rebalance. */
  drop(member: Member): void {
    member.cancelSession();
    this.rebalance.stopAwaiting(member.id);
    this.roster.remove(member);
  }

  /** Restarts a member's session timer. A member that waits for a reply does not time out. */
  keepAlive(member: Member): void {
    member.cancelSession();
    member.cancelSession = this.options.timers.after(member.sessionTimeoutMs, () => {
      if (this.roster.get(member.id) !== member) return;
      if (member.awaitingJoin || member.awaitingSync) this.keepAlive(member);
      else this.removeAndRebalance(member);
    });
  }

  /** Whether a member may commit offsets now. The request also extends its session. */
  commitError(membership: Membership, inTransaction = false): ErrorCode {
    const error = commitError(this, membership, inTransaction);
    const member = this.roster.get(membership.memberId);
    if (member && generationError(this, membership) === ErrorCode.NONE) this.keepAlive(member);
    return error;
  }

  /** Ends the group for good. It accepts no more members. */
  markDead(): void {
    this.rebalance.stop();
    this.roster.disband();
    this.enter('Dead');
  }

  /** Restores a stored group. Its members must return within their session timeout. */
  restore(stored: StoredGeneration): void {
    this.generationId = stored.generation;
    this.protocolType = stored.protocolType;
    this.protocolName = stored.protocol;
    for (const member of stored.members) this.roster.add(member);
    this.stateSince = stored.stateSince;
    if (this.roster.size === 0) return;
    this.roster.leaderId = stored.leaderId;
    this.enter('Stable');
    for (const member of stored.members) this.keepAlive(member);
  }

  enter(state: GroupState): void {
    this.state = state;
    this.stateSince = this.options.timers.now();
  }
}

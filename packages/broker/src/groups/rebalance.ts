import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { NOTHING } from '../no-bytes.js';
import type { GroupView } from './admission.js';
import type { GroupMemory } from './group-memory.js';
import type { Member } from './member.js';
import { failedSync, type GroupState } from './messages.js';
import { PendingMembers } from './pending-members.js';
import { joined } from './replies.js';
import type { Timers } from './timers.js';

/** The parts of a group that a rebalance uses. */
export interface RebalancedGroup extends GroupView {
  generationId: number;
  protocolName: string | null;
  enter(state: GroupState): void;
  /** Restarts a member's session timer. */
  keepAlive(member: Member): void;
  /** Removes a member without a rebalance. */
  drop(member: Member): void;
  /** The last member has left. */
  becomeEmpty(): void;
}

/** What a rebalance needs from its surroundings. */
export interface RebalanceOptions {
  readonly timers: Timers;
  /** Shared by all groups. */
  readonly memory: GroupMemory;
  /** How long an empty group waits for more members (`group.initial.rebalance.delay.ms`). */
  readonly initialRebalanceDelayMs: number;
}

/** Moves a group to its next generation: waits for joins, announces it, and waits for syncs. */
export class Rebalance {
  readonly pending: PendingMembers;
  private readonly timers: Timers;
  private readonly initialDelayMs: number;
  private readonly unsynced = new Set<string>();
  private cancelJoinDeadline: () => void = () => undefined;
  private cancelSyncDeadline: () => void = () => undefined;
  private initialDelayOver = true;

  constructor(
    private readonly group: RebalancedGroup,
    { timers, memory, initialRebalanceDelayMs }: RebalanceOptions,
  ) {
    this.timers = timers;
    this.initialDelayMs = initialRebalanceDelayMs;
    this.pending = new PendingMembers(timers, memory, () => {
      if (group.state === 'PreparingRebalance') this.tryFinishJoin();
    });
  }

  /** Starts a rebalance, or checks whether the current one is complete. */
  prepare(): void {
    const { group } = this;
    if (group.state === 'PreparingRebalance') return this.tryFinishJoin();
    if (group.state === 'CompletingRebalance') this.rejectSyncs(ErrorCode.REBALANCE_IN_PROGRESS);
    this.cancelSyncDeadline();
    const initialDelay = group.state === 'Empty' ? this.initialDelayMs : 0;
    group.enter('PreparingRebalance');
    this.initialDelayOver = initialDelay === 0;
    if (!this.initialDelayOver) {
      this.cancelJoinDeadline = this.timers.after(initialDelay, () => {
        this.initialDelayOver = true;
        this.startJoinDeadline();
        this.tryFinishJoin();
      });
      return;
    }
    this.startJoinDeadline();
    this.tryFinishJoin();
  }

  /** The member has requested its assignment, or has left. */
  stopAwaiting(memberId: string): void {
    this.unsynced.delete(memberId);
  }

  /** The assignments are known. The deadline ends if all members have synced. */
  assigned(): void {
    if (this.unsynced.size === 0) this.cancelSyncDeadline();
  }

  /** Stops all timers. */
  stop(): void {
    this.cancelJoinDeadline();
    this.cancelSyncDeadline();
    this.pending.clear();
  }

  private startJoinDeadline(): void {
    const longest = this.group.roster.longestRebalanceTimeoutMs();
    this.cancelJoinDeadline = this.timers.after(longest, () => this.finishJoin());
  }

  private tryFinishJoin(): void {
    const allJoined = this.group.roster.all().every((member) => member.awaitingJoin);
    if (allJoined && this.pending.size === 0 && this.initialDelayOver) this.finishJoin();
  }

  /** All have joined, or the time is up: removes absent members and starts a new generation. */
  private finishJoin(): void {
    const { group } = this;
    this.cancelJoinDeadline();
    for (const member of group.roster.all()) {
      if (!member.awaitingJoin && !member.isStatic) group.drop(member);
    }
    if (group.roster.size > 0 && !group.roster.electJoinedLeader()) return this.startJoinDeadline();
    group.generationId++;
    if (group.roster.size === 0) return group.becomeEmpty();
    group.protocolName = group.roster.selectProtocol();
    group.enter('CompletingRebalance');
    this.announceGeneration();
  }

  private announceGeneration(): void {
    const { group } = this;
    for (const member of group.roster.all()) {
      this.unsynced.add(member.id);
      const reply = member.awaitingJoin;
      member.awaitingJoin = undefined;
      group.keepAlive(member);
      reply?.(joined(group, member));
    }
    const deadline = group.roster.longestRebalanceTimeoutMs();
    this.cancelSyncDeadline = this.timers.after(deadline, () => this.removeUnsynced());
  }

  private removeUnsynced(): void {
    const { roster } = this.group;
    const late = [...this.unsynced].map((id) => roster.get(id)).filter((m) => m !== undefined);
    for (const member of late) this.group.drop(member);
    if (late.length > 0) this.prepare();
  }

  private rejectSyncs(error: ErrorCode): void {
    this.unsynced.clear();
    this.group.roster.assign(() => NOTHING);
    for (const member of this.group.roster.all()) {
      const reply = member.awaitingSync;
      member.awaitingSync = undefined;
      if (!reply) continue;
      this.group.keepAlive(member);
      reply(failedSync(error));
    }
  }
}

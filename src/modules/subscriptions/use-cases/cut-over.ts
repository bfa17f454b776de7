import { hash } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import pLimit from 'p-limit';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { CUT_OVER_ACTOR } from '#kafka/contracts/audit.contracts.js';
import {
  subscriptionPaused,
  subscriptionResumed,
  subscriptionsState,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { newOperationId } from '#kits/subscriptions/domain/operation.js';
import { leaderEpochsOf } from '#kits/subscriptions/positions/topic-ends.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import {
  awaitsGroup,
  followsCommit,
  groupOf,
  pauseFor,
  reasonWhileGroupReads,
} from '../domain/cut-over.js';
import { resume, type Subscription } from '../domain/subscription.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import { GroupStarts } from '../kinds/group-starts.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

const EVERY_MS = 2_000;
const GROUPS_AT_ONCE = 8;

/** All processes name the same move alike, so a late one repeats nothing. */
function idOfMove({ uid, since }: Subscription, commits: ReadonlyMap<number, number>): string {
  const hex = hash('sha256', JSON.stringify([uid, since, [...commits].sort(([a], [b]) => a - b)]));
  return newOperationId(
    'queue',
    hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5'),
  );
}

/**
 * Watches the consumer groups that queues replace. It pauses a queue while a member subscribes to
 * its topic. When none does, it moves the queue to the group's offsets, and resumes it (ADR 330).
 */
@Injectable()
export class CutOver {
  private readonly byGroup = this.states.indexBy((state) =>
    state.status === 'broken' ? undefined : groupOf(state),
  );

  constructor(
    @InjectStateTable(subscriptionsState) private readonly states: StateTable<SubscriptionState>,
    @InjectUnitOfWork('subscriptions') private readonly unitOfWork: UnitOfWork,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly groups: GroupStarts,
    private readonly kinds: DeliveryKinds,
    private readonly store: SubscriptionStore,
    private readonly writer: SubscriptionWriter,
    tasks: TaskRunner,
  ) {
    const task = tasks.add({
      name: 'Watching the consumer groups that queues replace',
      everyMs: EVERY_MS,
      isNeeded: () => this.byGroup.groups().length > 0,
      run: () => this.execute(),
    });
    states.onChange((_uid, state) => {
      if (state && groupOf(state)) task.wakeSoon();
    });
  }

  /** @throws the first failure, after each group has had its turn */
  async execute(): Promise<void> {
    const limit = pLimit(GROUPS_AT_ONCE);
    const checks = this.byGroup
      .groups()
      .map(({ first, members }) => limit(() => this.check(groupOf(first)!, [...members.values()])));
    await allOrFirstFailure(checks);
  }

  private async check(group: string, queues: readonly SubscriptionState[]): Promise<void> {
    const subscribes = await this.log.groups.subscriptions(group);
    if (subscribes === undefined) return;
    await allOrFirstFailure(
      queues.map(async (queue) => {
        if (subscribes(queue.topic)) await this.giveWay(queue);
        else if (awaitsGroup(queue)) await this.takeOver(queue, group);
      }),
    );
  }

  private async giveWay(seen: SubscriptionState): Promise<void> {
    const reason = reasonWhileGroupReads(seen);
    if (reason) await this.change(seen, (present, at) => pauseFor(present, reason, at));
  }

  private async takeOver(seen: SubscriptionState, group: string): Promise<void> {
    const subscriptionUid = seen.uid;
    const jobs = await this.kinds.ask('queue', 'unfinished', { subscriptionUid });
    // Without a worker, the former version is probably only restarting. A seek would end the leases
    // of running jobs, and so let the next job of a key run beside them.
    if (!jobs.hasWorker || jobs.isSeeking || jobs.running > 0) return;
    // After the offsets: if another process has resumed the queue, they have moved on since.
    const queue = await this.store.findByUid(subscriptionUid);
    if (queue === undefined || !isAsSeen(queue, seen)) return;
    const commits = await this.groups.commits(group, queue.topic);
    // The steps above take a while, and a member that has come meanwhile may commit more.
    if ((await this.log.groups.subscriptions(group))?.(queue.topic) !== false) return;
    const moves = [...commits].filter(([partition, commit]) => {
      const start = queue.start[partition] ?? 0;
      return followsCommit({ commit, start, unfinished: jobs.offsets[partition] ?? start });
    });
    if (moves.length > 0) {
      const seek = await this.kinds.ask('queue', 'seek', {
        subscriptionUid,
        operationId: idOfMove(queue, commits),
        topicId: jobs.topicId,
        offsets: Object.fromEntries(moves),
        leaderEpochs: await leaderEpochsOf(this.log, queue.topic),
        filterRevision: queue.filters.at(-1)?.number ?? 0,
        dryRun: false,
      });
      if (!('status' in seek) || seek.status === 'running') return;
    }
    await this.change(seen, resume);
  }

  /** Changes the status, unless somebody else has done so since it was seen. */
  private change(
    seen: SubscriptionState,
    rule: (queue: Subscription, at: Date) => Subscription,
  ): Promise<void> {
    return this.unitOfWork.run(async (tx) => {
      const present = await this.store.lockByUid(tx.manager, seen.uid);
      if (present === undefined || !isAsSeen(present, seen)) return;
      const at = this.clock.now();
      const changed = rule(present, at);
      const isPaused = changed.status === 'paused';
      const action = isPaused ? 'subscription.paused' : 'subscription.resumed';
      recordAction(tx, auditEntry(CUT_OVER_ACTOR, action, subjectOf('subscription', present)));
      await this.writer.update(
        tx,
        changed,
        isPaused ? subscriptionPaused : subscriptionResumed,
        at,
      );
    });
  }
}

const isAsSeen = (present: Subscription, seen: SubscriptionState): boolean =>
  present.since.toISOString() === seen.since &&
  present.reason === seen.reason &&
  groupOf(present) === groupOf(seen);

async function allOrFirstFailure(work: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(work))
    if (result.status === 'rejected') throw result.reason;
}

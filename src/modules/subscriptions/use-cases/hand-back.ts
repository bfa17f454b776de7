import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import type { UnfinishedJobs } from '#kafka/contracts/queues.contracts.js';
import { subscriptionPaused } from '#kafka/contracts/subscriptions.contracts.js';
import { requireUnlimited } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { groupOf, offsetsToCommit, pauseFor, type HandedBack } from '../domain/cut-over.js';
import { CutOverConflict, TransitionRefused } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import { GroupStarts } from '../kinds/group-starts.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { ReadSubscriptions } from './read-subscriptions.js';

const FINISH_WITHIN_MS = 20_000;
/** Some checkpoints long, because a position passes an acknowledged job only with the second. */
const LOOK_AGAIN_MS = 300;
const NAMED_DEAD_LETTERS = 100;

const alreadyReads = (group: string): CutOverConflict =>
  new CutOverConflict(
    `A member of the group "${group}" subscribes to the topic already, and owns its offsets. To skip the jobs that the queue has done, stop it and hand back again.`,
  );

/** Hands a queue's topic back to the consumer group that it has replaced. Repeating it is safe. */
@Injectable()
export class HandBack {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly subscriptions: ReadSubscriptions,
    private readonly groups: GroupStarts,
    private readonly kinds: DeliveryKinds,
    private readonly writer: SubscriptionWriter,
  ) {}

  /**
   * Pauses the queue, and commits its lowest unfinished offsets. After an error, it may stay paused.
   * @throws KeyLimited, SubscriptionNotFound, CutOverConflict, TransitionRefused, LogGroupForbidden,
   *   LogUnavailable, RequestTimedOut, RemoteError
   */
  async execute(principal: Principal, id: string): Promise<HandedBack> {
    // The group may be another team's, and a key's limits say nothing about groups.
    requireUnlimited(principal);
    const queue = await this.subscriptions.get(principal, id);
    const { topic, uid: subscriptionUid } = queue;
    const group = groupOf(queue);
    if (group === undefined)
      throw new CutOverConflict('Only a queue with `replacesGroup` can hand its topic back.');
    if ((await this.log.groups.subscriptions(group))?.(topic)) throw alreadyReads(group);
    await this.pause(principal, id);
    const { offsets, ended, running, dead } = await this.whenAtRest(queue);
    const commits = await this.groups.commits(group, topic);
    const wanted = offsetsToCommit(offsets, commits);
    if (!(await this.log.groups.commit(group, topic, wanted))) throw alreadyReads(group);
    const page = { subscriptionUid, limit: NAMED_DEAD_LETTERS, after: null };
    const { deadLetters } = await this.kinds.ask('queue', 'deadLetters', page);
    const committed = Object.fromEntries([...commits, ...wanted]);
    return { group, offsets: committed, repeats: ended, running, dead, deadLetters };
  }

  private pause(principal: Principal, id: string): Promise<Subscription> {
    return this.writer.change(principal, id, async (tx, present, at) => {
      if (present.status === 'broken') throw new TransitionRefused('hand back', 'broken');
      if (present.reason === 'handed-back') return present;
      const subject = subjectOf('subscription', present);
      recordAction(tx, auditEntry(principal, 'subscription.paused', subject));
      return this.writer.update(tx, pauseFor(present, 'handed-back', at), subscriptionPaused, at);
    });
  }

  /** Waits until no job runs and the offsets stand still. Earlier ones are safe too, but repeat more. */
  private async whenAtRest({ uid: subscriptionUid }: Subscription): Promise<UnfinishedJobs> {
    const until = this.clock.monotonicMs() + FINISH_WITHIN_MS;
    for (let last: UnfinishedJobs | undefined; ; await pause(LOOK_AGAIN_MS)) {
      const jobs = await this.kinds.ask('queue', 'unfinished', { subscriptionUid });
      const rests = last?.running === 0 && isDeepStrictEqual(jobs.offsets, last.offsets);
      if (rests || this.clock.monotonicMs() >= until) return jobs;
      last = jobs;
    }
  }
}

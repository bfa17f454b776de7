import { Injectable } from '@nestjs/common';

import { ManualRetryStore } from '#engine/persistence/manual-retry.store.js';
import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { OwnerUnavailable } from '#kits/queue-owners/owner.js';
import { newestRevision } from '#kits/subscriptions/domain/subscription-matcher.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { batched, GroupCommit } from '#lib/async/group-commit.js';
import { sleep } from '#lib/async/wait.js';
import { expecting } from '#lib/errors/error-code.js';
import type { CancelResult, Rejection } from '#model/deliveries/lease-shapes.js';
import { isUnfinished } from '#model/deliveries/public-state.js';
import {
  JobFinished,
  JobNotFound,
  JobRunning,
  JobUnread,
  ResultsNotSaved,
} from '../domain/queues.errors.js';
import { QueueOwners } from '../leasing/owners/queue-owners.js';
import type { JobName } from './find-job.js';
import { FindRelatedJobs } from './find-related-jobs.js';
import { FollowJob } from './follow-job.js';

const ASK_AGAIN_MS = 200;
/** A job that keeps failing is often running, so a rejection waits this long for the attempt's end. */
const AWAIT_ATTEMPT_MS = 3_000;

type Job = Awaited<ReturnType<FollowJob['readerOf']>>;

/**
 * Cancels one job of a queue, with the copies that a lost response has caused, or rejects it. A
 * unique job that was merged stands for its successor. The answer is saved, and a repeat changes
 * nothing. Concurrent cancellations share each of their reads and writes.
 */
@Injectable()
export class CancelJob {
  private readonly audit = new GroupCommit((entries: readonly AuditEntry[]) =>
    this.unitOfWork.runWithoutWaiting(async (tx) => {
      for (const entry of entries) recordAction(tx, entry);
    }),
  );
  private readonly hurry = batched((jobs: readonly Pick<Job, 'queue' | 'position'>[]) =>
    this.manualRetries.hurry(
      jobs[0]!.queue.uid,
      jobs.map(({ position }) => position),
    ),
  );

  constructor(
    private readonly follow: FollowJob,
    private readonly related: FindRelatedJobs,
    private readonly owners: QueueOwners,
    private readonly manualRetries: ManualRetryStore,
    @InjectUnitOfWork('queues') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * @returns the JSON of the job that was cancelled. It is still `running` if a worker has it.
   * @throws JobFinished if the job has ended otherwise, or a copy has run; the other copies are cancelled
   * @throws OwnerUnavailable, ResultsNotSaved, and the errors of `FindJob`
   */
  async execute(
    principal: Principal,
    id: string,
    name: JobName,
    gone: AbortSignal,
  ): Promise<string> {
    const open = (other: JobName): Promise<Job> => this.follow.readerOf(principal, id, other, gone);
    const named = await open(name);
    const { position, names } = named;
    // A position names one copy, so that an operator can cancel a duplicate and keep the other.
    const copies =
      name.offset === undefined ? await this.related.copiesOf(principal, position, names.id) : [];
    // The newest goes first. Otherwise the end of an earlier copy would let the next of its key run.
    const own = await this.cancelOrFollow(principal, named, open, gone);
    const others = [];
    for (const copy of copies) {
      // The queue's start or a change of its filter may lie between two copies.
      const job = await open(copy).catch(expecting(JobNotFound));
      if (job) others.push(await this.cancelOrFollow(principal, job, open, gone));
    }
    const hasRun = others
      .map(({ status }) => status.state)
      .find((state) => state === 'completed' || state === 'dead');
    if (hasRun) throw new JobFinished(hasRun);
    if (own.status.state !== 'cancelled' && !isUnfinished(own.status.state))
      throw new JobFinished(own.status.state);
    const { job, status } = others.find((each) => isUnfinished(each.status.state)) ?? own;
    return job.show(status);
  }

  /**
   * Makes a waiting job a dead letter.
   * @returns the JSON of the dead job
   * @throws JobRunning, JobUnread, JobFinished if it has ended otherwise, and like `execute`
   */
  async reject(
    principal: Principal,
    id: string,
    name: JobName,
    reason: string | undefined,
    gone: AbortSignal,
  ): Promise<string> {
    const open = (other: JobName): Promise<Job> => this.follow.readerOf(principal, id, other, gone);
    const { job, status } = await this.cancelOrFollow(principal, await open(name), open, gone, {
      reason,
    });
    if (status.state !== 'dead') throw new JobFinished(status.state, 'reject');
    return job.show(status);
  }

  /** @returns the job or its successor, with its status afterwards */
  private async cancelOrFollow(
    principal: Principal,
    first: Job,
    open: (name: JobName) => Promise<Job>,
    gone: AbortSignal,
    rejection?: Rejection,
  ) {
    for (let job = first; ;) {
      let status = await job.read();
      if (isUnfinished(status.state)) {
        await this.cancel(principal, job, gone, rejection);
        status = await job.read();
      }
      const successor =
        status.reason === 'superseded' &&
        (await this.related.successorAt(job.queue.uid, job.position, job.names.id));
      if (!successor) return { job, status };
      job = await open(successor);
    }
  }

  /** Asks the owner, until it has cancelled the job or the job has ended. */
  private async cancel(
    principal: Principal,
    job: Job,
    gone: AbortSignal,
    rejection?: Rejection,
  ): Promise<void> {
    // The owner's checkpoint makes the change. The entry comes first, so that no crash loses it.
    const messageId = job.names.id;
    const subject = subjectOf('subscription', job.queue);
    const action = rejection ? 'message.rejected' : 'message.cancelled';
    const entry = auditEntry(principal, action, subject, { messageId });
    await this.audit.run(entry, 1);
    let tries = 0;
    const waitsUntil = performance.now() + AWAIT_ATTEMPT_MS;
    await this.owners.of(job.queue.uid).with(job.position.partition, async (owner) => {
      // Since the last try, a truncated log may have given the offset to another event.
      const { queue, position, uniqueOrderKey } = tries++ === 0 ? job : await job.findAgain();
      rejection &&= { ...rejection, lastError: (await job.read()).error };
      const message = {
        ...position,
        filterRevision: newestRevision(queue),
        uniqueOrderKey,
        rejection,
      };
      const hasManualRetry = await this.hurry(queue.uid, { queue, position });
      const result = await ('send' in owner
        ? owner.send<CancelResult>({ name: 'cancel', message })
        : owner.cancel(message));
      if (result === 'not-saved') throw new ResultsNotSaved();
      if (result === 'elsewhere')
        throw (await this.owners.lacks(queue.uid, position.partition))
          ? new JobNotFound()
          : new OwnerUnavailable();
      if (result === 'unread' && !hasManualRetry) throw new JobUnread();
      if (result === 'running' && performance.now() >= waitsUntil) throw new JobRunning();
      // After a seek, a copy from a manual retry may wait beside the job itself.
      const mustWait = hasManualRetry || result === 'running';
      if (!mustWait && (result !== 'absent' || !isUnfinished((await job.read()).state))) return;
      // An attempt has yet to end, or the owner to learn of a manual retry, a seek or a new filter.
      await sleep(ASK_AGAIN_MS, gone);
      throw new OwnerUnavailable();
    });
  }
}

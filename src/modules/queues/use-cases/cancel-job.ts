import { Injectable } from '@nestjs/common';

import { sleep } from '#common/async/wait.js';
import { isUnfinished } from '#kafka/contracts/delivery-status.js';
import type { CancelResult } from '#kafka/contracts/lease-shapes.js';
import { publicState } from '#kafka/contracts/public-state.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#shared/auth/principal.js';
import { RedriveStore } from '#shared/delivery/persistence/redrive.store.js';
import { newestRevision } from '#shared/subscriptions/domain/subscription-matcher.js';
import { OwnerUnavailable } from '#shared/subscriptions/queue-owners/owner.js';
import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import { JobFinished, ResultsNotSaved } from '../domain/queues.errors.js';
import { QueueOwners } from '../leasing/owners/queue-owners.js';
import type { JobName } from './find-job.js';
import { FollowJob } from './follow-job.js';

const ASK_AGAIN_MS = 200;

/** Cancels one job of a queue. The answer is saved, and a repeat changes nothing. */
@Injectable()
export class CancelJob {
  constructor(
    private readonly follow: FollowJob,
    private readonly owners: QueueOwners,
    private readonly redrives: RedriveStore,
    @InjectUnitOfWork('queues') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * @returns the job's JSON. It is still `running` if a worker has it.
   * @throws JobFinished, OwnerUnavailable, ResultsNotSaved, and the errors of `FindJob`
   */
  async execute(
    principal: Principal,
    id: string,
    name: JobName,
    gone: AbortSignal,
  ): Promise<string> {
    const found = await this.follow.readerOf(principal, id, name, gone);
    const isCancelled = async (): Promise<boolean> => {
      const status = await found.read();
      if (status.state !== 'cancelled' && !isUnfinished(status.state))
        throw new JobFinished(publicState(status, found.queue.status).state);
      return status.state === 'cancelled';
    };
    if (await isCancelled()) return found.show(await found.read());
    // The owner's checkpoint makes the change. The entry comes first, so that no crash loses it.
    const messageId = found.names.id;
    const subject = subjectOf('subscription', found.queue);
    const entry = auditEntry(principal, 'message.cancelled', subject, { messageId });
    await this.unitOfWork.runWithoutWaiting(async (tx) => recordAction(tx, entry));
    let tries = 0;
    await this.owners.of(found.queue.uid).with(found.position.partition, async (owner) => {
      // Since the last try, a truncated log may have given the offset to another event.
      const { queue, position } = tries++ === 0 ? found : await found.findAgain();
      const message = { ...position, filterRevision: newestRevision(queue) };
      const isRedriving = await this.redrives.hurry(queue.uid, position);
      const result = await ('send' in owner
        ? owner.send<CancelResult>({ name: 'cancel', message })
        : owner.cancel(message));
      if (result === 'not-saved') throw new ResultsNotSaved();
      if (result === 'elsewhere') throw new OwnerUnavailable();
      // After a seek, a redriven copy may wait beside the message itself.
      if (!isRedriving && (result !== 'absent' || (await isCancelled()))) return;
      // The owner has yet to learn of a redrive, a seek or a new filter, so it is asked again.
      await sleep(ASK_AGAIN_MS, gone);
      throw new OwnerUnavailable();
    });
    return found.show(await found.read());
  }
}

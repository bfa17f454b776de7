import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import {
  callOwner,
  type OwnerCall,
  type OwnerReply,
  type OwnerRequest,
} from '#kafka/contracts/queues.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import { NO_REPLY } from '#kafka/transport/server/special-replies.js';
import { toErrorOnWire } from '#kafka/transport/wire/wire-error.js';
import { OwnerUnavailable } from '#kits/queue-owners/owner.js';
import { leasesOf } from '../leasing/runtime/forwarded-jobs.js';
import type { LocalOwner } from '../leasing/owners/local-owner.js';
import { QueueOwners } from '../leasing/owners/queue-owners.js';
import { AskOwners } from '../use-cases/ask-owners.js';
import { LeaseForModule } from '../use-cases/lease-for-module.js';
import { PurgeQueue } from '../use-cases/purge-queue.js';
import { SettleJobs } from '../use-cases/settle-jobs.js';

/** Serves other processes and modules whose workers use the queues of this one. */
@Controller()
export class OwnerHandlers {
  constructor(
    private readonly owners: QueueOwners,
    private readonly leasing: LeaseForModule,
    private readonly settling: SettleJobs,
    private readonly purging: PurgeQueue,
    private readonly asking: AskOwners,
  ) {}

  @HandlesRequest(callOwner)
  async call(
    @Payload() { subscriptionUid, processId, call }: OwnerRequest,
    @Ctx() context: MessageContext,
  ): Promise<OwnerReply | typeof NO_REPLY> {
    const owner = this.owners.local(subscriptionUid);
    const isMeant =
      call.name === 'find'
        ? owner?.partitions.some((partition) => !call.except.includes(partition))
        : processId === this.owners.processId;
    if (!isMeant) return NO_REPLY;
    if (owner === undefined) throw new OwnerUnavailable();
    const result = await this.serve(owner, call, context);
    const isForModule = call.name === 'lease' || call.name === 'settle-receipts';
    return { result, status: owner.status(!isForModule) };
  }

  private async serve(
    owner: LocalOwner,
    call: OwnerCall,
    context: MessageContext,
  ): Promise<unknown> {
    if ('demand' in call) owner.turns.add(owner);
    switch (call.name) {
      case 'find':
        return null;
      case 'watch':
        return call.partitions ? owner.watch(call.partitions) : owner.offer();
      case 'serves':
        return owner.serves(call.partitions, call.work);
      case 'forward': {
        const jobs = await owner.forward(call.demand);
        void context.replied.then((isSent) =>
          isSent ? undefined : this.owners.release(owner.queue.uid, leasesOf(jobs)),
        );
        return jobs;
      }
      case 'settle':
        return owner.settle(call.leases, call.settlement);
      case 'cancel':
        return owner.cancel(call.message);
      case 'cancel-waiting':
        return owner.cancelAll(call.jobs, call.inOrder === true);
      case 'peek':
        return owner.peek(call.limit);
      case 'list':
        return owner.list(call.question);
      case 'locate':
        return this.asking.answer(owner, call.jobs);
      case 'results':
        return owner.results(call.jobs, call.waitMs);
      case 'counts':
        return owner.counts();
      case 'lease':
        return this.leasing.execute(owner, call.demand, context);
      case 'settle-receipts': {
        const { errors } = await this.settling.apply(owner.queue, call.request);
        return errors.map((error) => (error === undefined ? null : toErrorOnWire(error)));
      }
      case 'purge':
        return this.purging.start(call.actor, owner.queue);
    }
  }
}

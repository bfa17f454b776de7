import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import { MAX_REPLY_BYTES } from '#kafka/contracts/contract.js';
import {
  countMessages,
  getQueuePosition,
  receiveMessages,
  settleMessages,
  type ReceiveRequest,
  type SettleReply,
} from '#kafka/contracts/queues.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import { JsonReply } from '#kafka/transport/server/special-replies.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import { seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { statsView } from '#kits/subscriptions/http/stats.dto.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { InspectSubscriptions } from '#kits/subscriptions/use-cases/inspect-subscriptions.js';
import { visibleStats } from '#kits/subscriptions/visible-stats.js';
import { WakeUp } from '#lib/async/wake-up.js';
import type { SettleRequest } from '#model/deliveries/queue-shapes.js';
import type { CountableStats } from '#model/deliveries/state-counts.js';
import { positionOf } from '../domain/queue-position.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { PositionStore } from '../persistence/position.store.js';
import { ReceiveJobs } from '../use-cases/receive-jobs.js';
import { SettleJobs, settleReply } from '../use-cases/settle-jobs.js';

/** A poll ends this long before the command's deadline, so that its reply arrives in time. */
const TIME_TO_REPLY_MS = 250;
const LONGEST_POLL_MS = 30_000;

/** The commands of workers that use Kafka instead of REST. */
@Controller()
export class QueuesHandlers {
  constructor(
    private readonly receiving: ReceiveJobs,
    private readonly settling: SettleJobs,
    private readonly access: QueueAccess,
    private readonly inspect: InspectSubscriptions,
    private readonly directory: SubscriptionDirectory,
    private readonly positions: PositionStore,
  ) {}

  @HandlesRequest(getQueuePosition)
  async position(@Payload('subscriptionUid') uid: string): Promise<object> {
    const queue = await this.directory.require(uid);
    return { position: positionOf(queue, await this.positions.lanesOf(uid)) };
  }

  @HandlesRequest(countMessages)
  @RequireScope('consume', 'read')
  @OpenTo('inspect', viewOf('backlog'))
  async count(
    @CurrentPrincipal() principal: Principal,
    @Payload('id') id: string,
  ): Promise<object> {
    const { uid } = await this.access.require(principal, id);
    const stats = await this.inspect.stats({
      subscriptionUid: uid,
      ownEventsOnly: !seesTopicFigures(principal),
    });
    return statsView(visibleStats(principal, stats as CountableStats));
  }

  @HandlesRequest(receiveMessages)
  @RequireScope('consume')
  async receive(
    @CurrentPrincipal() principal: Principal,
    @Payload() command: ReceiveRequest & { readonly id: string },
    @Ctx() { deadline = Infinity, moving }: MessageContext,
  ): Promise<JsonReply> {
    const leftMs = Math.min(deadline - Date.now() - TIME_TO_REPLY_MS, LONGEST_POLL_MS);
    const gone = new AbortController();
    const end = new WakeUp();
    void end.wait(Math.max(0, leftMs), moving).then(() => gone.abort());
    const worker = { gone: gone.signal, maxBytes: MAX_REPLY_BYTES };
    const { json } = await this.receiving
      .execute(principal, command.id, command, worker)
      .finally(() => end.wake());
    return new JsonReply(json);
  }

  @HandlesRequest(settleMessages)
  @RequireScope('consume')
  async settle(
    @CurrentPrincipal() principal: Principal,
    @Payload() command: SettleRequest & { readonly id: string },
  ): Promise<SettleReply> {
    return settleReply(await this.settling.execute(principal, command.id, command));
  }
}

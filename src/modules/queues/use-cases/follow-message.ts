import { Inject, Injectable } from '@nestjs/common';

import { WakeUp } from '#common/async/wake-up.js';
import { Quotas } from '#common/quota/quotas.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import type { DeliveryStatus } from '#kafka/contracts/delivery-status.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { TokenInvalid } from '#shared/auth/auth.errors.js';
import { holderOf } from '#shared/auth/holder.js';
import type { Principal } from '#shared/auth/principal.js';
import { provenStatus } from '#shared/subscriptions/domain/proven-status.js';
import { InspectSubscriptions } from '#shared/subscriptions/use-cases/inspect-subscriptions.js';
import { REVIEW_EVERY_MS, StatusWaiter } from '#shared/subscriptions/waits/status-waiter.js';
import { messageState, type MessageState } from '../domain/message-state.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { FindMessage, type MessageName } from './find-message.js';

/** Names a message, and what to wait for. */
export interface FollowRequest extends MessageName {
  readonly waitSeconds: number;
  /** The version that the caller has. Without it, only the message's end ends the wait. */
  readonly after?: string;
}

/** Returns the state of one message, at once or when it has changed. Any process can answer. */
@Injectable()
export class FollowMessage {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly find: FindMessage,
    private readonly access: QueueAccess,
    private readonly inspect: InspectSubscriptions,
    private readonly quotas: Quotas,
    private readonly waiter: StatusWaiter,
  ) {}

  /** @throws TokenInvalid, DatabaseUnavailable, and the errors of `FindMessage` */
  execute(
    principal: Principal,
    id: string,
    request: FollowRequest,
    gone: AbortSignal,
  ): Promise<MessageState> {
    const holder = holderOf(principal);
    return this.quotas.during('readers', holder, async () => {
      const leftMs = this.waiter.countdown(request.waitSeconds, gone);
      const isNews = ({ finished, version }: MessageState) =>
        finished || version !== (request.after ?? version);
      const { queue, position, read, review, stateOf } = await this.readerOf(
        principal,
        id,
        request,
        gone,
      );
      const first = await read();
      if (isNews(first) || leftMs() <= 0) return first;
      return this.quotas.during('event_waits', holder, async () => {
        const wakeUp = new WakeUp();
        let mayHaveNews = false;
        const wants = request.after === undefined ? 'end' : 'changes';
        // A note can be older than the caller's state, so it only causes a read.
        const stop = this.waiter.wait(holder, queue, { ...position, wants }, (status) => {
          mayHaveNews ||= status.isCut ?? isNews(stateOf(queue, status));
          if (mayHaveNews) wakeUp.wake();
        });
        try {
          for (;;) {
            await wakeUp.wait(Math.min(leftMs(), REVIEW_EVERY_MS), gone);
            review();
            if (!mayHaveNews && leftMs() > 0) continue;
            mayHaveNews = false;
            const state = await read();
            if (isNews(state) || leftMs() <= 0) return state;
          }
        } finally {
          stop();
        }
      });
    });
  }

  /** Finds the message, and returns functions that read its state. It keeps no payload. */
  private async readerOf(principal: Principal, id: string, name: MessageName, gone: AbortSignal) {
    const { queue, position, record } = await this.find.execute(principal, id, name, gone);
    const { leaderEpoch } = record;
    const { grant } = principal;
    let truncatedAt: string | undefined;
    const review = (): SubscriptionState => {
      const present = this.access.requireStill(principal, queue);
      if (grant !== undefined && grant.expiresAt <= this.clock.now()) throw new TokenInvalid();
      return present;
    };
    const stateOf = (present: SubscriptionState, status: DeliveryStatus): MessageState => {
      const proven = provenStatus(present, { position, leaderEpoch }, status);
      return messageState(proven, position, grant ? 'token' : 'key');
    };
    const read = async (): Promise<MessageState> => {
      const { statuses } = await this.inspect.deliveryStatuses({
        ...position,
        subscriptionUids: [queue.uid],
      });
      const present = review();
      const status = statuses[queue.uid] ?? { state: 'pending' };
      // Another event may have taken the offset.
      if (status.truncatedAt !== truncatedAt)
        await this.find.execute(principal, id, { ...name, ...position }, gone);
      truncatedAt = status.truncatedAt;
      return stateOf(present, status);
    };
    return { queue, position, read, review, stateOf };
  }
}

import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';

import { sleep } from '#common/async/wait.js';
import { Quotas } from '#common/quota/quotas.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { TokenInvalid } from '#shared/auth/auth.errors.js';
import { holderOf } from '#shared/auth/holder.js';
import type { Principal } from '#shared/auth/principal.js';
import { provenStatus } from '#shared/subscriptions/domain/proven-status.js';
import { InspectSubscriptions } from '#shared/subscriptions/use-cases/inspect-subscriptions.js';
import { messageState, type MessageState } from '../domain/message-state.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { FindMessage, type MessageName } from './find-message.js';

/** A waiting request reads its status this often. Many of them slow down, to spare Postgres. */
const pollEveryMs = (waiting: number): number => Math.min(3_000, Math.max(200, 5 * waiting));

/** Names a message, and what to wait for. */
export interface FollowRequest extends MessageName {
  readonly waitSeconds: number;
  /** The version that the caller has. Without it, only the message's end ends the wait. */
  readonly after?: string;
}

/** Returns the state of one message, at once or when it has changed. Any process can answer. */
@Injectable()
export class FollowMessage implements OnModuleDestroy {
  private waiting = 0;
  private isEnding = false;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly find: FindMessage,
    private readonly access: QueueAccess,
    private readonly inspect: InspectSubscriptions,
    private readonly quotas: Quotas,
  ) {}

  /** Ends all waits. They store nothing, so their callers can ask any other process. */
  onModuleDestroy(): void {
    this.isEnding = true;
  }

  /** @throws TokenInvalid, DatabaseUnavailable, and the errors of `FindMessage` */
  execute(
    principal: Principal,
    id: string,
    request: FollowRequest,
    gone: AbortSignal,
  ): Promise<MessageState> {
    return this.quotas.during('readers', holderOf(principal), async () => {
      const until = performance.now() + request.waitSeconds * 1_000;
      const read = await this.readerOf(principal, id, request, gone);
      for (;;) {
        const state = await read();
        const leftMs = this.isEnding || gone.aborted ? 0 : until - performance.now();
        const hasChanged = state.version !== (request.after ?? state.version);
        if (state.finished || hasChanged || leftMs <= 0) return state;
        this.waiting += 1;
        await sleep(Math.min(leftMs, pollEveryMs(this.waiting)), gone);
        this.waiting -= 1;
      }
    });
  }

  /** Finds the message, and returns a function that reads its state. It keeps no payload. */
  private async readerOf(principal: Principal, id: string, name: MessageName, gone: AbortSignal) {
    const { queue, position, record } = await this.find.execute(principal, id, name, gone);
    const { leaderEpoch } = record;
    const { grant } = principal;
    let truncatedAt: string | undefined;
    return async (): Promise<MessageState> => {
      const { statuses } = await this.inspect.deliveryStatuses({
        ...position,
        subscriptionUids: [queue.uid],
      });
      const present = this.access.requireStill(principal, queue);
      if (grant !== undefined && grant.expiresAt <= this.clock.now()) throw new TokenInvalid();
      const status = statuses[queue.uid] ?? { state: 'pending' };
      // Another event may have taken the offset.
      if (status.truncatedAt !== truncatedAt)
        await this.find.execute(principal, id, { ...name, ...position }, gone);
      truncatedAt = status.truncatedAt;
      const proven = provenStatus(present, { position, leaderEpoch }, status);
      return messageState(proven, position, grant ? 'token' : 'key');
    };
  }
}

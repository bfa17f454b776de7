import { Injectable, Logger } from '@nestjs/common';

import { Quotas, ShareUsedUp } from '#common/quota/quotas.js';
import type { Hold } from '#kafka/contracts/lease-shapes.js';
import { receiveDefaults } from '#kafka/contracts/queue-settings.js';
import type { ReceiveRequest } from '#kafka/contracts/queues.contracts.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { holderOf } from '#shared/auth/holder.js';
import type { Principal } from '#shared/auth/principal.js';
import { listText } from '../domain/message-text.js';
import { millisecondsOf } from '../domain/queue-policy.js';
import { QueueAccess } from '../owners/queue-access.js';
import type { LeasedMessage } from '../owners/queue-owner.js';
import { QueueOwners } from '../owners/queue-owners.js';
import { SettleMessages, settleReply } from './settle-messages.js';

/** A waiting poll checks its key, its queue and the queue's owner this often. */
const CHECK_EVERY_MS = 1_000;

/** The connection to a worker. */
export interface Worker {
  /** Aborts when a response can no longer reach the worker. */
  readonly gone: AbortSignal;
  /** Bytes of the messages in a response. The first message may be larger. */
  readonly maxBytes: number;
}

/** The response for a worker. */
export interface Received {
  /** JSON. */
  readonly text: string;
  /** Returns the messages uncounted, because the worker did not get them. Never rejects. */
  readonly undo: () => Promise<void>;
}

/** Leases messages to a worker. Waits for the first one. */
@Injectable()
export class ReceiveMessages {
  private readonly logger = new Logger(ReceiveMessages.name);

  constructor(
    private readonly access: QueueAccess,
    private readonly owners: QueueOwners,
    private readonly quotas: Quotas,
    private readonly settling: SettleMessages,
  ) {}

  /** @throws SubscriptionNotFound, SubscriptionBroken, KeyInvalid, OwnerUnavailable, ResultsNotSaved, ShareUsedUp */
  async execute(
    principal: Principal,
    id: string,
    request: ReceiveRequest,
    worker: Worker,
  ): Promise<Received> {
    const queue = await this.access.require(principal, id);
    const results = await this.acknowledge(principal, id, request.ack ?? []);
    const leave = this.quotas.of('readers').take(holderOf(principal));
    if (leave === undefined) throw new ShareUsedUp('readers');
    // The worker waits for its results, so a request with acks takes only what is ready.
    const asked = results === '' ? request : { ...request, waitSeconds: 0 };
    const room = { gone: worker.gone, maxBytes: worker.maxBytes - results.length };
    let messages = await this.poll(principal, queue, asked, room).finally(leave);
    if (worker.gone.aborted) {
      await this.release(queue, messages);
      messages = [];
    }
    const texts = messages.map(({ text }) => text);
    const { status } = texts.length > 0 ? queue : this.access.requireStill(principal, queue);
    const isAsked = texts.length === 0 && !worker.gone.aborted && !this.owners.isEnding;
    const hold = isAsked && status === 'active' ? await this.holdOf(principal, queue) : null;
    const text = `${listText(texts, status, hold).slice(0, -1)}${results}}`;
    return { text, undo: () => this.release(queue, messages) };
  }

  /**
   * Saves the acks before anything is leased: their keys are then free, and a failure strands no message.
   * @returns the member `results` after a comma; empty without receipts
   */
  private async acknowledge(
    principal: Principal,
    id: string,
    receipts: readonly string[],
  ): Promise<string> {
    if (receipts.length === 0) return '';
    const errors = await this.settling.execute(principal, id, { verb: 'ack', receipts });
    const passing = errors.find((error) => error?.kind === 'unavailable');
    if (passing !== undefined) throw passing;
    return `,"results":${JSON.stringify(settleReply(errors).results)}`;
  }

  private async poll(
    principal: Principal,
    queue: SubscriptionState,
    { max, waitSeconds, leaseSeconds }: ReceiveRequest,
    { gone, maxBytes }: Worker,
  ): Promise<readonly LeasedMessage[]> {
    const until = performance.now() + (waitSeconds ?? receiveDefaults.waitSeconds) * 1_000;
    const maxEvents = max ?? receiveDefaults.max;
    const leaseMs = millisecondsOf(leaseSeconds);
    for (;;) {
      const messages = await this.owners.with(queue.uid, (owner) => {
        this.access.requireStill(principal, queue);
        const waitMs = Math.min(Math.max(0, until - performance.now()), CHECK_EVERY_MS);
        return owner.receive({ maxEvents, maxBytes, leaseMs, waitMs }, gone);
      });
      const isOver = gone.aborted || this.owners.isEnding || performance.now() >= until;
      if (messages.length > 0 || isOver) return messages;
      // A deleted queue has no owner to wait for.
      this.access.requireStill(principal, queue);
    }
  }

  private holdOf(principal: Principal, queue: SubscriptionState): Promise<Hold | null> {
    return this.owners.with(queue.uid, (owner) => {
      this.access.requireStill(principal, queue);
      return owner.hold();
    });
  }

  private async release(
    { uid, id }: SubscriptionState,
    messages: readonly LeasedMessage[],
  ): Promise<void> {
    if (messages.length === 0) return;
    const leases = messages.map(({ lease }) => lease);
    try {
      await this.owners.with(uid, (owner) => owner.settle(leases, { verb: 'release' }));
    } catch (error) {
      this.logger.warn(`${id}: unsent messages return when their leases end: ${String(error)}`);
    }
  }
}

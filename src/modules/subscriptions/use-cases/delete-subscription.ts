import { Injectable, Logger } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { getQueuePosition } from '#kafka/contracts/queues.contracts.js';
import { subscriptionDeleted } from '#kafka/contracts/subscriptions.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { QueuePosition } from '#model/subscriptions/positions.js';
import { EventsUnwritten } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { DeletedQueues } from '../persistence/deleted-queues.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { AskDelivery } from './ask-delivery.js';
import { ReadSubscriptions } from './read-subscriptions.js';

/** The conditions of a deletion. */
export interface DeleteOptions {
  readonly ifMatch?: string | undefined;
  /** Whether a batch subscription may lose the events that it has collected. */
  readonly force?: boolean | undefined;
}

const WRITE_WITHIN_MS = 8_000;
const POLL_MS = 100;

/** Deletes a subscription. The module of its kind then deletes its positions. */
@Injectable()
export class DeleteSubscription {
  constructor(
    private readonly writer: SubscriptionWriter,
    private readonly subscriptions: ReadSubscriptions,
    private readonly delivery: AskDelivery,
    private readonly deletedQueues: DeletedQueues,
    @InjectRequestClient('subscriptions') private readonly requests: RequestClient,
  ) {}

  /** @throws SubscriptionNotFound, PreconditionFailed, EventsUnwritten, RequestTimedOut */
  async execute(
    principal: Principal,
    id: string,
    { ifMatch, force }: DeleteOptions = {},
  ): Promise<void> {
    const seen = await this.subscriptions.get(principal, id);
    requireIfMatch(ifMatch, seen);
    const works = seen.status !== 'broken';
    if (works && seen.kind === 'batch' && !force) await this.writeEvents(principal, seen);
    const position = works && seen.kind === 'queue' ? await this.positionOf(seen) : undefined;
    await this.writer.change(principal, id, async (tx, subscription, at) => {
      // Somebody else has deleted it meanwhile, and has created another.
      if (subscription.uid !== seen.uid) throw new SubscriptionNotFound(id);
      requireIfMatch(ifMatch, subscription);
      if (position !== undefined) await this.deletedQueues.remember(tx.manager, seen, position);
      await this.remove(tx, principal, subscription, at);
    });
  }

  private async writeEvents(principal: Principal, { id, status }: Subscription): Promise<void> {
    const until = performance.now() + WRITE_WITHIN_MS;
    const { undelivered } = await this.delivery.execute(principal, id, 'stats', {});
    if (undelivered.events === 0 && undelivered.isExact) return;
    if (status !== 'active') throw new EventsUnwritten(`it is ${status}`);
    let flush = await this.delivery.start(principal, id, 'flush', {});
    while (flush.status !== 'done' && performance.now() < until) {
      await pause(POLL_MS);
      flush = await this.delivery.operation(principal, flush.id);
    }
    if (flush.status !== 'done' || flush.failed > 0)
      throw new EventsUnwritten('writing them has failed or still goes on');
  }

  /** An outage does not keep the queue. Its successor then needs a `start`. */
  private async positionOf({ uid, id }: Subscription): Promise<QueuePosition | null> {
    try {
      return (await this.requests.request(getQueuePosition, { subscriptionUid: uid })).position;
    } catch (error) {
      new Logger('Subscriptions').warn(`The position of ${id} is not kept: ${messageOf(error)}`);
      return null;
    }
  }

  /** Deletes a subscription that the transaction has locked. */
  async remove(
    tx: UnitOfWorkTransaction,
    actor: AuditEntry['actor'],
    subscription: Subscription,
    at: Date,
  ): Promise<void> {
    await this.writer.remove(tx, subscription, subscriptionDeleted, at);
    const subject = subjectOf('subscription', subscription);
    recordAction(tx, auditEntry(actor, 'subscription.deleted', subject));
  }
}

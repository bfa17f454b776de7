import { Injectable } from '@nestjs/common';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { subscriptionDeleted } from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import type { Subscription } from '../domain/subscription.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';

/** Deletes a subscription. The module of its kind then deletes its positions. */
@Injectable()
export class DeleteSubscription {
  constructor(private readonly writer: SubscriptionWriter) {}

  /** @throws SubscriptionNotFound, PreconditionFailed */
  async execute(principal: Principal, id: string, ifMatch: string | undefined): Promise<void> {
    await this.writer.change(principal, id, async (tx, subscription, at) => {
      requireIfMatch(ifMatch, subscription);
      await this.remove(tx, principal, subscription, at);
    });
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

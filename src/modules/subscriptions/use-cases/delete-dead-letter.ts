import { Injectable } from '@nestjs/common';

import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import type { Principal } from '#shared/auth/principal.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import { GetSubscription } from './get-subscription.js';

/** Asks the module of a subscription's kind to delete a dead letter, and to record who did it. */
@Injectable()
export class DeleteDeadLetter {
  constructor(
    private readonly getSubscription: GetSubscription,
    private readonly kinds: DeliveryKinds,
  ) {}

  /** @throws SubscriptionNotFound, UnsupportedByKind, RequestTimedOut, RemoteError */
  async execute(principal: Principal, id: string, deadLetterId: string): Promise<void> {
    const subscription = await this.getSubscription.execute(principal, id);
    const subject = subjectOf('subscription', subscription);
    await this.kinds.ask(subscription.kind, 'deleteDeadLetter', {
      subscriptionUid: subscription.uid,
      id: deadLetterId,
      audit: auditEntry(principal, 'dead-letter.deleted', subject, { deadLetterId }),
    });
  }
}

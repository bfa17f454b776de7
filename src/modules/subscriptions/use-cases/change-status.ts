import { Injectable } from '@nestjs/common';

import type { EventContract } from '#kafka/contracts/contract.js';
import {
  subscriptionPaused,
  subscriptionResumed,
  type SubscriptionLifecycle,
} from '#kafka/contracts/subscriptions.contracts.js';
import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import type { Principal } from '#shared/auth/principal.js';
import { enable, pause, resume, type Subscription } from '../domain/subscription.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';

/** Changes the status of a subscription while its row is locked. */
@Injectable()
export class ChangeStatus {
  constructor(private readonly writer: SubscriptionWriter) {}

  /**
   * Stops delivery. Events that were delivered before can still be committed.
   * @throws SubscriptionNotFound, TransitionRefused
   */
  pause(principal: Principal, id: string): Promise<Subscription> {
    return this.apply(principal, id, pause, subscriptionPaused);
  }

  /** Resumes delivery where it paused. @throws SubscriptionNotFound, TransitionRefused */
  resume(principal: Principal, id: string): Promise<Subscription> {
    return this.apply(principal, id, resume, subscriptionResumed);
  }

  /** Makes a disabled subscription active again. @throws SubscriptionNotFound, TransitionRefused */
  enable(principal: Principal, id: string): Promise<Subscription> {
    return this.apply(principal, id, enable, subscriptionResumed);
  }

  /** Resumes or enables, whichever applies. @throws SubscriptionNotFound, TransitionRefused */
  activate(principal: Principal, id: string): Promise<Subscription> {
    const rule = (present: Subscription, at: Date) =>
      (present.status === 'disabled' ? enable : resume)(present, at);
    return this.apply(principal, id, rule, subscriptionResumed);
  }

  /** @param rule returns the subscription itself if nothing changes */
  private apply(
    principal: Principal,
    id: string,
    rule: (subscription: Subscription, at: Date) => Subscription,
    event: EventContract<SubscriptionLifecycle>,
  ): Promise<Subscription> {
    return this.writer.change(principal, id, async (tx, present, at) => {
      const changed = rule(present, at);
      if (changed === present) return present;
      const action = changed.status === 'paused' ? 'subscription.paused' : 'subscription.resumed';
      recordAction(tx, auditEntry(principal, action, subjectOf('subscription', present)));
      return this.writer.update(tx, changed, event, at);
    });
  }
}

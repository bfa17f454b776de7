import { Inject, Injectable } from '@nestjs/common';
import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';

import type { EventContract } from '#kafka/contracts/contract.js';
import {
  subscriptionDisabled,
  subscriptionPaused,
  subscriptionResumed,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { EndpointDisabled } from '#kafka/contracts/webhook-endpoints.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { hasScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import {
  awaitsConfirmation,
  PAUSED_BY_RESTORE,
  STILL_PAUSED_BY_RESTORE,
  type SubscriptionLifecycle,
} from '#model/subscriptions/subscription-state.js';
import { RestoreUnconfirmed } from '../domain/subscription.errors.js';
import { disable, pause, resume, type Subscription } from '../domain/subscription.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

const RESUMED_AT_ONCE = 250;

/** Changes the status of a subscription while its row is locked. */
@Injectable()
export class ChangeStatus {
  constructor(
    private readonly writer: SubscriptionWriter,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: SubscriptionStore,
    @InjectUnitOfWork('subscriptions') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * Stops delivery. Events that were delivered before can still be committed.
   * @throws SubscriptionNotFound, TransitionRefused
   */
  pause(principal: Principal, id: string): Promise<Subscription> {
    return this.apply(principal, id, pause, subscriptionPaused);
  }

  /** Resumes delivery where it stopped. @throws RestoreUnconfirmed, and like `pause` */
  resume(principal: Principal, id: string): Promise<Subscription> {
    const rule = (present: Subscription, at: Date): Subscription => {
      if (awaitsConfirmation(present) && !hasScope(principal, 'admin'))
        throw new RestoreUnconfirmed();
      return resume(present, at);
    };
    return this.apply(principal, id, rule, subscriptionResumed);
  }

  /** Resumes some of the subscriptions that a restore has paused. @returns how many */
  resumeRestored(actor: AuditEntry['actor']): Promise<number> {
    return this.unitOfWork.run(async (tx) => {
      const where = [PAUSED_BY_RESTORE, STILL_PAUSED_BY_RESTORE].map((reason) => ({
        status: 'paused' as const,
        reason,
      }));
      const paused = await this.store.lockSome(tx.manager, where, RESUMED_AT_ONCE);
      const at = this.clock.now();
      for (const each of paused) {
        if (each.reason === STILL_PAUSED_BY_RESTORE) {
          await this.writer.update(tx, pause(resume(each, at), each.since), subscriptionPaused, at);
          continue;
        }
        recordAction(
          tx,
          auditEntry(actor, 'subscription.resumed', subjectOf('subscription', each)),
        );
        await this.writer.update(tx, resume(each, at), subscriptionResumed, at);
      }
      return paused.length;
    });
  }

  /**
   * Disables a subscription whose endpoint is gone or has failed for too long. Ignores a deleted one.
   */
  async disable(tx: UnitOfWorkTransaction, endpoint: EndpointDisabled): Promise<void> {
    const { subscriptionUid, reason } = endpoint;
    const present = await this.store.lockByUid(tx.manager, subscriptionUid);
    if (present === undefined) return;
    // Somebody has paused or resumed it since that failure, so its time starts again.
    if (reason === 'failing' && present.since > new Date(endpoint.at)) return;
    const at = this.clock.now();
    const disabled = disable(present, reason, at);
    if (disabled !== present) await this.writer.update(tx, disabled, subscriptionDisabled, at);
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

import { Inject, Injectable } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';

import type { EventContract } from '#kafka/contracts/contract.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { requireSubscription, seesSubscription } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { DEFINITION_MAX_AGE_MS } from '#model/subscriptions/queue-settings.js';
import type { SubscriptionLifecycle } from '#model/subscriptions/subscription-state.js';
import { lifecycleOf, subscriptionStateOf, type Subscription } from '../domain/subscription.js';
import { validSecrets } from '../domain/webhook/signing-secrets.js';
import { SubscriptionStore } from './subscription.store.js';

/**
 * The subscription, if the caller may see it.
 * @throws SubscriptionNotFound if there is none or the key's limits hide it, so callers cannot
 * detect hidden ids
 */
export function requireVisible(
  id: string,
  subscription: Subscription | undefined,
  principal: Principal,
): Subscription {
  if (subscription === undefined || !seesSubscription(principal, subscription))
    throw new SubscriptionNotFound(id);
  return subscription;
}

/** Writes a change in one transaction: the row, the state record and the lifecycle event. */
@Injectable()
export class SubscriptionWriter {
  constructor(
    @InjectUnitOfWork('subscriptions') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: SubscriptionStore,
  ) {}

  /**
   * Locks a subscription and changes it in the same transaction.
   * @param dryRun whether to undo the change
   * @throws SubscriptionForbidden, SubscriptionNotFound
   */
  async change<T>(
    principal: Principal,
    id: string,
    work: (tx: UnitOfWorkTransaction, present: Subscription, at: Date) => Promise<T>,
    dryRun = false,
  ): Promise<T> {
    requireSubscription(principal, id);
    let changesQueue = false;
    const change = async (tx: UnitOfWorkTransaction): Promise<T> => {
      const present = requireVisible(id, await this.store.lockById(tx.manager, id), principal);
      const result = await work(tx, present, this.clock.now());
      changesQueue = present.kind === 'queue' && result !== present;
      return result;
    };
    if (dryRun) return this.unitOfWork.rehearse(change);
    const result = await this.unitOfWork.run(change);
    if (changesQueue) await pause(DEFINITION_MAX_AGE_MS);
    return result;
  }

  /** @throws SubscriptionIdTaken */
  async create(
    tx: UnitOfWorkTransaction,
    subscriptions: readonly Subscription[],
    event: EventContract<SubscriptionLifecycle>,
  ): Promise<void> {
    await this.store.insert(tx.manager, subscriptions);
    for (const each of subscriptions) this.publish(tx, each, event, each.createdAt);
  }

  /**
   * Stores `changed`, whose row the transaction has locked, with the next version and without
   * expired secrets.
   */
  async update(
    tx: UnitOfWorkTransaction,
    changed: Subscription,
    event: EventContract<SubscriptionLifecycle>,
    at: Date,
  ): Promise<Subscription> {
    const stored = { ...withoutEndedSecrets(changed, at), version: changed.version + 1 };
    await this.store.update(tx.manager, stored);
    this.publish(tx, stored, event, at);
    return stored;
  }

  /**
   * Stores subscriptions in another form with the same meaning, so it publishes no lifecycle event.
   * @param formOf gets each locked subscription; undefined: it stays as it is
   */
  rewrite(
    uids: readonly string[],
    formOf: (present: Subscription) => Subscription | undefined,
  ): Promise<void> {
    return this.unitOfWork.run(async (tx) => {
      for (const present of await this.store.lockByUids(tx.manager, uids)) {
        const form = formOf(present);
        if (form === undefined) continue;
        const stored = { ...form, version: present.version + 1 };
        await this.store.update(tx.manager, stored);
        tx.publishState(
          subscriptionsState,
          stored.uid,
          stored.version,
          subscriptionStateOf(stored),
        );
      }
    });
  }

  async remove(
    tx: UnitOfWorkTransaction,
    subscription: Subscription,
    event: EventContract<SubscriptionLifecycle>,
    at: Date,
  ): Promise<void> {
    const { uid, version } = subscription;
    await this.store.remove(tx.manager, uid);
    tx.publishState(subscriptionsState, uid, version + 1, null);
    tx.publishEvent(event, uid, lifecycleOf(subscription, at));
  }

  private publish(
    tx: UnitOfWorkTransaction,
    subscription: Subscription,
    event: EventContract<SubscriptionLifecycle>,
    at: Date,
  ): void {
    const { uid, version } = subscription;
    tx.publishState(subscriptionsState, uid, version, subscriptionStateOf(subscription));
    tx.publishEvent(event, uid, lifecycleOf(subscription, at));
  }
}

function withoutEndedSecrets(subscription: Subscription, at: Date): Subscription {
  if (subscription.kind !== 'webhook') return subscription;
  const { settings } = subscription;
  return {
    ...subscription,
    settings: { ...settings, secrets: validSecrets(settings.secrets, at) },
  };
}

import { Injectable } from '@nestjs/common';

import { requireIfMatch } from '#common/entities/etag.js';
import { requireSubscription, seesSubscription } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { parseStart } from '#shared/subscriptions/positions/start-position.js';
import { SubscriptionNotFound } from '#shared/subscriptions/subscription.errors.js';
import type { SubscriptionInput } from '../domain/subscription-input.js';
import { SubscriptionIdTaken } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';
import { ChangeSubscription, type WriteOptions } from './change-subscription.js';
import { CreateSubscription } from './create-subscription.js';

/** A subscription after a PUT, and whether the PUT created it. */
export interface PutResult {
  readonly subscription: Subscription;
  readonly created: boolean;
}

/**
 * Creates a subscription or changes it to the given definition. Idempotent. It never moves a
 * position, resumes a subscription or changes a signing secret. A missing start keeps its value.
 * Other missing fields get their defaults. That includes the tenant, which cannot change: so nobody
 * replaces a tenant's subscription by mistake.
 */
@Injectable()
export class PutSubscription {
  constructor(
    private readonly store: SubscriptionStore,
    private readonly createSubscription: CreateSubscription,
    private readonly changeSubscription: ChangeSubscription,
  ) {}

  /** @throws the errors of CreateSubscription and ChangeSubscription */
  async execute(
    principal: Principal,
    id: string,
    input: SubscriptionInput,
    options: WriteOptions,
  ): Promise<PutResult> {
    requireSubscription(principal, id);
    const present = await this.store.findById(id);
    // A hidden subscription looks like a missing one.
    if (present !== undefined && seesSubscription(principal, present))
      return this.change(principal, id, input, options);
    if (principal.tenant !== null) throw new SubscriptionNotFound(id);
    requireIfMatch(options.ifMatch, undefined);
    try {
      const subscription = await this.createSubscription.execute(
        principal,
        id,
        input,
        options.dryRun,
      );
      return { subscription, created: true };
    } catch (error) {
      // With two concurrent PUTs, the second one finds the subscription of the first.
      if (error instanceof SubscriptionIdTaken) return this.change(principal, id, input, options);
      throw error;
    }
  }

  private async change(
    principal: Principal,
    id: string,
    input: SubscriptionInput,
    options: WriteOptions,
  ): Promise<PutResult> {
    const { name, topic, kind, filter, recordHeaders, queue, webhook, batch } = input;
    const tenant = input.tenant ?? principal.tenant;
    const start = input.start === undefined ? undefined : parseStart(input.start);
    const subscription = await this.changeSubscription.execute(principal, id, {
      identity: { topic, kind, tenant, start },
      name,
      allTenants: input.allTenants,
      raw: input.raw,
      filterOf: () => filter,
      recordHeaders,
      settingsOf: { queue: () => queue, webhook: () => webhook, batch: () => batch },
      ...options,
    });
    return { subscription, created: false };
  }
}

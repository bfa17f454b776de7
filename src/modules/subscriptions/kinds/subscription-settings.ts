import { Injectable } from '@nestjs/common';

import {
  subscriptionKinds,
  type KindAndSettings,
  type SubscriptionKind,
} from '../../../kafka/contracts/subscriptions.contracts.js';
import type { SettingsInput, SettingsView, SettingsWish } from './settings-fields.js';
import { UnknownKind } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { designQueue, reviseQueue } from './queue/domain/queue-definition.js';
import { QueueUnexpected } from './queue/domain/queue.errors.js';
import { WebhookUnexpected } from './webhook/domain/webhook.errors.js';
import { WebhookDefinitions } from './webhook/use-cases/webhook-definitions.js';

/** Applies the rules of each kind to its settings. The compiler requires rules for a new kind. */
@Injectable()
export class SubscriptionSettings {
  constructor(private readonly webhooks: WebhookDefinitions) {}

  /**
   * @throws QueueUnexpected, WebhookUnexpected, QueueBackoffInvalid, and the errors of
   *   WebhookDefinitions.create
   */
  async create(
    uid: string,
    kind: SubscriptionKind,
    { queue, webhook }: SettingsInput,
  ): Promise<KindAndSettings> {
    requireOnlyOwn(kind, { queue, webhook });
    switch (kind) {
      case 'stream':
        return { kind, settings: null };
      case 'queue':
        return { kind, settings: designQueue(queue) };
      case 'webhook':
        return { kind, settings: await this.webhooks.create(uid, webhook) };
    }
  }

  /**
   * The subscription with the new settings, or the same object if nothing changes.
   * @throws QueueUnexpected, WebhookUnexpected, QueueBackoffInvalid, and the errors of
   *   WebhookDefinitions.revise
   */
  revise(present: Subscription, wish: SettingsWish): Subscription {
    const { kind } = present;
    requireOnlyOwn(kind, {
      queue: kind === 'queue' ? null : wish.queue(null),
      webhook: kind === 'webhook' ? null : wish.webhook(null),
    });
    switch (present.kind) {
      case 'stream':
        return present;
      case 'queue': {
        const settings = reviseQueue(present.settings, wish.queue(present.settings));
        return settings === present.settings ? present : { ...present, settings };
      }
      case 'webhook': {
        const settings = this.webhooks.revise(present.uid, present.settings, wish.webhook);
        return settings === present.settings ? present : { ...present, settings };
      }
      default:
        return unknownKind(present);
    }
  }

  /**
   * Checks the new destination, unless the present settings already have it.
   * @throws WebhookAddressForbidden, and the errors of `revise`
   */
  async requirePermitted(present: Subscription, wish: SettingsWish): Promise<void> {
    const wanted = this.revise(present, wish);
    if (wanted.kind !== 'webhook' || present.kind !== 'webhook') return;
    await this.webhooks.requirePermitted(wanted.settings, present.settings);
  }

  /** @throws SealBroken */
  show({ uid, kind, settings }: Subscription): SettingsView {
    return {
      queue: kind === 'queue' ? settings : null,
      webhook: kind === 'webhook' ? this.webhooks.show(uid, settings) : null,
    };
  }
}

/** @throws QueueUnexpected, WebhookUnexpected */
function requireOnlyOwn(kind: SubscriptionKind, { queue, webhook }: SettingsInput): void {
  if (queue !== null && kind !== 'queue') throw new QueueUnexpected(kind);
  if (webhook !== null && kind !== 'webhook') throw new WebhookUnexpected(kind);
}

/** A process of a later release made it. */
function unknownKind(subscription: never): never {
  throw new UnknownKind((subscription as Subscription).kind, subscriptionKinds);
}

import { Injectable } from '@nestjs/common';

import {
  type KindAndSettings,
  type SubscriptionKind,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { Caller } from '#shared/subscriptions/file-settings/files-definitions.js';
import { showBatch } from '../domain/batch-definition.js';
import { designQueue, reviseQueue, showQueue } from '../domain/queue-definition.js';
import type { SettingsInput, SettingsView, SettingsChange } from '../domain/subscription-input.js';
import { SettingsUnexpected } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { BatchDefinitions } from './batch-definitions.js';
import { WebhookDefinitions, type Owned } from './webhook-definitions.js';

/** Applies the rules of each kind to its settings. The compiler requires rules for a new kind. */
@Injectable()
export class SubscriptionSettings {
  constructor(
    private readonly webhooks: WebhookDefinitions,
    private readonly batches: BatchDefinitions,
  ) {}

  /**
   * @throws SettingsUnexpected, SettingsUnexpected, QueueBackoffInvalid, and the
   *   errors of WebhookDefinitions.create and BatchDefinitions.create
   */
  async create(
    owned: Owned,
    kind: SubscriptionKind,
    { queue, webhook, batch }: SettingsInput,
    caller: Caller,
  ): Promise<KindAndSettings> {
    requireOnlyOwn(kind, { queue, webhook, batch });
    switch (kind) {
      case 'stream':
        return { kind, settings: null };
      case 'queue':
        return { kind, settings: designQueue(queue) };
      case 'webhook':
        return { kind, settings: await this.webhooks.create(owned, webhook) };
      case 'batch':
        return { kind, settings: await this.batches.create(owned.uid, batch, caller) };
    }
  }

  /**
   * The subscription with the new settings, or the same object if nothing changes.
   * @throws SettingsUnexpected, SettingsUnexpected, QueueBackoffInvalid, and the
   *   errors of WebhookDefinitions.revise and BatchDefinitions.revise
   */
  revise(present: Subscription, change: SettingsChange, caller: Caller): Subscription {
    const { kind } = present;
    requireOnlyOwn(kind, {
      queue: kind === 'queue' ? null : change.queue(null),
      webhook: kind === 'webhook' ? null : change.webhook(null),
      batch: kind === 'batch' ? null : change.batch(null),
    });
    switch (present.kind) {
      case 'stream':
        return present;
      case 'queue': {
        const settings = reviseQueue(present.settings, change.queue(showQueue(present.settings)));
        return settings === present.settings ? present : { ...present, settings };
      }
      case 'webhook': {
        const settings = this.webhooks.revise(present.uid, present.settings, change.webhook);
        return settings === present.settings ? present : { ...present, settings };
      }
      case 'batch': {
        const settings = this.batches.revise(present.uid, present.settings, change.batch, caller);
        return settings === present.settings ? present : { ...present, settings };
      }
    }
  }

  /**
   * Checks the new destination, unless the present settings already have it.
   * @throws WebhookAddressForbidden, FilesAddressForbidden, and the errors of `revise`
   */
  async requirePermitted(
    present: Subscription,
    change: SettingsChange,
    caller: Caller,
  ): Promise<void> {
    const wanted = this.revise(present, change, caller);
    if (wanted.kind === 'webhook' && present.kind === 'webhook')
      await this.webhooks.requirePermitted(present.tenant, wanted.settings, present.settings);
    if (wanted.kind === 'batch' && present.kind === 'batch')
      await this.batches.requirePermitted(wanted.settings, present.settings);
  }

  show({ uid, kind, settings }: Subscription): SettingsView {
    return {
      queue: kind === 'queue' ? showQueue(settings) : null,
      webhook: kind === 'webhook' ? this.webhooks.show(uid, settings) : null,
      batch: kind === 'batch' ? showBatch(settings) : null,
    };
  }
}

/** @throws SettingsUnexpected, SettingsUnexpected */
function requireOnlyOwn(kind: SubscriptionKind, { queue, webhook, batch }: SettingsInput): void {
  if (queue !== null && kind !== 'queue') throw new SettingsUnexpected(kind, 'queue');
  if (webhook !== null && kind !== 'webhook') throw new SettingsUnexpected(kind, 'webhook');
  if (batch !== null && kind !== 'batch') throw new SettingsUnexpected(kind, 'batch');
}

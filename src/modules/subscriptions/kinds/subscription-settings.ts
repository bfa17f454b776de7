import { Injectable } from '@nestjs/common';

import { FilesDefinitions, type Caller } from '#kits/file-settings/files-definitions.js';
import type { SubscriptionInput } from '#model/subscriptions/subscription-shapes.js';
import {
  subscriptionKinds,
  type KindAndSettings,
  type SubscriptionKind,
} from '#model/subscriptions/subscription-state.js';
import { designBatch } from '../domain/batch-definition.js';
import { settingThatRegroups } from '../domain/flow-definition.js';
import { designQueue } from '../domain/queue-definition.js';
import { OrderInUse, SettingsUnexpected } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { WebhookDefinitions } from './webhook-definitions.js';
import { DeliveryKinds } from './delivery-kinds.js';

/** A subscription that gets settings. A new one has none yet. */
type Target = Pick<Subscription, 'uid' | 'tenant'> &
  (KindAndSettings | { readonly kind: SubscriptionKind; readonly settings?: undefined });

/** Applies the rules of each kind to its settings. The compiler requires rules for a new kind. */
@Injectable()
export class SubscriptionSettings {
  constructor(
    private readonly webhooks: WebhookDefinitions,
    private readonly files: FilesDefinitions,
    private readonly kinds: DeliveryKinds,
  ) {}

  /**
   * Turns a request into stored settings, without any I/O. If the request changes nothing, they
   * equal the present ones, including their encrypted texts.
   * @throws SettingsUnexpected, FlowControlInvalid, and the errors of `designQueue`, `designBatch`,
   *   FilesDefinitions.revise, WebhookDefinitions.create and WebhookDefinitions.revise
   */
  design(target: Target, input: SubscriptionInput, caller: Caller): KindAndSettings {
    const { uid, kind, settings: present } = target;
    for (const other of subscriptionKinds)
      if (other !== kind && other !== 'stream' && input[other])
        throw new SettingsUnexpected(kind, other);
    switch (kind) {
      case 'stream':
        return { kind, settings: null };
      case 'queue':
        return { kind, settings: designQueue(input.queue, present) };
      case 'webhook': {
        const settings = present
          ? this.webhooks.revise(uid, present, input.webhook ?? null, caller)
          : this.webhooks.create(uid, input.webhook ?? null, caller);
        return { kind, settings };
      }
      case 'batch': {
        const batch = designBatch(input.batch ?? null);
        const files = this.files.revise(uid, present?.files ?? null, batch.files, caller);
        return { kind, settings: { ...batch, files } };
      }
    }
  }

  /**
   * Checks the address of the wanted destination in DNS, unless the subscription already has it,
   * and that the settings keep the order.
   * @throws WebhookAddressForbidden, FilesAddressForbidden, OrderInUse, TransportUnavailable,
   *   RequestTimedOut
   */
  async requirePermitted(target: Target, wanted: KindAndSettings): Promise<void> {
    if (wanted.kind === 'webhook' && target.kind === 'webhook')
      await this.webhooks.requirePermitted(target.tenant, wanted.settings, target.settings);
    if (wanted.kind === 'batch' && target.kind === 'batch')
      await this.files.requirePermitted(wanted.settings.files, target.settings?.files ?? null);
    await this.requireOrderKept(target, wanted);
  }

  private async requireOrderKept(
    { uid, settings: present }: Target,
    { kind, settings }: KindAndSettings,
  ): Promise<void> {
    if (!present || !('ordering' in present) || (kind !== 'queue' && kind !== 'webhook')) return;
    const setting = settingThatRegroups(present, settings);
    if (setting === undefined) return;
    const page = { subscriptionUid: uid, limit: 1, after: null };
    const { waiting, next } = await this.kinds.ask(kind, 'waiting', page);
    if (waiting.length > 0 || next !== null) throw new OrderInUse(setting);
  }
}

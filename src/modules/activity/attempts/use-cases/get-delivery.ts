import { Injectable } from '@nestjs/common';

import { onlyOrigin } from '#kits/auth/narrow-scopes/masks.js';
import { hasScope, tenantFor } from '#kits/auth/permissions.js';
import type { AttemptedEvent } from '#kits/auth/portal/opaque-ids.js';
import type { Principal } from '#kits/auth/principal.js';
import type { RebuiltRequest } from '#model/deliveries/rebuilt-request.js';
import type { SubscriptionOf } from '#model/subscriptions/subscription-state.js';
import { HIDDEN_VALUE } from '#model/subscriptions/webhook-settings.js';
import { DeliveryModules } from '../../reading/delivery-modules.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import { MAX_ATTEMPTS_OF_EVENT } from '../domain/attempt.js';
import type { DeliveryName } from '../domain/delivery.js';
import { DescribeDeliveries, type Delivery } from './describe-deliveries.js';
import { FindDeliveries, type FoundDelivery } from './find-deliveries.js';

type WithRequest = Delivery & { readonly request: RebuiltRequest | null };

/** Returns one delivery of a webhook, with the request that carries its event. */
@Injectable()
export class GetDelivery {
  constructor(
    private readonly subscriptions: VisibleSubscriptions,
    private readonly find: FindDeliveries,
    private readonly describe: DescribeDeliveries,
    private readonly modules: DeliveryModules,
  ) {}

  /** @throws SubscriptionForbidden, TenantForbidden, and like `FindDeliveries.byId` */
  async byId(principal: Principal, id: string, name: DeliveryName): Promise<WithRequest> {
    const webhook = await this.subscriptions.requireWebhook(principal, id);
    tenantFor(principal, name.tenant);
    const delivery = await this.show(webhook, await this.find.byId(webhook, name));
    if (delivery.request === null || hasScope(principal, 'manage')) return delivery;
    // This is no mask, which would write the payload anew. A template may hold a credential.
    const { url, body } = delivery.request;
    const shown = { url: onlyOrigin(url), body: webhook.transform?.body ? HIDDEN_VALUE : body };
    return { ...delivery, request: { ...delivery.request, ...shown } };
  }

  /** For the portal. @throws SubscriptionNotFound, and like `FindDeliveries.listed` */
  async listed(principal: Principal, id: string, event: AttemptedEvent): Promise<WithRequest> {
    const webhook = await this.subscriptions.requireWebhook(principal, id);
    return this.show(webhook, await this.find.listed(webhook, event, event.messageId));
  }

  private async show(webhook: SubscriptionOf<'webhook'>, found: FoundDelivery) {
    const { event, position } = found.stored;
    const [[delivery], request] = await Promise.all([
      this.describe.execute([found], MAX_ATTEMPTS_OF_EVENT),
      event && this.modules.request(webhook, position, found.names.messageId),
    ]);
    return { ...delivery!, request };
  }
}

import { Injectable } from '@nestjs/common';

import { locateDeliveries } from '#kafka/contracts/activity.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { holderOf } from '#kits/auth/holder.js';
import { tenantFor } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import type { EventInTopic, OperationState } from '#model/deliveries/delivery-shapes.js';
import { ChoiceInvalid } from '../domain/subscription.errors.js';
import { AskDelivery } from './ask-delivery.js';
import { ReadSubscriptions } from './read-subscriptions.js';

/** Deliveries by their ids, or any events of the topic by their positions. */
interface ResendChoice {
  readonly ids?: readonly string[];
  readonly source?: string;
  readonly tenant?: string;
  readonly events?: readonly EventInTopic[];
}

/** Sends chosen events again, whether they were delivered or not. */
@Injectable()
export class ResendDeliveries {
  constructor(
    @InjectRequestClient('subscriptions') private readonly client: RequestClient,
    private readonly subscriptions: ReadSubscriptions,
    private readonly askDelivery: AskDelivery,
  ) {}

  /** It sends all or none. @throws ChoiceInvalid, TenantForbidden, and the errors of AskDelivery */
  async execute(principal: Principal, id: string, choice: ResendChoice): Promise<OperationState> {
    if (choice.ids && choice.events) throw new ChoiceInvalid('`ids` or `events`');
    const events = choice.events ?? (await this.locate(principal, id, choice));
    return this.askDelivery.start(principal, id, 'resend', { events });
  }

  private async locate(
    principal: Principal,
    id: string,
    { ids = [], source, tenant }: ResendChoice,
  ) {
    const { uid: subscriptionUid } = await this.subscriptions.get(principal, id);
    tenantFor(principal, tenant);
    const request = { subscriptionUid, ids, source, tenant, holder: holderOf(principal) };
    return (await this.client.request(locateDeliveries, request)).events;
  }
}

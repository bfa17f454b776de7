import { Injectable, Logger } from '@nestjs/common';
import { requestsByKind } from '#kafka/contracts/requests-by-kind.js';

import { groupBy } from '#common/collections/group-by.js';
import { MillraceError } from '#common/errors/millrace-error.js';
import type { EventPosition, DeliveryStatuses } from '#kafka/contracts/delivery-status.js';
import {
  subscriptionKinds,
  type SubscriptionKind,
  type SubscriptionState,
} from '#kafka/contracts/subscriptions.contracts.js';
import { rebuildRequest, type RebuiltRequest } from '#kafka/contracts/webhooks.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';

/** Asks the modules that deliver about an event. */
@Injectable()
export class DeliveryModules {
  private readonly logger = new Logger(DeliveryModules.name);

  constructor(@InjectRequestClient('activity') private readonly client: RequestClient) {}

  /** Sends one request per kind, all at once. The result lacks the kinds that fail to reply. */
  async statuses(
    position: EventPosition,
    subscriptions: readonly SubscriptionState[],
  ): Promise<DeliveryStatuses['statuses']> {
    const byKind = groupBy(subscriptions, ({ kind }) => kind);
    const replies = await Promise.all(
      subscriptionKinds.map((kind) => this.ask(kind, position, byKind.get(kind) ?? [])),
    );
    return Object.fromEntries(replies.flatMap(({ statuses }) => Object.entries(statuses)));
  }

  /** The request that a webhook would get for an event now; null: `webhooks` fails to rebuild it. */
  async request(
    subscriptionUid: string,
    { topicId, partition, offset }: EventPosition,
    messageId: string,
  ): Promise<RebuiltRequest | null> {
    try {
      const asked = { subscriptionUid, topicId, partition, offset, messageId };
      return await this.client.request(rebuildRequest, asked);
    } catch (error) {
      if (!(error instanceof MillraceError)) throw error;
      this.logger.warn(`A delivery lacks its request: ${error.message}`);
      return null;
    }
  }

  private async ask(
    kind: SubscriptionKind,
    position: EventPosition,
    subscriptions: readonly SubscriptionState[],
  ): Promise<DeliveryStatuses> {
    if (subscriptions.length === 0) return { statuses: {} };
    const subscriptionUids = subscriptions.map(({ uid }) => uid);
    try {
      return await this.client.request(requestsByKind[kind].deliveryStatuses, {
        ...position,
        subscriptionUids,
      });
    } catch (error) {
      if (!(error instanceof MillraceError)) throw error;
      this.logger.warn(`A fate lacks its ${kind} subscriptions: ${error.message}`);
      return { statuses: {} };
    }
  }
}

import { Injectable, Logger } from '@nestjs/common';
import { requestsByKind } from '#kafka/contracts/requests-by-kind.js';

import type { WaitingRequest } from '#kafka/contracts/delivery-requests.js';
import { queueRequests } from '#kafka/contracts/queues.contracts.js';
import {
  MAX_LISTED_STATUSES,
  type DeliveryStatuses,
  type ListedStatus,
} from '#kafka/contracts/status-requests.js';
import { rebuildRequest, webhookRequests } from '#kafka/contracts/webhooks.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import type { RebuiltRequest } from '#model/deliveries/rebuilt-request.js';
import { decryptUrl } from '#model/subscriptions/stored-url.js';
import {
  subscriptionKinds,
  type SubscriptionKind,
  type SubscriptionOf,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';

/** Asks the modules that deliver about an event. */
@Injectable()
export class DeliveryModules {
  private readonly logger = new Logger(DeliveryModules.name);

  constructor(
    @InjectRequestClient('activity') private readonly client: RequestClient,
    private readonly cipher: Cipher,
  ) {}

  /** Sends one request per kind, all at once. The result lacks the kinds that fail to reply. */
  async statuses(
    position: EventPosition,
    subscriptions: readonly SubscriptionState[],
  ): Promise<DeliveryStatuses['statuses']> {
    const byKind = Map.groupBy(subscriptions, ({ kind }) => kind);
    const replies = await Promise.all(
      subscriptionKinds.map((kind) => this.ask(kind, position, byKind.get(kind) ?? [])),
    );
    return Object.fromEntries(replies.flatMap(({ statuses }) => Object.entries(statuses)));
  }

  /**
   * The statuses of many deliveries, in few requests.
   * @param silent the modules that have failed to reply. It adds to them, and does not ask them again.
   * @param how see `StatusListRequest`
   */
  async statusList<Asked extends { subscription: SubscriptionState; position: EventPosition }>(
    deliveries: readonly Asked[],
    silent: Set<string>,
    { follows, withValues }: { follows?: true; withValues?: true } = {},
  ): Promise<ReadonlyMap<Asked, ListedStatus | undefined>> {
    const found = new Map<Asked, ListedStatus | undefined>();
    const byKind = Map.groupBy(deliveries, ({ subscription }) => subscription.kind);
    const asking = [...byKind].map(async ([kind, own]) => {
      const contract = requestsByKind[kind].statusList;
      for (const part of chunksOf(own, MAX_LISTED_STATUSES)) {
        if (silent.has(contract.owner)) return;
        const addresses = part.map((each) => ({
          subscriptionUid: each.subscription.uid,
          ...each.position,
          follows,
        }));
        try {
          const { statuses } = await this.client.request(contract, { addresses, withValues });
          part.forEach((each, at) => found.set(each, statuses[at] ?? undefined));
        } catch (error) {
          if (!(error instanceof MillraceError)) throw error;
          this.logger.warn(`A list of statuses lacks its ${kind} subscriptions: ${error.message}`);
          silent.add(contract.owner);
        }
      }
    });
    await Promise.all(asking);
    return found;
  }

  /** The request that a webhook would get for an event now; null: `webhooks` fails to rebuild it. */
  async request(
    { uid: subscriptionUid, settings }: SubscriptionOf<'webhook'>,
    { topic, topicId, partition, offset }: EventPosition,
    messageId: string,
  ): Promise<RebuiltRequest | null> {
    try {
      const asked = { subscriptionUid, topic, topicId, partition, offset, messageId };
      // The reply passes through Kafka, so it hides the URL.
      const url = decryptUrl(settings.url, (text) => this.cipher.decrypt(text, subscriptionUid));
      return { ...(await this.client.request(rebuildRequest, asked)), url };
    } catch (error) {
      if (!(error instanceof MillraceError)) throw error;
      this.logger.warn(`A delivery lacks its request: ${error.message}`);
      return null;
    }
  }

  /** A page of the pending records of a webhook or a queue. @throws RequestTimedOut, RemoteError */
  rows({ uid, kind }: SubscriptionState, page: Omit<WaitingRequest, 'subscriptionUid'>) {
    const { waiting } = kind === 'queue' ? queueRequests : webhookRequests;
    return this.client.request(waiting, { ...page, subscriptionUid: uid });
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
      this.logger.warn(`An event's deliveries lack its ${kind} subscriptions: ${error.message}`);
      return { statuses: {} };
    }
  }
}

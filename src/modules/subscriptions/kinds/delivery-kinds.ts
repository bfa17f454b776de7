import { Injectable } from '@nestjs/common';

import {
  flushBatches,
  batchRequests,
  listFiles,
  type BatchStats,
} from '#kafka/contracts/batches.contracts.js';
import type { RequestContract } from '#kafka/contracts/contract.js';
import type { DeliveryRequests, KindRequests } from '#kafka/contracts/delivery-requests.js';
import { queueRequests } from '#kafka/contracts/queues.contracts.js';
import { streamRequests, type StreamStats } from '#kafka/contracts/streams.contracts.js';
import { testWebhook, webhookRequests } from '#kafka/contracts/webhooks.contracts.js';
import type { RequestClient, RequestOptions } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import type { Counted, DeliveryStats } from '#model/deliveries/delivery-stats.js';
import type { QueueStats } from '#model/deliveries/queue-shapes.js';
import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';
import { UnsupportedByKind } from '../domain/subscription.errors.js';

/** A subscription's progress, in the format of its kind. */
export type SubscriptionStats = Counted<StreamStats | QueueStats | DeliveryStats | BatchStats>;

/** The requests that modules handle about their subscriptions. */
interface AllRequests
  extends
    DeliveryRequests,
    Omit<
      KindRequests<SubscriptionStats>,
      'deliveryStatuses' | 'statusList' | 'awaitStatuses' | 'backlogs' | 'forget'
    > {
  readonly test: typeof testWebhook;
  readonly files: typeof listFiles;
  readonly flush: typeof flushBatches;
}

/** The name of a request that a kind may support. */
export type KindRequest = keyof AllRequests;
export type RequestOf<Name extends KindRequest> = NonNullable<AllRequests[Name]['request']>;
export type ReplyOf<Name extends KindRequest> = NonNullable<AllRequests[Name]['reply']>;

/** The requests that the module of each kind handles. */
const requestsByKind: Readonly<Record<SubscriptionKind, Partial<AllRequests>>> = {
  stream: streamRequests,
  queue: queueRequests,
  webhook: { ...webhookRequests, test: testWebhook },
  batch: { ...batchRequests, files: listFiles, flush: flushBatches },
};

/** What a kind lacks if it does not support the request. */
const subjects: Readonly<Record<KindRequest, string>> = {
  stats: 'statistics',
  unread: 'position',
  gaps: 'gaps',
  seek: 'position to seek',
  deadLetters: 'dead letters',
  deadLetter: 'dead letters',
  deleteDeadLetter: 'dead letters',
  deleteDeadLetters: 'dead letters',
  countDeletion: 'dead letters',
  failureGroups: 'failure groups',
  retryDead: 'dead letters',
  countRetryDead: 'dead letters',
  confirmRetryDead: 'dead letters',
  resend: 'deliveries to resend',
  countRange: 'deliveries to resend',
  resendRange: 'deliveries to resend',
  retry: 'waiting events',
  waiting: 'waiting events',
  test: 'deliveries to test',
  operation: 'operations',
  files: 'files',
  flush: 'files',
};

/** Sends requests to the module that delivers a kind of subscription. */
@Injectable()
export class DeliveryKinds {
  constructor(@InjectRequestClient('subscriptions') private readonly client: RequestClient) {}

  /** @throws UnsupportedByKind, RequestTimedOut, RemoteError, TransportUnavailable */
  async ask<Name extends KindRequest>(
    kind: SubscriptionKind,
    name: Name,
    request: RequestOf<Name>,
    options?: RequestOptions,
  ): Promise<ReplyOf<Name>> {
    const contract = requestsByKind[kind]?.[name] as
      | RequestContract<RequestOf<Name>, ReplyOf<Name>>
      | undefined;
    if (contract === undefined) throw new UnsupportedByKind(kind, subjects[name]);
    return this.client.request(contract, request, options);
  }
}

import { Inject, Injectable } from '@nestjs/common';
import type { RetryRequest } from '#kafka/contracts/delivery-requests.js';
import type { OperationState } from '#kafka/contracts/delivery-shapes.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { requestedOperation } from '#shared/subscriptions/persistence/operations.js';
import { SubscriptionDirectory } from '#shared/subscriptions/subscription-directory.js';
import { DELIVERY_OPTIONS, type DeliveryModuleOptions } from '../delivery-module.options.js';
import { DeliveryProcess } from '../delivery-process.js';
import { RequestedRetryStore } from '../persistence/requested-retries.js';
import { WaitingStore } from '../persistence/waiting.store.js';

/** Retries waiting events now. A delay ends only for a chosen message. Repeating an operation id starts nothing. */
@Injectable()
export class RetryEvents {
  constructor(
    @Inject(DELIVERY_OPTIONS) private readonly options: DeliveryModuleOptions,
    private readonly directory: SubscriptionDirectory,
    private readonly waiting: WaitingStore,
    private readonly retries: RequestedRetryStore,
    private readonly delivery: DeliveryProcess,
    private readonly unitOfWork: UnitOfWork,
  ) {}

  /** @throws SubscriptionNotFound, LogUnavailable, DatabaseUnavailable */
  async execute(request: RetryRequest): Promise<OperationState> {
    const { subscriptionUid, messageIds } = request;
    const { topic } = await this.directory.require(subscriptionUid);
    const rowIds = messageIds && (await this.waiting.rowIds(subscriptionUid, new Set(messageIds)));
    const operation = requestedOperation('retry', request, this.unitOfWork);
    const state = await this.retries.ask(operation, topic, rowIds, this.options.hasDelays);
    return this.delivery.carryOut(subscriptionUid, state);
  }
}

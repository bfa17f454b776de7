import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import type { OperationRequest } from '#kafka/contracts/delivery-requests.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { requestedOperation } from '#kits/subscriptions/persistence/operations.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { FlushRefused } from '../domain/writer.errors.js';
import { RequestStore } from '../persistence/request.store.js';
import { WritingProcess } from '../pipeline/writing/writing-process.js';

/** Starts an operation that is done when every event that the topic has now is in a file. */
@Injectable()
export class FlushBatches {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly directory: SubscriptionDirectory<'batch'>,
    private readonly requests: RequestStore,
    private readonly writing: WritingProcess,
    private readonly unitOfWork: UnitOfWork,
  ) {}

  /** @throws SubscriptionNotFound, FlushRefused, LogUnavailable, DatabaseUnavailable */
  async execute(request: OperationRequest): Promise<OperationState> {
    const { subscriptionUid } = request;
    const subscription = await this.directory.require(subscriptionUid);
    if (subscription.status !== 'active') throw new FlushRefused(subscription.status);
    const topic = await this.log.admin.describeTopic(subscription.topic);
    const partitions = topic?.partitions.map(({ partition }) => partition) ?? [];
    const flush = requestedOperation('flush', request, this.unitOfWork);
    const operation = await this.requests.flush(subscription, flush, partitions);
    if (operation === undefined) throw new SubscriptionNotFound(subscriptionUid);
    this.writing.wake();
    return operation;
  }
}

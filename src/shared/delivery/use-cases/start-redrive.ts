import { Injectable } from '@nestjs/common';
import { compileFilter } from '#common/events/filter/compile-filter.js';
import type { OperationRequest, RedriveRequest } from '#kafka/contracts/delivery-requests.js';
import type {
  ConfirmedRedrive,
  OperationState,
  RedriveCount,
} from '#kafka/contracts/delivery-shapes.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import { requestedOperation } from '#shared/subscriptions/persistence/operations.js';
import { SubscriptionDirectory } from '#shared/subscriptions/subscription-directory.js';
import { DeliveryProcess } from '../delivery-process.js';
import { asDelivered } from '../engine/decoding.js';
import { ReadEvent } from '../engine/read-event.js';
import { RedriveStore, type DeadLetterSelection } from '../persistence/redrive.store.js';

/** Gives dead letters all their attempts again. Repeating an operation id starts nothing. */
@Injectable()
export class StartRedrive {
  constructor(
    private readonly directory: SubscriptionDirectory,
    private readonly redrives: RedriveStore,
    private readonly delivery: DeliveryProcess,
    private readonly unitOfWork: UnitOfWork,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * @throws FilterInvalid, SubscriptionNotFound, TransportUnavailable, DatabaseUnavailable, or with
   *   a filter RegistryUnavailable
   */
  async execute(request: RedriveRequest): Promise<OperationState> {
    const selection = this.selectionOf(request);
    const operation = await this.operationOf(request);
    const state = await this.redrives.redrive(operation, selection, request.deadSince);
    return this.delivery.carryOut(request.subscriptionUid, state);
  }

  /** Counts the dead letters for a later `confirm`. @throws the errors of `execute` */
  async count(request: RedriveRequest): Promise<RedriveCount> {
    const selection = this.selectionOf(request);
    return { total: await this.redrives.count(await this.operationOf(request), selection) };
  }

  /** Redrives the letters that were counted for the operation. @throws the errors of `execute` */
  async confirm(request: OperationRequest): Promise<ConfirmedRedrive> {
    const state = await this.redrives.redriveCounted(await this.operationOf(request));
    return { operation: state ? this.delivery.carryOut(request.subscriptionUid, state) : null };
  }

  private async operationOf(request: OperationRequest) {
    await this.directory.require(request.subscriptionUid);
    return requestedOperation('redrive', request, this.unitOfWork);
  }

  /** The filter sees what the subscription's own filter sees. */
  private selectionOf({ subscriptionUid, ids, filter }: RedriveRequest): DeadLetterSelection {
    if (ids !== null || filter === null) return ids;
    const passes = compileFilter(filter);
    let found: Promise<SubscriptionState> | undefined;
    return async (record, position) => {
      const subscription = await (found ??= this.directory.require(subscriptionUid));
      const read = await asDelivered(this.decoder, subscription, ReadEvent.at(record, position));
      return passes(read.event);
    };
  }
}

import { Controller, type Type } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import type {
  AboutSubscription,
  CountRangeRequest,
  DeadLetterDeletion,
  DeadLetterPage,
  DeadLetterRequest,
  DeadLettersRequest,
  DeletionRequest,
  DeliveryRequests,
  LetterChoice,
  OperationRequest,
  PageRequest,
  RangeCount,
  ResendRangeRequest,
  RetryDeadRequest,
  ResendRequest,
  RetryRequest,
  WaitingPage,
  WaitingRequest,
} from '#kafka/contracts/delivery-requests.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import type {
  ConfirmedRetryDead,
  DeadLetterWithEvent,
  OperationState,
  RetryDeadCount,
} from '#model/deliveries/delivery-shapes.js';
import { DeleteDeadLetters } from '../use-cases/delete-dead-letters.js';
import { DeliverAgain } from '../use-cases/deliver-again.js';
import { ListFailureGroups } from '../use-cases/list-failure-groups.js';
import { ListWaitingEvents } from '../use-cases/list-waiting-events.js';
import { ManageDeadLetters } from '../use-cases/manage-dead-letters.js';
import { ResendRange } from '../use-cases/resend-range.js';

/**
 * Creates the controller that answers requests about dead letters and waiting events. They arrive
 * over Kafka, on behalf of the HTTP API under /v1/subscriptions, which passes the replies on to its
 * callers.
 */
export function deliveryHandlers(requests: DeliveryRequests): Type {
  @Controller()
  class DeliveryHandlers {
    constructor(
      private readonly listWaitingEvents: ListWaitingEvents,
      private readonly letters: ManageDeadLetters,
      private readonly deliverAgain: DeliverAgain,
      private readonly listFailureGroups: ListFailureGroups,
      private readonly deletions: DeleteDeadLetters,
      private readonly ranges: ResendRange,
    ) {}

    @HandlesRequest(requests.waiting)
    waiting(@Payload() request: WaitingRequest): Promise<WaitingPage> {
      return this.listWaitingEvents.execute(request);
    }

    @HandlesRequest(requests.deadLetters)
    deadLetters(@Payload() request: DeadLettersRequest): Promise<DeadLetterPage> {
      return this.letters.list(request);
    }

    @HandlesRequest(requests.deadLetter)
    deadLetter(@Payload() request: DeadLetterRequest): Promise<DeadLetterWithEvent> {
      return this.letters.find(request);
    }

    @HandlesRequest(requests.deleteDeadLetter)
    async delete(@Payload() request: DeadLetterDeletion): Promise<{ readonly deleted: true }> {
      await this.letters.delete(request);
      return { deleted: true };
    }

    @HandlesRequest(requests.failureGroups)
    failureGroups(@Payload() request: PageRequest) {
      return this.listFailureGroups.execute(request);
    }

    @HandlesRequest(requests.countDeletion)
    countDeletion(@Payload() { subscriptionUid, ...choice }: AboutSubscription & LetterChoice) {
      return this.deletions.count(subscriptionUid, choice);
    }

    @HandlesRequest(requests.deleteDeadLetters)
    deleteMany(@Payload() request: DeletionRequest): Promise<OperationState> {
      return this.deletions.start(request);
    }

    @HandlesRequest(requests.retryDead)
    retryDead(@Payload() request: RetryDeadRequest): Promise<OperationState> {
      return this.deliverAgain.retryDeadLetters(request);
    }

    @HandlesRequest(requests.countRetryDead)
    countRetryDead(@Payload() request: RetryDeadRequest): Promise<RetryDeadCount> {
      return this.deliverAgain.count(request);
    }

    @HandlesRequest(requests.confirmRetryDead)
    confirmRetryDead(@Payload() request: OperationRequest): Promise<ConfirmedRetryDead> {
      return this.deliverAgain.confirm(request);
    }

    @HandlesRequest(requests.resend)
    resend(@Payload() request: ResendRequest): Promise<OperationState> {
      return this.deliverAgain.resend(request);
    }

    @HandlesRequest(requests.countRange)
    countRange(@Payload() request: CountRangeRequest): Promise<RangeCount> {
      return this.ranges.count(request);
    }

    @HandlesRequest(requests.resendRange)
    resendRange(@Payload() request: ResendRangeRequest): Promise<OperationState> {
      return this.ranges.start(request);
    }

    @HandlesRequest(requests.retry)
    retry(@Payload() request: RetryRequest): Promise<OperationState> {
      return this.deliverAgain.retry(request);
    }
  }
  return DeliveryHandlers;
}

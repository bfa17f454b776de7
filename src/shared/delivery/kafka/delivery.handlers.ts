import { Controller, type Type } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import type {
  DeadLetterDeletion,
  DeadLetterPage,
  DeadLetterRequest,
  DeliveryRequests,
  OperationRequest,
  PageRequest,
  RedriveRequest,
  ResendRequest,
  RetryRequest,
  WaitingPage,
} from '#kafka/contracts/delivery-requests.js';
import type {
  ConfirmedRedrive,
  DeadLetterWithEvent,
  OperationState,
  RedriveCount,
} from '#kafka/contracts/delivery-shapes.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { DeleteDeadLetter } from '../use-cases/delete-dead-letter.js';
import { FindDeadLetter } from '../use-cases/find-dead-letter.js';
import { FindDeadLetters } from '../use-cases/find-dead-letters.js';
import { ListWaitingEvents } from '../use-cases/list-waiting-events.js';
import { ResendEvents } from '../use-cases/resend-events.js';
import { RetryEvents } from '../use-cases/retry-events.js';
import { StartRedrive } from '../use-cases/start-redrive.js';

/**
 * Creates the controller that answers the requests about dead letters and waiting events.
 * /v1/subscriptions returns the replies.
 */
export function deliveryHandlers(requests: DeliveryRequests): Type {
  @Controller()
  class DeliveryHandlers {
    constructor(
      private readonly listWaitingEvents: ListWaitingEvents,
      private readonly findDeadLetters: FindDeadLetters,
      private readonly findDeadLetter: FindDeadLetter,
      private readonly deleteDeadLetter: DeleteDeadLetter,
      private readonly startRedrive: StartRedrive,
      private readonly resendEvents: ResendEvents,
      private readonly retryEvents: RetryEvents,
    ) {}

    @HandlesRequest(requests.waiting)
    waiting(@Payload() request: PageRequest): Promise<WaitingPage> {
      return this.listWaitingEvents.execute(request);
    }

    @HandlesRequest(requests.deadLetters)
    deadLetters(@Payload() request: PageRequest): Promise<DeadLetterPage> {
      return this.findDeadLetters.execute(request);
    }

    @HandlesRequest(requests.deadLetter)
    deadLetter(@Payload() request: DeadLetterRequest): Promise<DeadLetterWithEvent> {
      return this.findDeadLetter.execute(request);
    }

    @HandlesRequest(requests.deleteDeadLetter)
    async delete(@Payload() request: DeadLetterDeletion): Promise<{ readonly deleted: true }> {
      await this.deleteDeadLetter.execute(request);
      return { deleted: true };
    }

    @HandlesRequest(requests.redrive)
    redrive(@Payload() request: RedriveRequest): Promise<OperationState> {
      return this.startRedrive.execute(request);
    }

    @HandlesRequest(requests.countRedrive)
    countRedrive(@Payload() request: RedriveRequest): Promise<RedriveCount> {
      return this.startRedrive.count(request);
    }

    @HandlesRequest(requests.confirmRedrive)
    confirmRedrive(@Payload() request: OperationRequest): Promise<ConfirmedRedrive> {
      return this.startRedrive.confirm(request);
    }

    @HandlesRequest(requests.resend)
    resend(@Payload() request: ResendRequest): Promise<OperationState> {
      return this.resendEvents.execute(request);
    }

    @HandlesRequest(requests.retry)
    retry(@Payload() request: RetryRequest): Promise<OperationState> {
      return this.retryEvents.execute(request);
    }
  }
  return DeliveryHandlers;
}

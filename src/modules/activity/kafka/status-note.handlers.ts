import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { noteFateStatuses } from '#kafka/contracts/activity.contracts.js';
import type { StatusNote } from '#kafka/contracts/status-waits.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { StatusWaiter } from '#shared/subscriptions/waits/status-waiter.js';

/** Receives the delivery statuses that this process waits for. */
@Controller()
export class StatusNoteHandlers {
  constructor(private readonly waiter: StatusWaiter) {}

  @HandlesRequest(noteFateStatuses)
  note(@Payload() note: StatusNote): object {
    this.waiter.receive(note);
    return {};
  }
}

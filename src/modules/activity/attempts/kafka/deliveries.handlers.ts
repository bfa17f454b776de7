import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { locateDeliveries } from '#kafka/contracts/activity.contracts.js';
import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { LocateDeliveries } from '../use-cases/locate-deliveries.js';

/** Lets other modules find deliveries by their ids. */
@Controller()
export class DeliveriesHandlers {
  constructor(private readonly useCase: LocateDeliveries) {}

  @HandlesRequest(locateDeliveries)
  async locate(
    @Payload() request: RequestOf<typeof locateDeliveries>,
  ): Promise<ReplyOf<typeof locateDeliveries>> {
    return { events: await this.useCase.execute(request) };
  }
}

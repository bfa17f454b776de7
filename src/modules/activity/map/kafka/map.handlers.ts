import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { findDownstream, type Downstream } from '#kafka/contracts/activity.contracts.js';
import type { RequestOf } from '#kafka/contracts/contract.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { ADMIN } from '#kits/auth/principal.js';
import { DrawMap } from '../use-cases/draw-map.js';

/** Lets other modules ask the map. */
@Controller()
export class MapHandlers {
  constructor(private readonly drawMap: DrawMap) {}

  @HandlesRequest(findDownstream)
  downstream(@Payload() request: RequestOf<typeof findDownstream>): Promise<Downstream> {
    const { subscriptionUid, topics, subscriptionTopics } = request;
    return this.drawMap.downstream({ ...ADMIN, topics, subscriptionTopics }, subscriptionUid);
  }
}

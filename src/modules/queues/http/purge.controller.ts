import { Controller, HttpCode, Param, Post, Res } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import {
  accepted,
  acceptedHeaders,
  startedSeekSchema,
} from '#kits/subscriptions/http/operation.dto.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import type { StartedSeek } from '#model/deliveries/delivery-shapes.js';
import * as sample from '#model/samples.js';
import { PurgeQueue } from '../use-cases/purge-queue.js';

/** The route that empties a queue. */
@ApiTags('queues')
@PathExamples({ id: 'payments' })
@Controller('queues/:id')
export class PurgeController {
  constructor(private readonly purgeQueue: PurgeQueue) {}

  @Post('purge')
  @HttpCode(202)
  @RequireScope('consume')
  @Explain({
    summary: 'Empty a queue',
    description:
      'Finishes all messages from before the request, also leased ones. Dead letters stay.',
    response: {
      ...sample.operation('purge', 'queue'),
      partitions: [{ partition: 0, from: 30, to: 42 }],
    },
  })
  @ApiResponse({ status: 202, schema: startedSeekSchema, headers: acceptedHeaders })
  async purge(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<StartedSeek> {
    return accepted(reply, await this.purgeQueue.execute(principal, id));
  }
}

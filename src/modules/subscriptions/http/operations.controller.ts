import { Controller, Get, Param } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { DeclareScope } from '#lib/http/route-access.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { operationSchema, type OperationState } from '#model/deliveries/delivery-shapes.js';
import * as sample from '#model/samples.js';
import { AskDelivery } from '../use-cases/ask-delivery.js';

/** Operations, which continue after their request was answered with 202. */
@ApiTags('operations')
@PathExamples({ id: sample.operation('retry').id })
@Controller('operations')
export class OperationsController {
  constructor(private readonly askDelivery: AskDelivery) {}

  /** The scope depends on the operation, so the use case checks it. */
  @Get(':id')
  @DeclareScope()
  @OpenTo('inspect', viewOf('operation'))
  @Explain({
    summary: "Read an operation's progress",
    description:
      'Shows a resend, retry, seek, purge or flush. The `Location` of their 202 responses leads here.',
    response: {
      ...sample.operation('retry'),
      status: 'done',
      delivered: 1,
      finishedAt: sample.later,
    },
  })
  @ApiResponse({ status: 200, schema: operationSchema })
  get(@CurrentPrincipal() principal: Principal, @Param('id') id: string): Promise<OperationState> {
    return this.askDelivery.operation(principal, id);
  }
}

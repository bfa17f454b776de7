import { Controller, Get } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { Explain } from '#lib/openapi/explain.decorator.js';
import { retentionSchema, type Retention } from '../domain/retention.js';
import { GetRetention } from '../use-cases/get-retention.js';

/** How long the installation keeps payloads. */
@ApiTags('activity')
@Controller('activity/retention')
export class RetentionController {
  constructor(private readonly getRetention: GetRetention) {}

  @Get()
  @RequireScope('admin')
  @Explain({
    summary: 'Read how long payloads stay',
    description:
      'Returns the longest time for which a payload, or a part of one, can stay by the present settings, and the places that have no limit. `millrace doctor` prints it.',
    response: {
      longest: { seconds: 665_580, place: 'the events of orders' },
      unbounded: ['the dead letters of mail'],
    },
  })
  @ApiOkResponse({ schema: retentionSchema })
  get(): Promise<Retention> {
    return this.getRetention.execute();
  }
}

import { Controller, Get } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { Explain } from '#common/openapi/explain.decorator.js';
import * as sample from '#model/samples.js';
import { CurrentPrincipal } from '#shared/auth/current-principal.decorator.js';
import { OpenTo, viewOf } from '#shared/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#shared/auth/principal.js';
import { RequireScope } from '#shared/auth/require-scope.decorator.js';
import { mapSchema, type SystemMap } from '../domain/map/system-map.js';
import { DrawMap } from '../use-cases/draw-map.js';

const box = { count: 1, forTenants: false, message: null, perSecond: 2.5 };
const example: SystemMap = {
  since: sample.at,
  nodes: [
    { id: 'queue:payments', kind: 'queue', name: 'payments', state: 'healthy', ...box },
    { id: 'topic:orders', kind: 'topic', name: 'orders', state: null, ...box },
  ],
  edges: [{ from: 'topic:orders', to: 'queue:payments', perSecond: 2.5, learntFrom: 'definition' }],
  omissions: [],
};

/** Who publishes to which topic, and who reads it. */
@ApiTags('activity')
@Controller('activity/map')
export class MapController {
  constructor(private readonly drawMap: DrawMap) {}

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('map'))
  @Explain({
    summary: 'Get the map of the system',
    description:
      'Returns the topics that the key may see, with their publishers and readers, rates and states. The key must have no tenant, and no limit on subscriptions.',
    response: example,
  })
  @ApiOkResponse({ schema: mapSchema })
  get(@CurrentPrincipal() principal: Principal): Promise<SystemMap> {
    return this.drawMap.execute(principal);
  }
}

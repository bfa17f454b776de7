import { Controller, Get, HttpCode, Param, Post, Query } from '@nestjs/common';
import { ApiNoContentResponse, ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, pageOf, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import * as sample from '#model/samples.js';
import { MuteGroup } from '../use-cases/mute-group.js';
import { ShowGroups } from '../use-cases/show-groups.js';
import { groupExample, groupListSchema, GroupsQuery } from './groups.dto.js';

/** The consumer groups with which other programs read registered topics. */
@ApiTags('activity')
@PathExamples({ group: groupExample.id })
@Controller('activity/groups')
export class GroupsController {
  constructor(
    private readonly groups: ShowGroups,
    private readonly muteGroup: MuteGroup,
  ) {}

  @Get()
  @RequireScope('manage', 'read')
  @OpenTo('inspect', pageOf('consumerGroup'))
  @Explain({
    summary: 'List consumer groups with their lag and state',
    description:
      "Returns a row for each group and each registered topic that the key may see. A tenant's key, or one that is limited to subscriptions, sees none.",
    response: { ...sample.page(groupExample), total: 1, omissions: [] },
  })
  @ApiOkResponse({ schema: groupListSchema })
  list(@CurrentPrincipal() principal: Principal, @Query() query: GroupsQuery) {
    return this.groups.list(principal, query);
  }

  @Post(':group/mute')
  @HttpCode(204)
  @RequireScope('manage')
  @OpenTo('operate', viewOf('nothing'))
  @Explain({
    summary: 'Mute a consumer group',
    description:
      'The group keeps its state, but raises no alarm in any topic until you unmute it. It needs a key without limits. Percent-encode the id.',
  })
  @ApiNoContentResponse()
  mute(@CurrentPrincipal() principal: Principal, @Param('group') id: string): Promise<void> {
    return this.muteGroup.execute(principal, id, true);
  }

  @Post(':group/unmute')
  @HttpCode(204)
  @RequireScope('manage')
  @OpenTo('operate', viewOf('nothing'))
  @Explain({
    summary: 'Unmute a consumer group',
    description: 'Trouble that has begun during the mute raises its notification now.',
  })
  @ApiNoContentResponse()
  unmute(@CurrentPrincipal() principal: Principal, @Param('group') id: string): Promise<void> {
    return this.muteGroup.execute(principal, id, false);
  }
}

import { Body, Controller, Header, Param, Post } from '@nestjs/common';
import { ApiBody, ApiResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { ShowsPayloads } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import {
  DEFAULT_TOKEN_SECONDS,
  ReadTokenBody,
  readTokenSchema,
  type ReadTokenView,
} from '#kits/auth/read-token.dto.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import * as sample from '#model/samples.js';
import { IssueReadToken } from '../use-cases/issue-read-token.js';

/** Creates tokens for browsers, which cannot send a key with a stream. */
@ApiTags('streams')
@PathExamples({ id: 'live-orders' })
@Controller('streams/:id/tokens')
export class ReadTokensController {
  constructor(private readonly issueReadToken: IssueReadToken) {}

  @Post()
  @ShowsPayloads()
  @RequireScope('consume')
  @Header('cache-control', 'no-store')
  @Explain({
    summary: 'Create a read token',
    description:
      'The token lets a browser read this stream with `?access_token=` until it expires.',
    request: { expiresInSeconds: 30 },
    response: { token: 'mrt_…', expiresAt: sample.later },
  })
  @ApiBody({ type: ReadTokenBody, required: false })
  @ApiResponse({ status: 201, schema: readTokenSchema })
  async issue(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() { expiresInSeconds = DEFAULT_TOKEN_SECONDS }: ReadTokenBody,
  ): Promise<ReadTokenView> {
    const issued = await this.issueReadToken.execute(principal, id, expiresInSeconds);
    return { token: issued.token, expiresAt: issued.expiresAt.toISOString() };
  }
}

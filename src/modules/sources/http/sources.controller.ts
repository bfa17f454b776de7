import {
  Body,
  Controller,
  Delete,
  Get,
  Headers,
  HttpCode,
  Inject,
  Param,
  Post,
  Put,
  Query,
  Res,
} from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { KeyedId, SAFE_TO_REPEAT } from '#kits/auth/keyed-id.js';
import { OpenTo, pageOf, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { originOf } from '#kits/auth/sessions/browser-request.js';
import { mapPage, type Page } from '#lib/collections/paging.js';
import { DryRunQuery } from '#lib/http/dry-run-query.js';
import { EntityIdPipe } from '#lib/http/entity-id.js';
import { PageQuery } from '#lib/http/page-query.js';
import { setVersion, type Write } from '#lib/http/set-version.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { Source } from '../domain/source.js';
import { ManageSources } from '../use-cases/manage-sources.js';
import { PutSource } from '../use-cases/put-source.js';
import {
  bodyExample,
  CreateSourceBody,
  inputOf,
  refusalExample,
  refusalSchema,
  refusalView,
  SourceBody,
  sourceExample,
  SourceListQuery,
  sourceSchema,
  sourceView,
  type RefusalView,
  type SourceView,
} from './source.dto.js';

import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';

/** The REST routes for the definitions of sources. */
@ApiTags('sources')
@PathExamples({ id: 'stripe' })
@Controller('sources')
export class SourcesController {
  constructor(
    private readonly putSource: PutSource,
    private readonly sources: ManageSources,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  @Post()
  @RequireScope('manage')
  @Explain({
    summary: 'Create a source',
    description: `Without \`id\`, Millrace generates one: this is how a tenant's key creates a source. Returns 409 if the id is taken. The key also needs the right to publish to the topic. ${SAFE_TO_REPEAT}`,
    request: bodyExample,
    response: sourceExample,
  })
  @ApiResponse({ status: 201, schema: sourceSchema })
  @ApiResponse({ status: 200, schema: sourceSchema, description: 'With `dryRun`.' })
  async create(
    @CurrentPrincipal() principal: Principal,
    @Body() body: CreateSourceBody,
    @KeyedId() keyedId: string | undefined,
    @Query() { dryRun = false }: DryRunQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SourceView> {
    const options = { id: body.id, keyedId, isNew: true, dryRun };
    const { source } = await this.putSource.execute(principal, inputOf(body), options);
    return this.show(reply, source, { created: true, dryRun });
  }

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('source'))
  @Explain({
    summary: 'List sources',
    description: 'Returns the sources that the key may see.',
    response: sample.page(sourceExample),
  })
  @ApiResponse({ status: 200, schema: s.page(sourceSchema) })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Query() query: SourceListQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Page<SourceView>> {
    const page = await this.sources.list(principal, query, this.clock.now());
    return mapPage(page, (source) => sourceView(source, originOf(reply.request), this.clock.now()));
  }

  @Get(':id')
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('source'))
  @Explain({
    summary: 'Read a source',
    description: 'Returns its definition, URL and health, with an `ETag` for `If-Match`.',
    response: sourceExample,
  })
  @ApiResponse({ status: 200, schema: sourceSchema })
  async get(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SourceView> {
    return this.show(reply, await this.sources.get(principal, id));
  }

  @Put(':id')
  @RequireScope('manage')
  @Explain({
    summary: 'Create or replace a source',
    description:
      "Opens `/in/{id}` for a provider's webhooks. The key also needs the right to publish to the topic. A repeat is safe. It returns 409 unless it names the tenant that the source has.",
    request: bodyExample,
    response: sourceExample,
  })
  @ApiResponse({ status: 201, schema: sourceSchema, description: 'Created.' })
  @ApiResponse({ status: 200, schema: sourceSchema })
  async put(
    @CurrentPrincipal() principal: Principal,
    @Param('id', EntityIdPipe) id: string,
    @Body() body: SourceBody,
    @Query() { dryRun = false }: DryRunQuery,
    @Headers('if-match') ifMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SourceView> {
    const result = await this.putSource.execute(principal, inputOf(body), { id, ifMatch, dryRun });
    return this.show(reply, result.source, { created: result.created, dryRun });
  }

  @Delete(':id')
  @HttpCode(204)
  @RequireScope('manage')
  @Explain({
    summary: 'Delete a source',
    description:
      'Closes its URL, and deletes its secrets and refusals. The topic keeps its events.',
  })
  async delete(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Headers('if-match') ifMatch: string | undefined,
  ): Promise<void> {
    await this.sources.delete(principal, id, ifMatch);
  }

  @Get(':id/refusals')
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('refusal'))
  @Explain({
    summary: "List a source's last refusals",
    description:
      'Returns the last ten refused requests of each reason, newest first. A refusal appears within a second.',
    response: sample.page(refusalExample),
  })
  @ApiResponse({ status: 200, schema: s.page(refusalSchema) })
  async refusals(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() query: PageQuery,
  ): Promise<Page<RefusalView>> {
    return mapPage(await this.sources.refusals(principal, id, query), refusalView);
  }

  private show(reply: FastifyReply, source: Source, write?: Write): SourceView {
    setVersion(reply, source, write);
    return sourceView(source, originOf(reply.request), this.clock.now());
  }
}

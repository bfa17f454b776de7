import {
  Body,
  Controller,
  Delete,
  Get,
  Headers,
  Param,
  Put,
  Query,
  Res,
  Injectable,
  type PipeTransform,
} from '@nestjs/common';
import { ApiCreatedResponse, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import {
  OpenTo,
  pageOf,
  ShowsPayloads,
  viewOf,
} from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { mapPage, type Page } from '#lib/collections/paging.js';
import { KeepDigits } from '#lib/http/body-parsers.js';
import { DryRunQuery } from '#lib/http/dry-run-query.js';
import { PageQuery } from '#lib/http/page-query.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { setVersion, type Write } from '#lib/http/set-version.js';
import { withDoubles } from '#lib/json/long-numbers.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { ManageSchemas, type FoundSchema } from '../use-cases/manage-schemas.js';
import { PutSchema, type PutSchemaInput } from '../use-cases/put-schema.js';
import {
  SchemaBody,
  schemaSummaryView,
  schemaView,
  subjectSchema,
  versionSchema,
  type SchemaSummaryView,
  type SchemaView,
} from './schema.dto.js';

import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';

const MESSAGE = 'The version must be a positive integer.';

/** Parses a version number in the path. */
@Injectable()
class VersionPipe implements PipeTransform<string, number> {
  /** @throws RequestInvalid */
  transform(text: string): number {
    if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
    throw new RequestInvalid(MESSAGE, [{ path: 'version', message: MESSAGE }]);
  }
}

const show = (reply: FastifyReply, found: FoundSchema, write?: Write): SchemaView => {
  setVersion(reply, found.subject, write);
  return schemaView(found);
};

const compatibility = 'BACKWARD_LENIENT';
const schema = { type: 'object', required: ['total'], properties: { total: { type: 'number' } } };
const description = 'A customer has placed an order.';
const examples = [{ total: 42 }];
const subject = {
  uid: sample.uid,
  type: sample.event.type,
  newestVersion: 1,
  compatibility,
  description,
  deprecated: false,
  exampleCount: 1,
};
const versionExample = {
  ...subject,
  topic: 'orders',
  version: 1,
  schema,
  examples,
  createdAt: sample.at,
  checking: 'check',
  notice: 'Millrace rejects no events, and counts faults …',
};

/** The catalogue of a topic's event types, with their JSON Schemas. */
@ApiTags('catalog')
@PathExamples({ topic: 'orders', type: 'order.created', version: 1 })
@Controller('topics/:topic/schemas')
export class SchemasController {
  constructor(
    private readonly putSchema: PutSchema,
    private readonly schemas: ManageSchemas,
  ) {}

  @Get()
  @RequireScope('consume', 'manage')
  @OpenTo('inspect', pageOf('eventType'))
  @Explain({
    summary: 'List the event types of a topic',
    description:
      'Returns the description of each type, and the newest version number of its schema.',
    response: sample.page(subject),
  })
  @ApiResponse({ status: 200, schema: s.page(subjectSchema) })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Query() { limit, cursor }: PageQuery,
  ): Promise<Page<SchemaSummaryView>> {
    const page = await this.schemas.list(principal, topic, limit, cursor);
    return mapPage(page, schemaSummaryView);
  }

  @Get(':type')
  @RequireScope('consume', 'manage')
  @OpenTo('inspect', viewOf('eventType'))
  @ShowsPayloads()
  @Explain({
    summary: 'Read an event type',
    description: 'Returns its description, its examples and the newest version of its schema.',
    response: versionExample,
  })
  @ApiResponse({ status: 200, schema: versionSchema })
  async newest(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Param('type') type: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SchemaView> {
    return show(reply, await this.schemas.get(principal, topic, type));
  }

  @Get(':type/:version')
  @RequireScope('consume', 'manage')
  @OpenTo('inspect', viewOf('eventType'))
  @ShowsPayloads()
  @Explain({
    summary: 'Read a version of a schema',
    description: 'Versions are numbered from 1, and their schemas never change.',
    response: versionExample,
  })
  @ApiResponse({ status: 200, schema: versionSchema })
  async read(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Param('type') type: string,
    @Param('version', VersionPipe) version: number,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SchemaView> {
    return show(reply, await this.schemas.get(principal, topic, type, version));
  }

  @Put(':type')
  @KeepDigits()
  @RequireScope('manage')
  @Explain({
    summary: 'Register an event type or its schema',
    description:
      'Omitted fields keep their values. Only a changed schema becomes the next version. Millrace checks events only if the topic has `checkSchemas` or a stricter setting; `checking` shows which.',
    request: { description, schema, compatibility, examples },
    response: versionExample,
  })
  @ApiCreatedResponse({ schema: versionSchema, description: 'The type or the version is new.' })
  @ApiResponse({ status: 200, schema: versionSchema })
  async put(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Param('type') type: string,
    @Body() body: SchemaBody,
    @Query() { dryRun }: DryRunQuery,
    @Headers('if-match') ifMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SchemaView> {
    // Only the examples are payloads. The validator calculates with a schema's numbers.
    const request = { ...body, schema: withDoubles(body.schema) };
    return this.store(principal, { topic, type, ...request, ifMatch, dryRun }, reply);
  }

  @Put(':type/:version')
  @RequireScope('manage')
  @Explain({
    summary: 'Register a schema under a version',
    description: 'The version must be the next one, or already contain this schema.',
    request: { schema, compatibility },
    response: versionExample,
  })
  @ApiResponse({ status: 201, schema: versionSchema, description: 'A new version was created.' })
  @ApiResponse({ status: 200, schema: versionSchema })
  async putVersion(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Param('type') type: string,
    @Param('version', VersionPipe) version: number,
    @Body() body: SchemaBody,
    @Query() { dryRun }: DryRunQuery,
    @Headers('if-match') ifMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SchemaView> {
    return this.store(principal, { topic, type, ...body, version, ifMatch, dryRun }, reply);
  }

  @Delete(':type')
  @RequireScope('manage')
  @Explain({
    summary: 'Delete an event type',
    description:
      'Removes it from the catalogue, with all versions of its schema. Events and filters stay.',
  })
  @Responds({ status: 204 })
  async delete(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Param('type') type: string,
    @Headers('if-match') ifMatch: string | undefined,
  ): Promise<void> {
    await this.schemas.delete(principal, topic, type, ifMatch);
  }

  private async store(
    principal: Principal,
    input: PutSchemaInput,
    reply: FastifyReply,
  ): Promise<SchemaView> {
    const { created, ...found } = await this.putSchema.execute(principal, input);
    return show(reply, found, { created, dryRun: input.dryRun });
  }
}

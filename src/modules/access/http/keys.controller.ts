import { Body, Controller, Delete, Get, Header, Inject, Param, Post, Query } from '@nestjs/common';
import { ApiCreatedResponse, ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { mapPage, type Page } from '#lib/collections/paging.js';
import { PageQuery } from '#lib/http/page-query.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { KeyStore } from '../persistence/key.store.js';
import { ManageKeys } from '../use-cases/manage-keys.js';
import {
  createdKeySchema,
  CreateKeyBody,
  keySchema,
  keyView,
  type CreatedKeyView,
  type KeyView,
} from './key.dto.js';

import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';

const rights = { id: 'shop', scopes: ['publish'], topics: ['orders'] };
const keyExample = {
  uid: sample.uid,
  ...rights,
  subscriptions: null,
  publishTopics: null,
  tenant: null,
  sqs: false,
  status: 'active',
  createdAt: sample.at,
  createdBy: 'ada@example.com',
  expiresAt: null,
  lastUsedAt: sample.later,
};

/** API keys. Requires `admin`, because a key that creates keys could give itself any right. */
@ApiTags('access')
@PathExamples({ id: 'shop' })
@Controller('keys')
export class KeysController {
  constructor(
    private readonly keys: ManageKeys,
    private readonly store: KeyStore,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  @Post()
  @RequireScope('admin')
  @Header('cache-control', 'no-store')
  @Explain({
    summary: 'Create a key',
    description:
      'Only this response contains the key. Scopes select its actions; `topics`, `subscriptions` and `tenant` limit its reach. A key that expires can only create keys that expire no later.',
    request: rights,
    response: { ...keyExample, lastUsedAt: null, key: 'mr_…' },
  })
  @ApiCreatedResponse({ schema: createdKeySchema })
  async create(
    @CurrentPrincipal() principal: Principal,
    @Body() body: CreateKeyBody,
  ): Promise<CreatedKeyView> {
    const { record, key, secretAccessKey } = await this.keys.create(principal, {
      id: body.id,
      expiresAt: body.expiresAt ?? null,
      scopes: body.scopes,
      topics: body.topics ?? null,
      subscriptions: body.subscriptions ?? null,
      publishTopics: body.publishTopics ?? null,
      tenant: body.tenant ?? null,
      sqs: body.sqs ?? false,
    });
    const credentials = secretAccessKey === null ? {} : { accessKeyId: record.id, secretAccessKey };
    return { ...keyView(record, this.clock.now()), key, ...credentials };
  }

  @Get()
  @RequireScope('admin')
  @Explain({
    summary: 'List keys',
    description: 'Returns the rights of each key, sorted by id, but not the keys themselves.',
    response: sample.page(keyExample),
  })
  @ApiOkResponse({ schema: s.page(keySchema) })
  async list(@Query() { limit, cursor }: PageQuery): Promise<Page<KeyView>> {
    return mapPage(await this.keys.list(limit, cursor), (key) => keyView(key, this.clock.now()));
  }

  @Get(':id')
  @RequireScope('admin')
  @Explain({
    summary: "Read a key's rights",
    description:
      'Returns scopes, limits, expiry and last use. To change a key, create another key.',
    response: keyExample,
  })
  @ApiOkResponse({ schema: keySchema })
  async read(@Param('id') id: string): Promise<KeyView> {
    return keyView(await this.keys.get(id), this.clock.now());
  }

  @Delete(':id')
  @RequireScope('admin')
  @Explain({
    summary: 'Revoke a key',
    description:
      'The key, its read tokens and its sessions stop working in all processes within a second.',
  })
  @Responds({ status: 204 })
  async revoke(@CurrentPrincipal() principal: Principal, @Param('id') id: string): Promise<void> {
    await this.store.remove(principal, id);
  }
}

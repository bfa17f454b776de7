import {
  Body,
  Controller,
  Delete,
  Get,
  Headers,
  HttpCode,
  Inject,
  Optional,
  Param,
  Patch,
  Post,
  Put,
  Query,
  Res,
} from '@nestjs/common';
import { ApiConsumes, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { KeyedId, SAFE_TO_REPEAT } from '#kits/auth/keyed-id.js';
import { OpenTo, pageOf, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import { hasScope, requireScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { mapPage, type Page } from '#lib/collections/paging.js';
import { DEV_MODE } from '#lib/config/dev-mode.js';
import { ExactNumbers } from '#lib/http/body-parsers.js';
import { DryRunQuery } from '#lib/http/dry-run-query.js';
import { EntityIdPipe } from '#lib/http/entity-id.js';
import { setVersion, type Write } from '#lib/http/set-version.js';
import * as s from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import * as sample from '#model/samples.js';
import {
  definitionExample,
  subscriptionExample,
  subscriptionSchema,
  type SubscriptionView,
} from '#model/subscriptions/subscription-shapes.js';
import { compareQueue, comparisonSchema, type Comparison } from '../domain/comparison.js';
import { neverHad } from '../domain/former-settings.js';
import { queueDefaults } from '../domain/queue-definition.js';
import type { Subscription } from '../domain/subscription.js';
import { SubscriptionViews } from '../kinds/subscription-views.js';
import { ChangeSubscription } from '../use-cases/change-subscription.js';
import { DeleteSubscription } from '../use-cases/delete-subscription.js';
import { ReadSubscriptions } from '../use-cases/read-subscriptions.js';
import {
  CreateSubscriptionBody,
  DeleteSubscriptionQuery,
  PatchSubscriptionBody,
  PutSubscriptionBody,
  SubscriptionListQuery,
} from './subscription.dto.js';

/** The REST routes for subscription definitions. */
@ApiTags('subscriptions')
@PathExamples({ id: 'mail' })
@Controller('subscriptions')
export class SubscriptionsController {
  constructor(
    private readonly subscriptions: ReadSubscriptions,
    private readonly changeSubscription: ChangeSubscription,
    private readonly deleteSubscription: DeleteSubscription,
    private readonly views: SubscriptionViews,
    @Optional() @Inject(DEV_MODE) private readonly isDevelopment: boolean = false,
  ) {}

  @Post()
  @ExactNumbers()
  @RequireScope('manage')
  @Explain({
    summary: 'Create a subscription',
    description: `Subscribes to a topic as a stream, queue, webhook or batch. By default, it gets only events from now on. Without \`id\`, Millrace generates one. Returns 409 if the id is taken. ${SAFE_TO_REPEAT}`,
    request: { id: 'mail', ...definitionExample },
    response: subscriptionExample,
  })
  @ApiResponse({ status: 201, schema: subscriptionSchema })
  @ApiResponse({ status: 200, schema: subscriptionSchema, description: 'With `dryRun`.' })
  async create(
    @CurrentPrincipal() principal: Principal,
    @Body() body: CreateSubscriptionBody,
    @KeyedId() keyedId: string | undefined,
    @Query() { dryRun = false }: DryRunQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SubscriptionView> {
    const subscription = await this.changeSubscription.createOnce(principal, keyedId, body, dryRun);
    return this.show(reply, subscription, { created: true, dryRun });
  }

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('subscription'))
  @Explain({
    summary: 'List subscriptions',
    description:
      'Returns the subscriptions that the key may see, sorted by id. All conditions of the query must hold.',
    response: sample.page(subscriptionExample),
  })
  @ApiResponse({ status: 200, schema: s.page(subscriptionSchema) })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Query() query: SubscriptionListQuery,
  ): Promise<Page<SubscriptionView>> {
    const page = await this.subscriptions.list(principal, query);
    return mapPage(page, (subscription) => this.views.show(subscription));
  }

  @Get(':id')
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('subscription'))
  @Explain({
    summary: 'Read a subscription',
    description: 'Returns its definition, status and health, with an `ETag` for `If-Match`.',
    response: subscriptionExample,
  })
  @ApiResponse({ status: 200, schema: subscriptionSchema })
  async get(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SubscriptionView> {
    return this.show(reply, await this.subscriptions.get(principal, id));
  }

  @Post(':id/compare')
  @ExactNumbers()
  @RequireScope('manage', 'consume')
  @Explain({
    summary: 'Compare a queue with a definition',
    description:
      'Says how the queue differs from the given fields, and changes nothing. Clients call it before they use a queue. The scope `consume` shows no filter and no transform.',
    request: { queue: { leaseSeconds: 60 } },
    response: {
      topic: 'orders',
      tenant: null,
      conflict: null,
      warning: null,
      refusal: null,
      patch: null,
      priorities: false,
      isDevelopment: false,
    },
  })
  @Responds({ status: 200, schema: comparisonSchema })
  async compare(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: PatchSubscriptionBody,
  ): Promise<Comparison> {
    const subscription = await this.subscriptions.get(principal, id);
    const found = this.views.show(subscription);
    if (found.kind !== 'queue') requireScope(principal, 'manage');
    const tenant = principal.tenant === null ? found.tenant : null;
    const { isDevelopment } = this;
    const { filter, transform, queue } = body;
    const ordering = queue?.ordering === null ? queueDefaults.ordering : queue?.ordering;
    // A member of another group is refused when it joins, and no update would be the cure.
    const group = subscription.kind === 'queue' ? subscription.settings.consumerGroup : null;
    const isStranger = (body.queue?.consumerGroup ?? group) !== group;
    const lacking = isStranger ? [] : neverHad(subscription, { ordering, filter, transform });
    const compared = compareQueue(found, body, hasScope(principal, 'manage'), lacking);
    return { ...compared, tenant, priorities: found.queue?.priorities === true, isDevelopment };
  }

  @Put(':id')
  @ExactNumbers()
  @RequireScope('manage')
  @Explain({
    summary: 'Create or replace a subscription',
    description:
      'A repeat is safe: PUT never moves a position, rotates a secret or ends a pause. It returns 409 unless it names the tenant that the subscription has.',
    request: definitionExample,
    response: subscriptionExample,
  })
  @ApiResponse({ status: 201, schema: subscriptionSchema, description: 'Created.' })
  @ApiResponse({ status: 200, schema: subscriptionSchema })
  async put(
    @CurrentPrincipal() principal: Principal,
    @Param('id', EntityIdPipe) id: string,
    @Body() body: PutSubscriptionBody,
    @Query() { dryRun = false }: DryRunQuery,
    @Headers('if-match') ifMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SubscriptionView> {
    const result = await this.changeSubscription.put(principal, id, body, { ifMatch, dryRun });
    return this.show(reply, result.subscription, { created: result.created, dryRun });
  }

  @Patch(':id')
  @ExactNumbers()
  @RequireScope('manage')
  @Explain({
    summary: 'Change a subscription',
    description: 'Applies a JSON merge patch. Omitted fields keep their values.',
    request: { webhook: { timeoutSeconds: 10 } },
    response: subscriptionExample,
  })
  @ApiConsumes('application/merge-patch+json', 'application/json')
  @ApiResponse({ status: 200, schema: subscriptionSchema })
  async patch(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: PatchSubscriptionBody,
    @Query() { dryRun = false }: DryRunQuery,
    @Headers('if-match') ifMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SubscriptionView> {
    const changed = await this.changeSubscription.patch(principal, id, body, { ifMatch, dryRun });
    return this.show(reply, changed, { dryRun });
  }

  @Delete(':id')
  @HttpCode(204)
  @RequireScope('manage')
  @Explain({
    summary: 'Delete a subscription',
    description:
      'Also deletes its positions, gaps and dead letters. The topic keeps its events. A batch subscription first writes the events that it has collected.',
  })
  async delete(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() { force }: DeleteSubscriptionQuery,
    @Headers('if-match') ifMatch: string | undefined,
  ): Promise<void> {
    await this.deleteSubscription.execute(principal, id, { ifMatch, force });
  }

  private show(reply: FastifyReply, subscription: Subscription, write?: Write): SubscriptionView {
    setVersion(reply, subscription, write);
    return this.views.show(subscription);
  }
}

import { Body, Controller, Delete, Get, Param, Patch, Post, Query } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { KeyedId, SAFE_TO_REPEAT } from '#kits/auth/keyed-id.js';
import { maxEndpointsOf } from '#kits/auth/portal-tokens.js';
import { PortalRoute } from '#kits/auth/portal/portal-route.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { mapPage } from '#lib/collections/paging.js';
import { PageQuery } from '#lib/http/page-query.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import * as sample from '#model/samples.js';
import type { Subscription } from '../domain/subscription.js';
import { WebhookDefinitions } from '../kinds/webhook-definitions.js';
import { ChangeStatus } from '../use-cases/change-status.js';
import { ChangeSubscription } from '../use-cases/change-subscription.js';
import { CheckEventTypes } from '../use-cases/check-event-types.js';
import { DeleteSubscription } from '../use-cases/delete-subscription.js';
import { ReadSubscriptions } from '../use-cases/read-subscriptions.js';
import {
  CreateEndpointBody,
  editOfEndpoint,
  endpointExample,
  endpointPageSchema,
  endpointSchema,
  endpointView,
  inputOfEndpoint,
  PatchEndpointBody,
  type EndpointPageView,
  type EndpointView,
} from './portal-endpoint.dto.js';

const { url, name, eventTypes } = endpointExample;

/** A customer's endpoints: the webhooks of its tenant on the topics of the portal. */
@ApiTags('portal')
@PathExamples({ id: endpointExample.id })
@Controller('portal/endpoints')
export class PortalEndpointsController {
  constructor(
    private readonly subscriptions: ReadSubscriptions,
    private readonly changeSubscription: ChangeSubscription,
    private readonly deleteSubscription: DeleteSubscription,
    private readonly changeStatus: ChangeStatus,
    private readonly checkEventTypes: CheckEventTypes,
    private readonly tenants: TenantDirectory,
    private readonly webhooks: WebhookDefinitions,
  ) {}

  @Get()
  @PortalRoute()
  @Explain({
    summary: 'List endpoints',
    description: "Returns the tenant's webhooks on the topics of the portal, sorted by id.",
    response: { ...sample.page(endpointExample), maxEndpoints: 20 },
  })
  @ApiResponse({ status: 200, schema: endpointPageSchema })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Query() query: PageQuery,
  ): Promise<EndpointPageView> {
    const page = await this.subscriptions.list(principal, { ...query, kind: 'webhook' });
    const maxEndpoints = maxEndpointsOf(this.tenants.get(principal.tenant));
    return { ...mapPage(page, (each) => this.show(principal, each)), maxEndpoints };
  }

  @Post()
  @PortalRoute()
  @Explain({
    summary: 'Add an endpoint',
    description: `Creates a webhook with the default settings. It gets events from now on, from all present and future topics of the portal. ${SAFE_TO_REPEAT}`,
    request: { url, name, eventTypes },
    response: endpointExample,
  })
  @ApiResponse({ status: 201, schema: endpointSchema })
  async create(
    @CurrentPrincipal() principal: Principal,
    @Body() body: CreateEndpointBody,
    @KeyedId() keyedId: string | undefined,
  ): Promise<EndpointView> {
    const input = inputOfEndpoint(body);
    await this.checkEventTypes.execute(body.eventTypes ?? []);
    return this.show(
      principal,
      await this.changeSubscription.createOnce(principal, keyedId, input, false),
    );
  }

  @Get(':id')
  @PortalRoute()
  @Explain({
    summary: 'Read an endpoint',
    description: 'Returns its URL, event types and status.',
    response: endpointExample,
  })
  @ApiResponse({ status: 200, schema: endpointSchema })
  async get(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
  ): Promise<EndpointView> {
    return this.show(principal, await this.subscriptions.get(principal, id));
  }

  @Patch(':id')
  @PortalRoute()
  @Explain({
    summary: 'Change an endpoint',
    description: 'A new URL applies from the next attempt, and new event types to new events.',
    request: { eventTypes },
    response: endpointExample,
  })
  @ApiResponse({ status: 200, schema: endpointSchema })
  async change(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: PatchEndpointBody,
  ): Promise<EndpointView> {
    const edit = editOfEndpoint(principal, body);
    if (body.eventTypes)
      await this.checkEventTypes.execute(
        body.eventTypes,
        await this.subscriptions.get(principal, id),
      );
    return this.show(principal, await this.changeSubscription.replace(principal, id, edit));
  }

  @Delete(':id')
  @PortalRoute()
  @Explain({
    summary: 'Delete an endpoint',
    description: 'Its undelivered events and its deliveries go with it.',
  })
  @Responds({ status: 204 })
  delete(@CurrentPrincipal() principal: Principal, @Param('id') id: string): Promise<void> {
    return this.deleteSubscription.execute(principal, id);
  }

  @Post(':id/pause')
  @PortalRoute()
  @Explain({
    summary: 'Pause an endpoint',
    description: 'Its events wait, as long as their topic keeps them.',
    response: { ...endpointExample, status: 'paused' },
  })
  @Responds({ status: 200, schema: endpointSchema })
  async pause(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
  ): Promise<EndpointView> {
    return this.show(principal, await this.changeStatus.pause(principal, id));
  }

  @Post(':id/resume')
  @PortalRoute()
  @Explain({
    summary: 'Resume an endpoint',
    description: 'A paused or disabled endpoint continues where it has stopped.',
    response: endpointExample,
  })
  @Responds({ status: 200, schema: endpointSchema })
  async resume(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
  ): Promise<EndpointView> {
    return this.show(principal, await this.changeStatus.resume(principal, id));
  }

  private show(principal: Principal, subscription: Subscription): EndpointView {
    return endpointView(principal, subscription, this.webhooks);
  }
}

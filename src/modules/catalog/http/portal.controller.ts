import { Controller, Get, Param, Post } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import {
  portalTestExample,
  portalTestSchema,
  portalTestView,
  type PortalTestView,
} from '#kits/auth/portal/failure.dto.js';
import { PortalRoute } from '#kits/auth/portal/portal-route.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { ANY_TYPE, type SubjectSummary } from '../domain/event-schema.js';
import { ManageSchemas } from '../use-cases/manage-schemas.js';
import { SendExample } from '../use-cases/send-example.js';
import {
  eventTypeSchema,
  eventTypesSchema,
  eventTypeSummaryView,
  type EventTypesView,
  type EventTypeView,
} from './portal.dto.js';

import * as sample from '#model/samples.js';
import { isOpenToCustomer } from '#model/subscriptions/webhook-settings.js';

/** Nobody can choose from more. */
const MAX_TYPES_OF_TOPIC = 5_000;

const example = {
  type: 'order.created',
  description: 'A customer has placed an order.',
  deprecated: false,
  hasExample: true,
};

/** The catalogue of event types, for customers. */
@ApiTags('portal')
@PathExamples({ id: `sub-${sample.uid}`, type: example.type })
@Controller('portal')
export class PortalCatalogueController {
  constructor(
    private readonly schemas: ManageSchemas,
    private readonly sendExample: SendExample,
    private readonly webhooks: SubscriptionDirectory<'webhook'>,
  ) {}

  @Get('event-types')
  @PortalRoute()
  @Explain({
    summary: 'List event types',
    description: `Returns the event types of the portal's topics, up to ${MAX_TYPES_OF_TOPIC} of each.`,
    response: { data: [example] },
  })
  @ApiResponse({ status: 200, schema: eventTypesSchema })
  async list(@CurrentPrincipal() principal: Principal): Promise<EventTypesView> {
    const byType = new Map<string, SubjectSummary>();
    for (const topic of principal.topics ?? []) {
      const page = await this.schemas.list(principal, topic, MAX_TYPES_OF_TOPIC, undefined);
      for (const subject of page.data) {
        const known = byType.get(subject.type);
        if (!known || (known.exampleCount === 0 && subject.exampleCount > 0))
          byType.set(subject.type, subject);
      }
    }
    byType.delete(ANY_TYPE);
    return {
      data: [...byType.keys()].sort().map((type) => eventTypeSummaryView(byType.get(type)!)),
    };
  }

  @Get('event-types/:type')
  @PortalRoute()
  @Explain({
    summary: 'Read an event type',
    description: 'Returns its description, its newest schema and its examples.',
    response: { ...example, schema: { type: 'object' }, examples: [sample.order] },
  })
  @ApiResponse({ status: 200, schema: eventTypeSchema })
  async get(
    @CurrentPrincipal() principal: Principal,
    @Param('type') type: string,
  ): Promise<EventTypeView> {
    const topic = await this.schemas.topicWith(principal, type);
    const { subject, version } = await this.schemas.get(principal, topic, type);
    const { examples } = subject;
    const summary = eventTypeSummaryView({ ...subject, exampleCount: examples.length });
    return { ...summary, schema: version?.schema ?? null, examples };
  }

  @Post('endpoints/:id/test/:type')
  @PortalRoute()
  @Explain({
    summary: "Test an endpoint with a type's example",
    description: 'Sends the first example at once, and returns the result. It is not retried.',
    response: portalTestExample,
  })
  @Responds({ status: 200, schema: portalTestSchema })
  async test(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Param('type') type: string,
  ): Promise<PortalTestView> {
    const { settings } = await this.webhooks.requireVisible(principal, id);
    const test = await this.sendExample.execute(principal, id, type);
    return portalTestView(test, isOpenToCustomer(settings));
  }
}

import { Controller, Get, Param, Query } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, pageOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import type { EventInTopic } from '#model/deliveries/delivery-shapes.js';
import * as sample from '#model/samples.js';
import { ListAttempts, type AttemptPage } from '../use-cases/list-attempts.js';
import {
  attemptExample,
  attemptPageSchema,
  filterOf,
  SubscriptionAttemptsQuery,
  TenantAttemptsQuery,
} from './attempt.dto.js';
import { DeliveryAttemptsQuery } from './delivery.dto.js';

function eventOf({
  topic,
  partition,
  offset,
}: SubscriptionAttemptsQuery): EventInTopic | undefined {
  if (partition !== undefined && offset !== undefined) return { topic, partition, offset };
  if ((topic ?? partition ?? offset) === undefined) return undefined;
  throw new RequestInvalid('To select an event, set both partition and offset.');
}

const page = {
  ...sample.page({ subscription: 'mail', ...attemptExample }),
  completeSince: sample.at,
};

/** The attempt log. */
@PathExamples({ id: 'mail', deliveryId: sample.messageId })
@Controller()
export class AttemptsController {
  constructor(private readonly listAttempts: ListAttempts) {}

  @Get('subscriptions/:id/attempts')
  @ApiTags('subscriptions')
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('attempt'))
  @Explain({
    summary: 'List attempts',
    description:
      'Returns the attempts of a webhook, a queue or a batch subscription, newest first: one item per event and attempt. An attempt appears some seconds after its end. A stream has none. A search by `type`, `eventId` or `messageId` reads a limited part: repeat it with `cursor` until `nextCursor` is null.',
    response: page,
  })
  @ApiResponse({ status: 200, schema: attemptPageSchema })
  list(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Query() query: SubscriptionAttemptsQuery,
  ): Promise<AttemptPage> {
    const caller = { principal, gone };
    return this.listAttempts.ofSubscription(caller, id, filterOf(query), eventOf(query));
  }

  @Get('activity/attempts')
  @ApiTags('activity')
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('attempt'))
  @Explain({
    summary: "List a tenant's attempts",
    description:
      "Returns the attempts of all webhooks of a tenant, newest first. It selects and searches like a subscription's list.",
    response: page,
  })
  @ApiResponse({ status: 200, schema: attemptPageSchema })
  listOfTenant(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Query() query: TenantAttemptsQuery,
  ): Promise<AttemptPage> {
    return this.listAttempts.ofTenant({ principal, gone }, query.tenant, filterOf(query));
  }

  @Get('subscriptions/:id/deliveries/:deliveryId/attempts')
  @ApiTags('subscriptions')
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('attempt'))
  @Explain({
    summary: 'List the attempts of a delivery',
    description:
      "Returns the attempts of a webhook's delivery or a queue's job, newest first. It takes a message id, or the publisher's own id with `source` and `tenant`.",
    response: page,
  })
  @ApiResponse({ status: 200, schema: attemptPageSchema })
  listOfDelivery(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('deliveryId') deliveryId: string,
    @Query() { limit, cursor, ...query }: DeliveryAttemptsQuery,
  ): Promise<AttemptPage> {
    const name = { ...query, id: deliveryId };
    return this.listAttempts.ofDelivery({ principal, gone }, id, name, { limit, cursor });
  }
}

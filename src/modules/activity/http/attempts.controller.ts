import { Controller, Get, Param, Query, Res } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { writeEvent } from '#common/events/codec/write-event.js';
import { ClientGone } from '#common/http/client-gone.decorator.js';
import { RequestInvalid } from '#common/http/request-errors.js';
import { JsonWriter } from '#common/json/json-writer.js';
import { Explain, PathExamples } from '#common/openapi/explain.decorator.js';
import { Quotas } from '#common/quota/quotas.js';
import type { EventInTopic } from '#kafka/contracts/delivery-shapes.js';
import * as sample from '#kafka/contracts/samples.js';
import { HIDDEN_VALUE } from '#kafka/contracts/webhook-settings.js';
import { CurrentPrincipal } from '#shared/auth/current-principal.decorator.js';
import { holderOf } from '#shared/auth/holder.js';
import type { Principal } from '#shared/auth/principal.js';
import { RequireScope } from '#shared/auth/require-scope.decorator.js';
import { GetDelivery, type Delivery } from '../use-cases/attempts/get-delivery.js';
import { ListAttempts, type AttemptPage } from '../use-cases/attempts/list-attempts.js';
import {
  attemptExample,
  attemptPageSchema,
  chosenEvent,
  DeliveryQuery,
  deliverySchema,
  filterOf,
  SubscriptionAttemptsQuery,
  TenantAttemptsQuery,
} from './attempt.dto.js';

function eventOf({
  topic,
  partition,
  offset,
}: SubscriptionAttemptsQuery): EventInTopic | undefined {
  if (partition !== undefined && offset !== undefined) return { topic, partition, offset };
  if ((topic ?? partition ?? offset) === undefined) return undefined;
  throw new RequestInvalid('To select an event, set both partition and offset.');
}

/** The payload keeps its exact bytes, so long numbers keep their digits. */
function bodyOf({ event, ...others }: Delivery): Buffer {
  const out = new JsonWriter();
  out.text(`${JSON.stringify(others).slice(0, -1)},"event":`);
  if (event === null) out.ascii('null');
  else writeEvent(out, event);
  out.ascii('}');
  return out.take();
}

const { type, eventId, messageId } = attemptExample;
const position = { partition: attemptExample.partition, offset: attemptExample.offset };
const page = {
  ...sample.page({ subscription: 'mail', ...attemptExample }),
  completeSince: sample.at,
};
const body = JSON.stringify({ type, timestamp: sample.at, data: sample.order });

/** The attempt log. */
@PathExamples({ id: 'mail', ...position })
@Controller()
export class AttemptsController {
  constructor(
    private readonly listAttempts: ListAttempts,
    private readonly getDelivery: GetDelivery,
    private readonly quotas: Quotas,
  ) {}

  @Get('subscriptions/:id/attempts')
  @ApiTags('subscriptions')
  @RequireScope('manage')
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

  @Get('subscriptions/:id/deliveries/:partition/:offset')
  @ApiTags('subscriptions')
  @RequireScope('manage')
  @Explain({
    summary: 'Read a delivery',
    description:
      "Returns an event that a webhook has attempted, with its attempts and its request. The event comes from the topic. The request is rebuilt from the webhook's present settings, without secret values.",
    response: {
      subscription: 'mail',
      type,
      eventId,
      messageId,
      ...position,
      expired: false,
      request: {
        rebuilt: true,
        method: 'POST',
        url: 'https://example.com/hooks',
        headers: [
          { name: 'webhook-id', value: messageId },
          { name: 'webhook-signature', value: HIDDEN_VALUE },
        ],
        body,
        bodyEncoding: 'utf8',
        bodyBytes: body.length,
        bodyTruncated: false,
      },
      attempts: [attemptExample],
      event: sample.event,
    },
  })
  @ApiResponse({ status: 200, schema: deliverySchema })
  async delivery(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('partition') partition: number,
    @Param('offset') offset: number,
    @Query() { topic }: DeliveryQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const chosen = { ...chosenEvent(partition, offset), topic };
    const found = await this.quotas.scan(holderOf(principal), gone, () =>
      this.getDelivery.execute(principal, id, chosen),
    );
    await reply.type('application/json; charset=utf-8').send(bodyOf(found));
  }
}

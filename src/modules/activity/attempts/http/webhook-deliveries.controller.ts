import { Controller, Get, Param, Query, Res } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { holderOf } from '#kits/auth/holder.js';
import {
  OpenTo,
  pageOf,
  ShowsPayloads,
  viewOf,
} from '#kits/auth/narrow-scopes/open-to.decorator.js';
import { hasAnyScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Quotas } from '#lib/quota/quotas.js';
import * as sample from '#model/samples.js';
import { HIDDEN_VALUE } from '#model/subscriptions/webhook-settings.js';
import { GetDelivery } from '../use-cases/get-delivery.js';
import { ListDeliveries } from '../use-cases/list-deliveries.js';
import { attemptExample } from './attempt.dto.js';
import {
  deliveryJson,
  deliveryPageSchema,
  DeliveryQuery,
  deliverySchema,
  WebhookDeliveriesQuery,
} from './delivery.dto.js';

const { type, eventId, messageId, partition, offset, error } = attemptExample;
const example = {
  id: messageId,
  eventId,
  source: sample.event.source,
  tenant: null,
  type,
  key: null,
  topic: 'orders',
  partition,
  offset,
  state: 'retrying',
  reason: null,
  attempts: 1,
  createdAt: sample.at,
  startedAt: sample.at,
  finishedAt: null,
  nextAttemptAt: sample.later,
  error,
  data: sample.order,
};
const body = JSON.stringify({ type, timestamp: sample.at, data: sample.order });

/** A webhook's deliveries. */
@ApiTags('subscriptions')
@PathExamples({ id: 'mail', deliveryId: sample.messageId })
@Controller('subscriptions/:id/deliveries')
export class WebhookDeliveriesController {
  constructor(
    private readonly listDeliveries: ListDeliveries,
    private readonly getDelivery: GetDelivery,
    private readonly quotas: Quotas,
  ) {}

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('delivery'))
  @ShowsPayloads()
  @Explain({
    summary: "List a webhook's deliveries",
    description:
      'Returns up to 100 deliveries, newest first. A list of unfinished or dead ones, or of a failure group, begins with the oldest of each partition instead. Each request reads a limited part: repeat it with `cursor` until `nextCursor` is null.',
    response: { ...sample.page(example), isPartial: false },
  })
  @ApiResponse({ status: 200, schema: deliveryPageSchema })
  async list(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') endpoint: string,
    @Query() query: WebhookDeliveriesQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const { data, ...rest } = await this.quotas.scan(holderOf(principal), gone, () =>
      this.listDeliveries.execute(principal, { ...query, endpoint }),
    );
    const items = data.map((each) =>
      deliveryJson(each, hasAnyScope(principal, 'consume', 'browse')),
    );
    await reply.type(JSON_BODY).send(`{"data":[${items.join()}],${JSON.stringify(rest).slice(1)}`);
  }

  @Get(':deliveryId')
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('delivery'))
  @ShowsPayloads()
  @Explain({
    summary: 'Read a delivery',
    description:
      "Takes a message id, or the publisher's own id with `source` and `tenant`. Of duplicates, the newest counts, unless `partition` and `offset` name one. The request is rebuilt from the webhook's present settings, without secret values.",
    response: {
      ...example,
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
      event: sample.event,
    },
  })
  @ApiResponse({ status: 200, schema: deliverySchema })
  async get(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('deliveryId') deliveryId: string,
    @Query() query: DeliveryQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const found = await this.quotas.scan(holderOf(principal), gone, () =>
      this.getDelivery.byId(principal, id, { ...query, id: deliveryId }),
    );
    await reply
      .type(JSON_BODY)
      .send(deliveryJson(found, hasAnyScope(principal, 'consume', 'browse')));
  }
}

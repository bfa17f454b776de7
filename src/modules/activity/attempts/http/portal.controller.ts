import { Controller, Get, Param, Query } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { idKey, type StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { holderOf } from '#kits/auth/holder.js';
import { OpaqueIds } from '#kits/auth/portal/opaque-ids.js';
import { PortalRoute } from '#kits/auth/portal/portal-route.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Quotas } from '#lib/quota/quotas.js';
import * as sample from '#model/samples.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { timeOf } from '../../http/time-range.js';
import { GetDelivery } from '../use-cases/get-delivery.js';
import { ListAttempts } from '../use-cases/list-attempts.js';
import { ListDeliveries } from '../use-cases/list-deliveries.js';
import { attemptExample, filterOf } from './attempt.dto.js';
import {
  attemptFacts,
  eventNames,
  deliveryFacts,
  portalAttemptPageSchema,
  PortalAttemptsQuery,
  PortalDeliveriesQuery,
  portalDeliveryPageSchema,
  portalDeliverySchema,
  requestFacts,
  type PortalAttemptPageView,
  type PortalDeliveryPageView,
  type PortalDeliveryView,
} from './portal.dto.js';

const facts = attemptFacts(attemptExample);
const names = { endpoint: `sub-${sample.uid}`, ...eventNames(attemptExample) };
const example = {
  id: 'v1.…',
  ...names,
  key: 'order-1042',
  state: 'retrying',
  reason: null,
  nextAttemptAt: sample.at,
};

/** A customer's deliveries. */
@ApiTags('portal')
@PathExamples({ id: names.endpoint, deliveryId: 'v1.…' })
@Controller('portal')
export class PortalDeliveriesController {
  private readonly webhooks: StateIndex<SubscriptionState>;

  constructor(
    private readonly listAttempts: ListAttempts,
    private readonly listDeliveries: ListDeliveries,
    private readonly getDelivery: GetDelivery,
    private readonly quotas: Quotas,
    private readonly ids: OpaqueIds,
    @InjectStateTable(subscriptionsState) subscriptions: StateTable<SubscriptionState>,
  ) {
    this.webhooks = subscriptions.indexBy(idKey);
  }

  @Get('deliveries')
  @PortalRoute()
  @Explain({
    summary: "List a customer's events",
    description:
      'Returns up to 50 events, newest first, with a row for each endpoint that wants them. The states `delayed`, `running`, `retrying` and `dead` without a search come by endpoint instead.',
    response: { ...sample.page({ ...example, at: sample.at }), isPartial: false },
  })
  @ApiResponse({ status: 200, schema: portalDeliveryPageSchema })
  async deliveries(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Query() query: PortalDeliveriesQuery,
  ): Promise<PortalDeliveryPageView> {
    const cursor = query.cursor === undefined ? undefined : this.ids.openCursor(query.cursor);
    const selected = { ...query, cursor, from: timeOf(query, 'since'), to: timeOf(query, 'until') };
    const { data, nextCursor, isPartial } = await this.quotas.scan(holderOf(principal), gone, () =>
      this.listDeliveries.execute(principal, selected),
    );
    return {
      data: data.map((each) => {
        const { subscription, record } = each;
        const event = {
          ...record,
          messageId: record.id,
          topic: subscription.topics && record.topic,
        };
        const id = this.ids.deliveryId(subscription.id, event);
        return { id, ...deliveryFacts(each), at: record.createdAt };
      }),
      nextCursor: nextCursor && this.ids.hideCursor(nextCursor),
      isPartial,
    };
  }

  @Get('attempts')
  @PortalRoute()
  @Explain({
    summary: "List the attempts of a customer's endpoints",
    description: "Newest first. It selects and searches like a subscription's list.",
    response: {
      ...sample.page({ ...facts, ...names, deliveryId: 'v1.…' }),
      completeSince: sample.at,
    },
  })
  @ApiResponse({ status: 200, schema: portalAttemptPageSchema })
  async list(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Query() { endpoint, ...query }: PortalAttemptsQuery,
  ): Promise<PortalAttemptPageView> {
    const cursor = query.cursor === undefined ? undefined : this.ids.openCursor(query.cursor);
    const [caller, filter] = [{ principal, gone }, filterOf({ ...query, cursor })];
    const { data, nextCursor, completeSince } = await (endpoint === undefined
      ? this.listAttempts.ofTenant(caller, undefined, filter)
      : this.listAttempts.ofSubscription(caller, endpoint, filter, undefined));
    return {
      data: data.map((attempt) => ({
        ...attemptFacts(attempt, this.webhooks.get(attempt.subscription)),
        ...eventNames(attempt),
        endpoint: attempt.subscription,
        deliveryId: this.ids.deliveryId(attempt.subscription, attempt),
      })),
      nextCursor: nextCursor && this.ids.hideCursor(nextCursor),
      completeSince,
    };
  }

  @Get('endpoints/:id/deliveries/:deliveryId')
  @PortalRoute()
  @Explain({
    summary: "Read a customer's delivery",
    description: 'Returns the request that carries its event, and its attempts.',
    response: { ...example, expired: true, request: null, attempts: [facts] },
  })
  @ApiResponse({ status: 200, schema: portalDeliverySchema })
  async get(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') endpoint: string,
    @Param('deliveryId') id: string,
  ): Promise<PortalDeliveryView> {
    const listed = this.ids.eventOf(endpoint, id);
    const delivery = await this.quotas.scan(holderOf(principal), gone, () =>
      this.getDelivery.listed(principal, endpoint, listed),
    );
    const { event, request, attempts, subscription } = delivery;
    const shown = {
      expired: event === null,
      request: request && requestFacts(request, subscription),
      attempts: attempts.map((each) => attemptFacts(each, subscription)),
    };
    return { id, ...deliveryFacts(delivery), ...shown };
  }
}

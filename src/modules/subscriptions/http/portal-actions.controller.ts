import { Body, Controller, Get, Param, Post } from '@nestjs/common';
import { ApiBody, ApiResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import {
  portalTestExample,
  portalTestSchema,
  portalTestView,
  type PortalTestView,
} from '#kits/auth/portal/failure.dto.js';
import { OpaqueIds } from '#kits/auth/portal/opaque-ids.js';
import { PortalRoute } from '#kits/auth/portal/portal-route.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { undeliveredSchema, type Undelivered } from '#model/deliveries/delivery-shapes.js';
import * as sample from '#model/samples.js';
import { isOpenToCustomer } from '#model/subscriptions/webhook-settings.js';
import { AskDelivery } from '../use-cases/ask-delivery.js';
import { ManageSecrets } from '../use-cases/manage-secrets.js';
import { ReadSubscriptions } from '../use-cases/read-subscriptions.js';
import { SendAgain } from '../use-cases/send-again.js';
import {
  endpointExample,
  RetrySinceBody,
  sendingSchema,
  sinceOf,
  type SendingView,
} from './portal-endpoint.dto.js';
import { progressSchema, progressView, type ProgressView } from './portal-progress.dto.js';
import { RotateSecretBody, secretsSchema, type SecretsView } from './secret.dto.js';

const secrets = { secrets: [{ secret: 'whsec_…', expiresAt: null }] };

/** An endpoint's progress and actions. Actions use POST, so a read-only token cannot call them. */
@ApiTags('portal')
@PathExamples({ id: endpointExample.id, deliveryId: 'v1.…' })
@Controller('portal/endpoints/:id')
export class PortalActionsController {
  constructor(
    private readonly manageSecrets: ManageSecrets,
    private readonly askDelivery: AskDelivery,
    private readonly sendAgain: SendAgain,
    private readonly ids: OpaqueIds,
    private readonly subscriptions: ReadSubscriptions,
  ) {}

  @Get('progress')
  @PortalRoute()
  @Explain({
    summary: "Read an endpoint's progress",
    description: 'Counts the events that it has not got, and gives the cause and the next attempt.',
    response: {
      waiting: { events: 12, isExact: true },
      dead: 0,
      nextAttemptAt: sample.at,
      failingSince: sample.at,
      lastFailure: { message: 'The endpoint did not respond in time.', responseStatus: null },
    },
  })
  @ApiResponse({ status: 200, schema: progressSchema })
  async progress(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
  ): Promise<ProgressView> {
    return progressView(await this.sendAgain.outstanding(principal, id));
  }

  @Post('secret/reveal')
  @PortalRoute()
  @Explain({
    summary: "Reveal an endpoint's secret",
    description: 'Returns the secrets that sign its requests. The audit log records this.',
    response: secrets,
  })
  @Responds({ status: 200, schema: secretsSchema })
  async reveal(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
  ): Promise<SecretsView> {
    return { secrets: await this.manageSecrets.get(principal, id) };
  }

  @Post('secret/rotate')
  @PortalRoute()
  @Explain({
    summary: "Rotate an endpoint's secret",
    description:
      'Adds a new secret. The former ones also sign until they expire. With `secret`, a repeat changes nothing.',
    request: { previousExpiresInSeconds: 3_600 },
    response: secrets,
  })
  @ApiBody({ type: RotateSecretBody, required: false })
  @Responds({ status: 200, schema: secretsSchema })
  async rotate(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: RotateSecretBody,
  ): Promise<SecretsView> {
    return { secrets: await this.manageSecrets.rotate(principal, id, body) };
  }

  @Post('test')
  @PortalRoute()
  @Explain({
    summary: 'Test an endpoint',
    description: 'Sends a test event at once, and returns the result. It is not retried.',
    response: portalTestExample,
  })
  @Responds({ status: 200, schema: portalTestSchema })
  async test(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
  ): Promise<PortalTestView> {
    const { kind, settings } = await this.subscriptions.get(principal, id);
    const isOpen = kind === 'webhook' && isOpenToCustomer(settings);
    return portalTestView(await this.askDelivery.test(principal, id, undefined), isOpen);
  }

  @Post('deliveries/:deliveryId/resend')
  @PortalRoute()
  @Explain({
    summary: 'Resend a delivery',
    description: 'Sends its event again, whether it was delivered, was given up, or waits.',
    response: { events: 1 },
  })
  @Responds({ status: 202, schema: sendingSchema })
  async resend(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Param('deliveryId') deliveryId: string,
  ): Promise<SendingView> {
    return { events: await this.sendAgain.one(principal, id, this.ids.eventOf(id, deliveryId)) };
  }

  @Post('retry')
  @PortalRoute({ writes: 10 })
  @Explain({
    summary: 'Retry failed deliveries',
    description:
      'Sends the events again that were given up since a time, and retries all that wait. It counts both.',
    request: { since: sample.at },
    response: { events: 12, isExact: true },
  })
  @Responds({ status: 202, schema: undeliveredSchema })
  retry(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: RetrySinceBody,
  ): Promise<Undelivered> {
    return this.sendAgain.failedSince(principal, id, sinceOf(body));
  }
}

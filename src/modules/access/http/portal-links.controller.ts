import { Body, Controller, Header, Inject, Param, Post, Res, UseFilters } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { ApiBody, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { PortalFilter } from '#kits/auth/portal/portal.filter.js';
import type { Principal } from '#kits/auth/principal.js';
import { PublicRoute, RequireScope } from '#kits/auth/require-scope.decorator.js';
import { originOf } from '#kits/auth/sessions/browser-request.js';
import { portalConfig } from '#lib/config/portal.config.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import * as sample from '#model/samples.js';
import { PortalLinks } from '../use-cases/portal-links.js';
import {
  linkRequestOf,
  PortalLinkBody,
  portalLinkSchema,
  PortalSessionBody,
  portalSessionSchema,
  type PortalLinkView,
  type PortalSessionView,
} from './portal-link.dto.js';

const branding = { name: 'Parcelly', logoUrl: 'https://app.example/logo.svg', color: '#5b3df5' };

/** The way into the portal. */
@ApiTags('portal')
@PathExamples({ id: 'acme' })
@Controller()
export class PortalLinksController {
  constructor(
    private readonly links: PortalLinks,
    @Inject(portalConfig.KEY) private readonly settings: ConfigType<typeof portalConfig>,
  ) {}

  @Post('tenants/:id/portal-links')
  @RequireScope('manage')
  @Header('cache-control', 'no-store')
  @Explain({
    summary: "Create a link to a tenant's portal",
    description:
      "Whoever opens the link first can manage the tenant's webhooks on topics with `portal`, for an hour. It registers a tenant that is only named. It needs a key without limits.",
    request: { branding },
    response: { url: 'https://webhooks.example/portal/#code=mpc_…', expiresAt: sample.later },
  })
  @ApiBody({ type: PortalLinkBody, required: false })
  @ApiResponse({ status: 201, schema: portalLinkSchema })
  async create(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: PortalLinkBody,
    @Res({ passthrough: true }) { request }: FastifyReply,
  ): Promise<PortalLinkView> {
    const { token, expiresAt } = await this.links.create(principal, id, linkRequestOf(body));
    // A browser sends a fragment to no server, so no log has the code.
    const url = `${this.settings.url ?? originOf(request)}/portal/#code=${token}`;
    return { url, expiresAt: expiresAt.toISOString() };
  }

  @Post('portal/sessions')
  @PublicRoute()
  @UseFilters(PortalFilter)
  @Header('cache-control', 'no-store')
  @Explain({
    summary: "Exchange a link's code for a token",
    description: "The portal's page calls this. A code works once, and its token for an hour.",
    security: [],
    request: { code: 'mpc_…' },
    response: {
      token: 'mpt_…',
      expiresAt: sample.later,
      readOnly: false,
      tenant: { id: 'acme', name: 'Acme' },
      branding,
    },
  })
  @ApiResponse({ status: 201, schema: portalSessionSchema })
  async exchange(@Body() { code }: PortalSessionBody): Promise<PortalSessionView> {
    const { tenant, expiresAt, ...session } = await this.links.exchange(code);
    const { id, name } = tenant;
    return { ...session, expiresAt: expiresAt.toISOString(), tenant: { id, name } };
  }
}

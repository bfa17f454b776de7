import { Controller, Get, Header, Param, Post, Res } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';
import { randomUUID } from 'node:crypto';

import { KeyMissing } from '#kits/auth/auth.errors.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { PublicRoute, RequireScope } from '#kits/auth/require-scope.decorator.js';
import { originOf } from '#kits/auth/sessions/browser-request.js';
import { MAX_SECONDS } from '#kits/auth/sessions/session.dto.js';
import { Sessions } from '#kits/auth/sessions/sessions.js';

const USED = 'This link works only once. For a new one, run: millrace dev --link\n';

/** Links that sign one browser in to the console. They end with the process. */
@ApiExcludeController()
@Controller('dev/links')
export class ConsoleLinksController {
  private readonly callersByCode = new Map<string, Principal>();

  constructor(private readonly sessions: Sessions) {}

  @Post()
  @RequireScope('admin')
  create(
    @CurrentPrincipal() caller: Principal,
    @Res({ passthrough: true }) { request }: FastifyReply,
  ): { url: string } {
    // A session must not prolong itself.
    if (caller.sessionExpiresAt !== undefined) throw new KeyMissing();
    const code = randomUUID();
    this.callersByCode.set(code, caller);
    return { url: `${originOf(request)}/v1/dev/links/${code}` };
  }

  /** A browser that has a session gets to the console with a used link too. */
  @Get(':code')
  @PublicRoute()
  @Header('cache-control', 'no-store')
  async open(@Param('code') code: string, @Res() reply: FastifyReply): Promise<void> {
    const caller = this.callersByCode.get(code);
    this.callersByCode.delete(code);
    if (caller !== undefined)
      reply.header('set-cookie', this.sessions.start(reply.request, caller, MAX_SECONDS).cookies);
    await (caller !== undefined || this.sessions.hasCookie(reply.request)
      ? reply.redirect('/console/', 303)
      : reply.code(410).send(USED));
  }
}

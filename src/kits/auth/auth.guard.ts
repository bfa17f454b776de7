import { Injectable, Optional, type CanActivate, type ExecutionContext } from '@nestjs/common';
import { Reflector } from '@nestjs/core';
import type { FastifyReply } from 'fastify';

import type { NarrowScope } from '#kafka/contracts/access.contracts.js';
import type { MessageInfo } from '#kafka/transport/server/message-context.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { requireInTime } from '#kafka/transport/transport.errors.js';
import { ROUTE_ACCESS, type RouteAccess } from '#lib/http/route-access.js';
import { CallTracer } from '#lib/tracing/call-tracer.js';
import type { Scope } from '#model/access/key-state.js';
import { principalOfCall, rememberPrincipal } from './current-principal.decorator.js';
import { KeyUses } from './key-uses.js';
import { KeyVerifier } from './key-verifier.js';
import { undecidedPart, type Decision } from './narrow-scopes/masks.js';
import { maskResponse } from './narrow-scopes/response-masks.js';
import { OpenTopics } from './open-topics.js';
import { areReadsAudited, PayloadReads } from './payload-reads.js';
import { hasScope, requireAnyScope, requireUnlimited } from './permissions.js';
import { PORTAL_SCOPE, PortalTokens } from './portal-tokens.js';
import type { Principal } from './principal.js';
import { ReadTokens } from './read-tokens.js';
import { RequestVerifier } from './request-verifier.js';
import type { BrowserRequest } from './sessions/browser-request.js';

/** Only the operator may call REST routes that declare no access. */
const DEFAULT_ACCESS: RouteAccess = { open: false, scope: 'admin' };

/** Metadata key of handlers that also accept a read token. */
export const TAKES_READ_TOKEN = 'millrace:takes-read-token';

/** Metadata key of the portal's handlers: how many writes a request counts as. */
export const PORTAL_WRITES = 'millrace:portal-writes';

/** Metadata key of a handler's `Opening`. */
export const OPEN_TO = 'millrace:open-to';

/** Metadata key of handlers that can return payloads. */
export const SHOWS_PAYLOADS = 'millrace:shows-payloads';

/** The narrow scope that may call a handler, and what it does not see there. */
export interface Opening extends Decision {
  readonly scope: NarrowScope;
}

/** A request passes the guard twice: as the global one, and as that of its route. */
const countedReads = new WeakSet<HttpRequest>();

interface HttpRequest extends BrowserRequest {
  readonly routeOptions: { readonly url: string };
  readonly params?: Readonly<Record<string, string>>;
  readonly query: { readonly access_token?: unknown; readonly topic?: unknown };
}

type KafkaCall = Pick<MessageInfo, 'authorization' | 'onBehalfOf' | 'deadline'>;

/**
 * Checks the key of REST requests and public Kafka commands against the handler's `@RequireScope`
 * or `@PublicRoute`. Kafka handlers without either receive events and internal requests, whose
 * signature the transport has checked.
 */
@Injectable()
export class AuthGuard implements CanActivate {
  constructor(
    private readonly reflector: Reflector,
    private readonly verifier: KeyVerifier,
    private readonly tokens: ReadTokens,
    private readonly requests: RequestVerifier,
    private readonly uses: KeyUses,
    private readonly portal: PortalTokens,
    private readonly openTopics: OpenTopics,
    private readonly reads: PayloadReads,
    private readonly tables: StateTables,
    @Optional() private readonly calls?: CallTracer,
  ) {}

  /** @throws TokenInvalid, ScopeMissing, KeyLimited, and the errors of `RequestVerifier.verify` and `PortalTokens.admit` */
  async canActivate(context: ExecutionContext): Promise<boolean> {
    const access = this.reflector.getAllAndOverride<RouteAccess | undefined>(ROUTE_ACCESS, [
      context.getHandler(),
      context.getClass(),
    ]);
    if (context.getType() === 'http') {
      const request = context.switchToHttp().getRequest<HttpRequest>();
      if (access?.open === false && access.scope === PORTAL_SCOPE)
        return this.admitCustomer(context, request);
      const verify = () => this.callerOf(context, request);
      await this.admit(
        context,
        access ?? DEFAULT_ACCESS,
        request,
        verify,
        request.params?.['topic'],
      );
      this.noteRead(context, request);
      return true;
    }
    const call = context.switchToRpc().getContext<KafkaCall>();
    const verify = () =>
      call.onBehalfOf === undefined
        ? this.verifier.verify(call.authorization)
        : this.verifier.verifyUid(call.onBehalfOf);
    if (access === undefined) return true;
    // Unlike HTTP, Kafka handlers start before the process has read all revocations.
    await this.tables.complete();
    const command = context.switchToRpc().getData<{ readonly topic?: unknown } | undefined>();
    await this.admit(context, access, call, verify, command?.topic);
    requireInTime(call.deadline);
    return true;
  }

  private noteRead(context: ExecutionContext, request: HttpRequest): void {
    const caller = principalOfCall(request);
    if (caller === undefined || !areReadsAudited(caller) || countedReads.has(request)) return;
    if (!this.reflector.get<boolean | undefined>(SHOWS_PAYLOADS, context.getHandler())) return;
    countedReads.add(request);
    // The router's view, because a caller can spell one URL in many ways.
    const [, , kind, parameter = ''] = request.routeOptions.url.split('/');
    const name = request.params?.[parameter.slice(1)] ?? request.query.topic;
    this.reads.note(caller, typeof name === 'string' ? `${kind}/${name}` : kind!);
  }

  /** Only this path reads portal tokens, so every other route rejects them. */
  private async admitCustomer(context: ExecutionContext, request: HttpRequest): Promise<boolean> {
    const isRead = request.method === 'GET' || request.method === 'HEAD';
    const writes = isRead
      ? 0
      : (this.reflector.get<number>(PORTAL_WRITES, context.getHandler()) ?? 1);
    const principal = await this.portal.admit(request.headers.authorization, writes);
    rememberPrincipal(request, principal);
    this.calls?.admit(principal.tenant);
    return true;
  }

  private async callerOf(context: ExecutionContext, request: HttpRequest): Promise<Principal> {
    const { authorization } = request.headers;
    const token = request.query.access_token;
    const takesToken =
      authorization === undefined &&
      token !== undefined &&
      this.reflector.get<boolean | undefined>(TAKES_READ_TOKEN, context.getHandler());
    if (takesToken) return this.tokens.verify(token);
    const caller = await this.requests.verify(request);
    // Unlike `Authorization`, a cookie does not keep a proxy from caching a response for others.
    if (caller.sessionExpiresAt !== undefined)
      context.switchToHttp().getResponse<FastifyReply>().header('cache-control', 'no-store');
    return caller;
  }

  private async admit(
    context: ExecutionContext,
    access: RouteAccess,
    call: object,
    verify: () => Promise<Principal>,
    topic: unknown,
  ): Promise<boolean> {
    if (access.open) return true;
    let principal = principalOfCall(call) ?? (await verify());
    // A definition can name topics anywhere in its body.
    if (principal.usesOpenTopics)
      principal = await (access.scope === 'manage'
        ? this.openTopics.grantLatest(principal)
        : this.openTopics.grantFor(principal, topic));
    rememberPrincipal(call, principal);
    this.uses.note(principal.keyUid);
    this.calls?.admit(principal.tenant);
    const wide = [access.scope ?? [], access.orScopes ?? []].flat() as Scope[];
    const opening = this.reflector.get<Opening | undefined>(OPEN_TO, context.getHandler());
    const narrow = hasScope(principal, 'inspect') ? opening?.scope : undefined;
    if (access.scope !== null) requireAnyScope(principal, narrow ?? wide[0]!, ...wide);
    // For any other key, the handler alone decides what it shows.
    if (opening && (narrow || (wide.includes('read') && hasScope(principal, 'read'))))
      maskResponse(call, principal, [undecidedPart(opening.decided, wide), ...opening.hidden]);
    if (access.unlimited) requireUnlimited(principal);
    return true;
  }
}

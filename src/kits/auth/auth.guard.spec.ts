import { Reflector } from '@nestjs/core';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';

import { DeadlinePassed } from '#kafka/transport/transport.errors.js';
import { DeclareScope as RequireAnyKey } from '#lib/http/route-access.js';
import { KeyMissing, ScopeMissing } from './auth.errors.js';
import { AuthGuard } from './auth.guard.js';
import { principalOfCall } from './current-principal.decorator.js';
import type { KeyUses } from './key-uses.js';
import type { KeyVerifier } from './key-verifier.js';
import type { OpenTopics } from './open-topics.js';
import type { PayloadReads } from './payload-reads.js';
import type { PortalTokens } from './portal-tokens.js';
import { ADMIN, type Principal } from './principal.js';
import type { ReadTokens } from './read-tokens.js';
import { RequestVerifier } from './request-verifier.js';
import { PublicRoute, RequireScope, TakesReadToken } from './require-scope.decorator.js';
import type { Sessions } from './sessions/sessions.js';

class Handlers {
  undeclared(): void {}
  @PublicRoute() open(): void {}
  @RequireScope('manage') manage(): void {}
  @RequireAnyKey() anyKey(): void {}
  @RequireScope('consume') @TakesReadToken() read(): void {}
}

const publisher: Principal = { ...ADMIN, keyId: 'publisher', scopes: new Set(['publish']) };
const manager: Principal = { ...ADMIN, keyId: 'manager', scopes: new Set(['manage']) };

const verifier = {
  verify: async (header?: string) => {
    if (header === undefined) throw new KeyMissing();
    return { admin: ADMIN, publisher, manager }[header];
  },
} as unknown as KeyVerifier;

const reader: Principal = { ...ADMIN, keyId: 'reader', scopes: new Set(['consume']) };
const tokens = { verify: async () => reader } as unknown as ReadTokens;
const requests = new RequestVerifier(verifier, { hasCookie: () => false } as unknown as Sessions);

describe('the guard', () => {
  const uses = { note: () => undefined } as unknown as KeyUses;
  const guard = new AuthGuard(
    new Reflector(),
    verifier,
    tokens,
    requests,
    uses,
    {} as PortalTokens,
    {} as OpenTopics,
    {} as PayloadReads,
    { complete: async () => undefined } as never,
  );

  const ask = (type: 'http' | 'rpc', name: keyof Handlers, authorization?: string, query = {}) => {
    const call = type === 'http' ? { headers: { authorization }, query } : { authorization };
    const args = type === 'http' ? [call] : [{}, call];
    const context = new ExecutionContextHost(args, Handlers, Handlers.prototype[name]);
    context.setType(type);
    return { call, answer: guard.canActivate(context) };
  };

  it('allows everybody to call a public route', async () => {
    expect(await ask('http', 'open').answer).toBe(true);
  });

  it('allows only the operator to call a REST route that declares no access', async () => {
    expect(await ask('http', 'undeclared', 'admin').answer).toBe(true);
    await expect(ask('http', 'undeclared', 'manager').answer).rejects.toThrow(ScopeMissing);
    await expect(ask('http', 'undeclared').answer).rejects.toThrow(KeyMissing);
  });

  it('allows any key if the route needs no scope', async () => {
    expect(await ask('http', 'anyKey', 'publisher').answer).toBe(true);
    await expect(ask('http', 'anyKey').answer).rejects.toThrow(KeyMissing);
  });

  it.each(['http', 'rpc'] as const)('requires the scope of a handler over %s', async (type) => {
    const { call, answer } = ask(type, 'manage', 'manager');
    expect(await answer).toBe(true);
    expect(principalOfCall(call)).toBe(manager);
    await expect(ask(type, 'manage', 'publisher').answer).rejects.toThrow(ScopeMissing);
    await expect(ask(type, 'manage').answer).rejects.toThrow(KeyMissing);
  });

  it('accepts a read token only on routes that allow it, and only without a key', async () => {
    const query = { access_token: 'mrt_' };
    const { call, answer } = ask('http', 'read', undefined, query);
    expect(await answer).toBe(true);
    expect(principalOfCall(call)).toBe(reader);
    await expect(ask('http', 'read', 'publisher', query).answer).rejects.toThrow(ScopeMissing);
    await expect(ask('http', 'anyKey', undefined, query).answer).rejects.toThrow(KeyMissing);
  });

  it('refuses a command whose deadline passes during the lookup of its key', async () => {
    const { call, answer } = ask('rpc', 'manage', 'manager');
    Object.assign(call, { deadline: Date.now() });
    await expect(answer).rejects.toThrow(DeadlinePassed);
  });

  it('allows internal messages, whose signature the transport has checked', async () => {
    expect(await ask('rpc', 'undeclared').answer).toBe(true);
  });
});

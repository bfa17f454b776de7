import { applyDecorators, SetMetadata, UseGuards } from '@nestjs/common';

import type { NarrowScope } from '#kafka/contracts/access.contracts.js';
import { DeclareScope } from '#lib/http/route-access.js';
import type { Scope } from '#model/access/key-state.js';
import { AuthGuard, TAKES_READ_TOKEN } from './auth.guard.js';

export { PublicRoute } from '#lib/http/route-access.js';

/** Only `@OpenTo` takes the others, because it demands a decision about what they see. */
type WideScope = Exclude<Scope, NarrowScope>;

/**
 * Allows keys with a scope to call a REST route or a public Kafka command. Adds the guard, because
 * Nest's global guards do not apply to microservices.
 * @param orScopes other scopes, each of which is enough
 */
export const RequireScope = (
  scope: WideScope,
  ...orScopes: WideScope[]
): MethodDecorator & ClassDecorator =>
  applyDecorators(DeclareScope(scope, orScopes), UseGuards(AuthGuard));

/** Allows `?access_token=` instead of a key on a REST route: see ReadTokens. */
export const TakesReadToken = (): MethodDecorator => SetMetadata(TAKES_READ_TOKEN, true);

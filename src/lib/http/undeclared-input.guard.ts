import type { CanActivate, ExecutionContext } from '@nestjs/common';
import { ROUTE_ARGS_METADATA } from '@nestjs/common/constants.js';
import { RouteParamtypes } from '@nestjs/common/enums/route-paramtypes.enum.js';
import type { FastifyRequest } from 'fastify';

import { UnknownField } from './request-errors.js';

/** The fields that a handler declares; 'checked' if a DTO or the handler checks them itself. */
type Declared = 'checked' | ReadonlySet<string>;

interface Inputs {
  readonly query: Declared;
  readonly body: Declared;
}

type ArgsMetadata = Readonly<Record<string, { readonly data?: unknown }>>;

/** Metadata keys are `<kind>:<index of the parameter>`. */
function declaredOf(args: ArgsMetadata, kind: RouteParamtypes): Declared {
  const names = new Set<string>();
  for (const [key, { data }] of Object.entries(args)) {
    const found = Number(key.split(':', 1)[0]) as RouteParamtypes;
    const takesAll = found === RouteParamtypes.REQUEST || (found === kind && data === undefined);
    if (takesAll) return 'checked';
    if (found === kind) names.add(String(data));
  }
  return names;
}

function rejectUndeclared(declared: Declared, input: unknown): void {
  if (declared === 'checked' || typeof input !== 'object' || input === null) return;
  const unknown = Object.keys(input).filter((name) => !declared.has(name));
  if (unknown.length > 0) throw new UnknownField(unknown);
}

/**
 * Rejects query parameters and body fields that a handler does not declare. Nest would silently
 * ignore them. DTO classes check their own fields. It is a guard, because any interceptor makes Nest
 * run each request through RxJS.
 */
export class UndeclaredInputGuard implements CanActivate {
  private readonly inputs = new WeakMap<object, Inputs>();

  /** @throws UnknownField */
  canActivate(context: ExecutionContext): boolean {
    if (context.getType() === 'http') {
      const { query, body } = this.inputsOf(context);
      const request = context.switchToHttp().getRequest<FastifyRequest>();
      rejectUndeclared(query, request.query);
      rejectUndeclared(body, request.body);
    }
    return true;
  }

  private inputsOf(context: ExecutionContext): Inputs {
    const handler = context.getHandler();
    return this.inputs.getOrInsertComputed(handler, () => {
      const args = (Reflect.getMetadata(ROUTE_ARGS_METADATA, context.getClass(), handler.name) ??
        {}) as ArgsMetadata;
      return {
        query: declaredOf(args, RouteParamtypes.QUERY),
        body: declaredOf(args, RouteParamtypes.BODY),
      };
    });
  }
}

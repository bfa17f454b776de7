/** Makes a POST that generates an id safe to repeat: the id follows from `Idempotency-Key`. */
import { hash } from 'node:crypto';

import { createParamDecorator, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';

import { errorClass } from '#lib/errors/millrace-error.js';
import { principalOfCall } from './current-principal.decorator.js';
import type { Principal } from './principal.js';

/** Ends the description of a route that takes a `KeyedId`. */
export const SAFE_TO_REPEAT =
  'With the header `Idempotency-Key`, the generated id follows from that key, so a repeat creates nothing and returns the first result.';

/**
 * An earlier request with this `Idempotency-Key` has created `id`, and its settings differ from
 * those of this request. This request changed nothing.
 * @remedy Change the existing one, or use a new key to create another.
 */
export class AlreadyCreated extends errorClass('REQUEST.ALREADY_CREATED', 'conflict') {
  constructor(id: string) {
    super('An earlier attempt has already created this, with other settings. See the list.', {
      id,
    });
  }
}

/**
 * A UUID that depends only on the key and its sender: a tenant, or else an API key. So nobody can
 * take or probe another's id. A key that is a UUID of version 7 passes its time on, because lists
 * are sorted by id.
 */
export function idOfKey({ tenant, keyUid }: Pick<Principal, 'tenant' | 'keyUid'>, key: string) {
  const digest = hash('sha256', JSON.stringify([tenant, tenant === null && keyUid, key]));
  const time = /^[\da-f]{8}-[\da-f]{4}(?=-7)/.exec(key)?.[0].replace('-', '') ?? '';
  return (time + digest).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
}

/** A handler's parameter with `idOfKey`; undefined if the request has no key. */
export const KeyedId = createParamDecorator((_: unknown, context: ExecutionContext) => {
  const request = context.switchToHttp().getRequest<FastifyRequest>();
  const key = request.headers['idempotency-key'];
  return key ? idOfKey(principalOfCall(request)!, String(key)) : undefined;
});

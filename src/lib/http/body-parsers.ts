import { isUtf8 } from 'node:buffer';
import { RouteConfig } from '@nestjs/platform-fastify';
import type { FastifyInstance, FastifyRequest } from 'fastify';

import { parseExactly } from '#lib/json/exact-numbers.js';
import { parseKeepingDigits, withDoubles } from '#lib/json/long-numbers.js';
import { FieldInvalid, ForbiddenKey, BodyNotUtf8, BodyNotJson } from './request-errors.js';

/** `application/json` and every `+json` type (RFC 6839). */
export const JSON_TYPE = /^application\/(?:[\w.!#$&^+-]+\+)?json(?:\s*;|$)/i;

/** Finds keys, with or without escapes, that may change an object's prototype when copied. */
const SUSPECT =
  /"(?:_|\\u005[fF])(?:_|\\u005[fF])(?:p|\\u0070)|"(?:c|\\u0063)(?:o|\\u006[fF])(?:n|\\u006[eE])(?:s|\\u0073)/;

function pollutesPrototypes(value: unknown): boolean {
  const open: unknown[] = [value];
  while (open.length > 0) {
    const node = open.pop();
    if (typeof node !== 'object' || node === null) continue;
    if (Object.hasOwn(node, '__proto__')) return true;
    const constructor: unknown = Object.hasOwn(node, 'constructor')
      ? Reflect.get(node, 'constructor')
      : undefined;
    if (typeof constructor === 'object' && constructor !== null) {
      if (Object.hasOwn(constructor, 'prototype')) return true;
    }
    for (const child of Object.values(node)) open.push(child);
  }
  return false;
}

/** A route's options for parsing bodies. */
interface BodyConfig {
  readonly exactNumbers?: boolean;
  readonly keepsDigits?: boolean;
  readonly keepRawBody?: boolean;
  readonly readsOwnBody?: boolean;
}

/** The `config` of a route that limits and checks bodies itself, and needs no key for large ones. */
export const READS_OWN_BODY: BodyConfig = { readsOwnBody: true };

/** Whether the route of a request has `READS_OWN_BODY`. */
export const readsOwnBody = ({ routeOptions }: FastifyRequest): boolean =>
  (routeOptions.config as BodyConfig | undefined)?.readsOwnBody === true;

/** Keeps all digits of the numbers in the `filter` of a handler's body: see `parseExactly`. */
export const ExactNumbers = (): MethodDecorator =>
  RouteConfig({ exactNumbers: true } satisfies BodyConfig);

/** For a body with a user's JSON that Millrace returns later: see `parseKeepingDigits`. */
export const KeepDigits = (): MethodDecorator =>
  RouteConfig({ keepsDigits: true } satisfies BodyConfig);

/** Also gives a handler the bytes of its JSON body, through Nest's `@RawBody()`. */
export const KeepRawBody = (): MethodDecorator =>
  RouteConfig({ keepRawBody: true } satisfies BodyConfig);

function requireExactTransform(text: string): void {
  const body = Object(parseKeepingDigits(text));
  for (const part of [body, ...Object.values(body)]) {
    const { transform } = Object(part);
    if (JSON.stringify(transform) !== JSON.stringify(withDoubles(transform)))
      throw new FieldInvalid(
        'transform',
        'It has a number that would be rounded. Write it as text.',
      );
  }
}

/**
 * Only a filter understands `{ number }`, so all other numbers become doubles. A command has its
 * filter one level down, in its definition or its patch.
 * @throws FieldInvalid if that would change what a transform sends
 */
function parseWithExactFilter(text: string): unknown {
  const body: unknown = JSON.parse(text);
  const exact = Object(parseExactly(text));
  requireExactTransform(text);
  const members = Object.entries(Object(body)).map(([name, member]) => [member, exact[name]]);
  for (const [plain, withDigits] of [[body, exact], ...members])
    if (Object.hasOwn(Object(plain), 'filter')) plain.filter = withDigits.filter;
  return body;
}

/**
 * Parses a JSON body and rejects invalid UTF-8 and keys that could pollute prototypes. An empty
 * body is undefined.
 * @throws BodyNotUtf8, BodyNotJson, ForbiddenKey
 */
export function parseJsonBody(body: Buffer, config: BodyConfig = {}): unknown {
  if (body.length === 0) return undefined;
  if (!isUtf8(body)) throw new BodyNotUtf8('The body is not valid UTF-8.');
  const text = body.toString('utf8');
  let value: unknown;
  try {
    if (config.keepsDigits) value = parseKeepingDigits(text);
    else value = config.exactNumbers ? parseWithExactFilter(text) : JSON.parse(text);
  } catch (error) {
    if (error instanceof FieldInvalid) throw error;
    throw new BodyNotJson('The body is not valid JSON.', {}, { cause: error });
  }
  if (SUSPECT.test(text) && pollutesPrototypes(value)) {
    throw new ForbiddenKey(
      'The body contains the key __proto__ or constructor.prototype, which is not allowed.',
    );
  }
  return value;
}

/** Makes a server, or an encapsulated part of it, accept only JSON bodies. */
export function useJsonBodies(server: FastifyInstance): void {
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(
    JSON_TYPE,
    { parseAs: 'buffer' },
    async (request: FastifyRequest, body: Buffer) => {
      const config = request.routeOptions.config as BodyConfig;
      if (config.keepRawBody) Object.assign(request, { rawBody: body });
      return parseJsonBody(body, config);
    },
  );
}

/**
 * Makes an encapsulated part of a server pass bodies of any content type to its routes as bytes.
 * Call it inside `server.register(async (part) => { useRawBodies(part); part.post(…); })`.
 */
export function useRawBodies(part: FastifyInstance): void {
  part.removeAllContentTypeParsers();
  // Fastify caches matches of a pattern, but parses the type for every request with its catch-all.
  part.addContentTypeParser(/^/, { parseAs: 'buffer' }, (_request, body, done) => {
    done(null, body);
  });
}

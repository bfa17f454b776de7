import { resolve } from 'node:path';

import type { RequestContract } from '#kafka/contracts/contract.js';
import { CONTRACT_EXTRA } from '#kafka/transport/server/handles.decorators.js';
import { OPEN_TO, type Opening } from '#kits/auth/auth.guard.js';
import { fields, WHOLE, type Fields } from '#kits/auth/narrow-scopes/masks.js';
import * as s from '#lib/json/schema.js';
import { readSources } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
const OPENED = /^ +@OpenTo\(/gm;
const sources = readSources(root, 'src').filter(({ text }) => text.match(OPENED));

interface Schema extends Partial<Record<'oneOf' | 'anyOf' | 'allOf', readonly Schema[]>> {
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: unknown;
}
interface Response {
  readonly schema?: Schema;
  readonly content?: { readonly 'application/json'?: { readonly schema: Schema } };
}

/** The paths of a schema's fields that a narrow scope would not get. */
function undecided(schema: Schema, decided: Fields[string] | undefined, path = ''): string[] {
  if (decided === undefined) return [path];
  if (decided === WHOLE) return [];
  const { oneOf = [], anyOf = [], allOf = [], items = [], properties = {} } = schema;
  return [
    ...(schema.additionalProperties ? [`${path}.*`] : []),
    ...[oneOf, anyOf, allOf, items].flat().flatMap((each) => undecided(each, decided, path)),
    ...Object.entries(properties).flatMap(([name, inner]) =>
      undecided(inner, decided[name], `${path}.${name}`),
    ),
  ];
}

/** The schemas of a command's reply, or of a route's successful responses. */
function schemasOf(handler: object): Schema[] {
  const extras = Reflect.getMetadata('microservices:pattern_extras', handler) as
    | Record<string, RequestContract<unknown, unknown>>
    | undefined;
  if (extras) return [extras[CONTRACT_EXTRA]!.replySchema];
  const responses = Reflect.getMetadata('swagger/apiResponse', handler) as Record<string, Response>;
  return Object.entries(responses)
    .filter(([status]) => status.startsWith('2') && status !== '204')
    .map(([, { schema, content }]) => schema ?? content!['application/json']!.schema);
}

async function openHandlers() {
  const files = await Promise.all(
    sources.map(({ path }) => import(resolve(root, path)) as Promise<Record<string, Function>>),
  );
  return files
    .flatMap((file) => Object.values(file))
    .flatMap(({ name, prototype = {} }) =>
      Object.values(Object.getOwnPropertyDescriptors(prototype)).flatMap(({ value: handler }) =>
        typeof handler === 'function' && Reflect.hasMetadata(OPEN_TO, handler)
          ? [{ name: `${name}.${handler.name}`, handler: handler as object }]
          : [],
      ),
    );
}

describe('the fields that a narrow scope could get', () => {
  it('each have a decision in src/kits/auth/narrow-scopes/decided-fields.ts', async () => {
    const handlers = await openHandlers();
    expect(handlers).toHaveLength(sources.flatMap(({ text }) => text.match(OPENED) ?? []).length);
    const missing = handlers.flatMap(({ name, handler }) => {
      const { decided } = Reflect.getMetadata(OPEN_TO, handler) as Opening;
      return schemasOf(handler).flatMap((schema) => undecided(schema, decided, `${name}: `));
    });
    expect(missing).toEqual([]);
  });

  it('are found out when they have none', () => {
    const item = s.object({ id: s.string(), note: s.string(), labels: s.anyObject() });
    const schema = s.object({ data: s.array(s.oneOf([item])) }) as Schema;
    expect(undecided(schema, { data: fields('id labels') })).toEqual([
      '.data.note',
      '.data.labels.*',
    ]);
  });
});

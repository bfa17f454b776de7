import { isJsonObject, type JsonObject } from '#lib/json/json-object.js';
import type { SchemaDocument } from '../event-schema.js';

/** A schema as an object; `true` is `{}`. */
export type SchemaObject = JsonObject;

/** The keywords that compatibility checks support. */
export const decidedKeywords = [
  'type',
  'enum',
  'const',
  'properties',
  'required',
  'additionalProperties',
  'minProperties',
  'maxProperties',
  'items',
  'minItems',
  'maxItems',
  'uniqueItems',
  'minLength',
  'maxLength',
  'pattern',
  'format',
  'minimum',
  'maximum',
  'exclusiveMinimum',
  'exclusiveMaximum',
  'multipleOf',
] as const;

/** Keywords that do not affect which documents match. */
const annotations = [
  '$schema',
  '$id',
  '$comment',
  '$defs',
  'definitions',
  'title',
  'description',
  'default',
  'examples',
  'deprecated',
  'readOnly',
  'writeOnly',
  'contentEncoding',
  'contentMediaType',
] as const;

const known: ReadonlySet<string> = new Set([...decidedKeywords, ...annotations]);

/** An unsupported keyword and its position. */
export interface UndecidedKeyword {
  readonly keyword: string;
  /** JSON Pointer of the schema that uses it. */
  readonly path: string;
}

/** A JSON Pointer from its steps. */
export const pointer = (...steps: readonly string[]): string =>
  steps.map((step) => `/${step.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');

/** The subschemas that compatibility checks compare, with their positions. */
const childrenOf = (schema: SchemaObject): readonly (readonly [string, unknown])[] => {
  const { properties, additionalProperties, items } = schema;
  return [
    ...(isJsonObject(properties)
      ? Object.entries(properties).map(
          ([name, child]) => [pointer('properties', name), child] as const,
        )
      : []),
    ['/additionalProperties', additionalProperties],
    ['/items', items],
  ];
};

/** The first unsupported keyword; draft-07's list of `items` is one too. */
export const firstUndecided = (schema: SchemaDocument, path = ''): UndecidedKeyword | undefined => {
  if (typeof schema === 'boolean') return undefined;
  if (Array.isArray(schema['items'])) return { keyword: 'items', path: path || '/' };
  const keyword = Object.keys(schema).find((name) => !known.has(name));
  if (keyword !== undefined) return { keyword, path: path || '/' };
  for (const [step, child] of childrenOf(schema)) {
    const found = isJsonObject(child) ? firstUndecided(child, path + step) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
};

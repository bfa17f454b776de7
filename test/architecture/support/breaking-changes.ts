/** Finds the changes of public messages that would break a program which works today. */
import { Ajv2020 } from 'ajv/dist/2020.js';
import { isDeepStrictEqual } from 'node:util';

import { isJsonObject, type JsonObject } from '#lib/json/json-object.js';
import { Inclusion } from '#modules/catalog/domain/compatibility/inclusion.js';
import { decidedKeywords } from '#modules/catalog/domain/compatibility/keywords.js';

/** Whether Millrace reads a message, or writes it. */
export type Direction = 'receives' | 'sends';

/** Schemas by the name of their message. A `$ref` in them names one of `shared`. */
export type Snapshot = Readonly<Record<Direction | 'shared', JsonObject>>;

const NOTES = ['title', 'description', 'default', 'example', 'examples', 'deprecated', 'writeOnly'];
const CHILDREN = ['properties', 'items', 'additionalProperties'];
const ALTERNATIVES = ['oneOf', 'anyOf'];
/** A reader relies on these. The limits of a value that Millrace sends may change. */
const SHAPE = ['type', 'required', 'format', 'const'];

const ajv = new Ajv2020({ strict: false, validateFormats: false });
const inclusion = new Inclusion((schema, value) => ajv.validate(schema, value), false);

const asObject = (value: unknown): JsonObject => (isJsonObject(value) ? value : {});
const only = (schema: JsonObject, isKept: (keyword: string) => boolean): JsonObject =>
  Object.fromEntries(Object.entries(schema).filter(([keyword]) => isKept(keyword)));
const mapValues = (object: JsonObject, change: (value: unknown, name: string) => unknown) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value, name)]));

/** A schema without the keywords that only explain it. */
export function withoutNotes(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(withoutNotes);
  if (!isJsonObject(schema)) return schema;
  return mapValues(
    only(schema, (keyword) => !NOTES.includes(keyword)),
    (value, keyword) =>
      keyword === 'properties' ? mapValues(asObject(value), withoutNotes) : withoutNotes(value),
  );
}

/** The messages of a direction, with each `$ref` replaced by its schema. */
function expanded(snapshot: Snapshot, direction: Direction): JsonObject {
  const expand = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(expand);
    if (!isJsonObject(value)) return value;
    const { $ref } = value;
    if (typeof $ref !== 'string') return mapValues(value, expand);
    return expand(snapshot.shared[$ref.split('/').at(-1)!]);
  };
  return mapValues(snapshot[direction], expand);
}

function branchesOf(schema: JsonObject): readonly JsonObject[] | undefined {
  const branches = (schema['oneOf'] ?? schema['anyOf']) as JsonObject[] | undefined;
  const rest = only(schema, (keyword) => !ALTERNATIVES.includes(keyword));
  return branches?.map((branch) => ({
    ...rest,
    ...branch,
    properties: { ...asObject(rest['properties']), ...asObject(branch['properties']) },
    required: [rest['required'] ?? [], branch['required'] ?? []].flat(),
  }));
}

class Comparison {
  constructor(private readonly direction: Direction) {}

  /** Each break as a clause. `path` is a JSON Pointer into the message. */
  of(before: unknown, after: unknown, path = ''): readonly string[] {
    if (before === false) return [];
    if (after === false) return this.direction === 'receives' ? [`${path} is rejected now`] : [];
    const [old, now] = [asObject(before), asObject(after)];
    if (branchesOf(old) ?? branchesOf(now)) return this.ofBranches(old, now, path);
    return [
      ...(this.direction === 'receives' ? narrowed(old, now, path) : reshaped(old, now, path)),
      ...undecided(old, now, path),
      ...this.ofChildren(old, now, path),
    ];
  }

  /** Each form that a sender may write must fit a form that the reader knows. */
  private ofBranches(old: JsonObject, now: JsonObject, path: string): readonly string[] {
    const [olds, news] = [branchesOf(old) ?? [old], branchesOf(now) ?? [now]];
    const trials =
      this.direction === 'receives'
        ? olds.map((before) => news.map((after) => this.of(before, after, path)))
        : news.map((after) => olds.map((before) => this.of(before, after, path)));
    return trials.flatMap((breaks) => breaks.sort((a, b) => a.length - b.length)[0] ?? []);
  }

  private ofChildren(old: JsonObject, now: JsonObject, path: string): readonly string[] {
    const fields = asObject(now['properties']);
    return [
      ...Object.entries(asObject(old['properties'])).flatMap(([name, field]) =>
        Object.hasOwn(fields, name)
          ? this.of(field, fields[name], `${path}/${name}`)
          : [`${path}/${name} was removed`],
      ),
      ...['items', 'additionalProperties']
        .filter((keyword) => keyword in old || keyword in now)
        .flatMap((keyword) => this.of(old[keyword], now[keyword], `${path}/*`)),
    ];
  }
}

const placeOf = (path: string): string => path || 'the value';

/** The catalog's check: the new request must allow every value that the old one allowed. */
function narrowed(old: JsonObject, now: JsonObject, path: string): readonly string[] {
  const flat = (schema: JsonObject) => only(schema, (keyword) => !CHILDREN.includes(keyword));
  return inclusion
    .faults(flat(old), flat(now))
    .map(({ keyword }) =>
      keyword.startsWith('required/')
        ? `${path}${keyword.slice('required'.length)} is required now`
        : `${placeOf(path)} allows less by its "${keyword}"`,
    );
}

/** The same check in reverse. A list of words may grow, but a reader may wait for each old word. */
function reshaped(old: JsonObject, now: JsonObject, path: string): readonly string[] {
  const shape = (schema: JsonObject) => only(schema, (keyword) => SHAPE.includes(keyword));
  const [oldWords = [], words = oldWords] = [old['enum'], now['enum']] as unknown[][];
  return [
    ...inclusion
      .faults(shape(now), shape(old))
      .map(({ keyword }) =>
        keyword.startsWith('required/')
          ? `${path}${keyword.slice('required'.length)} may be missing now`
          : `${placeOf(path)} has another "${keyword}"`,
      ),
    ...oldWords
      .filter((word) => !words.includes(word))
      .map((word) => `${placeOf(path)} is never ${JSON.stringify(word)} now`),
  ];
}

/** The catalog's check does not see keywords such as `allOf`, so each change of them counts. */
function undecided(old: JsonObject, now: JsonObject, path: string): readonly string[] {
  return Object.keys({ ...old, ...now })
    .filter((keyword) => !(decidedKeywords as readonly string[]).includes(keyword))
    .filter((keyword) => !isDeepStrictEqual(old[keyword], now[keyword]))
    .map((keyword) => `${placeOf(path)} has another "${keyword}"`);
}

/** A sentence for each message that changed in a breaking way, with the remedy. */
export function breakingChanges(before: Snapshot, after: Snapshot): readonly string[] {
  return (['receives', 'sends'] as const).flatMap((direction) => {
    const present = expanded(after, direction);
    return Object.entries(expanded(before, direction)).flatMap(([name, old]) => {
      const now = present[name];
      const breaks =
        now === undefined ? ['it was removed'] : new Comparison(direction).of(old, now);
      if (breaks.length === 0) return [];
      const next = /^.*\.v(?=(\d+))/.exec(name);
      const remedy = next ? `${next[0]}${Number(next[1]) + 1}` : 'of each contract';
      return `${name} breaks its users: ${breaks.join(', and ')}. Keep it as it was, and add a new version ${remedy}.`;
    });
  });
}

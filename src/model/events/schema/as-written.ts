/** Makes Ajv read a JSON Schema as the drafts define it, where its own rules differ. Pure. */
import type { FuncKeywordDefinition } from 'ajv';

import { canonicalJson } from '#lib/json/canonical-json.js';
import { decimalOf } from '#lib/json/exact-numbers.js';
import { isJsonObject } from '#lib/json/json-object.js';

const HOLDS_DATA = new Set(['const', 'enum', 'default', 'examples', 'dependentRequired']);
const HOLDS_NAMES = new Set([
  '$defs',
  'definitions',
  'properties',
  'patternProperties',
  'dependentSchemas',
  'dependencies',
]);

/**
 * A copy without the keywords that only Ajv knows, and in which a fragment that was inlined twice
 * refers to its first copy. Beside `type`, OpenAPI's `nullable` stays and allows null.
 */
export function forAjv(schema: unknown): unknown {
  const fragments = new Map<string, string>();
  const copy = (node: unknown, base: string): unknown => {
    if (Array.isArray(node)) return node.map((each) => copy(each, base));
    if (!isJsonObject(node)) return node;
    const { $id } = node;
    const id = typeof $id === 'string' ? URL.parse($id, base)?.href : undefined;
    if (id !== undefined) {
      const text = canonicalJson(node);
      if (fragments.get(id) === text) return { $ref: $id };
      fragments.set(id, text);
    }
    const inner = (value: unknown) => copy(value, id ?? base);
    const members = Object.entries(node).flatMap(([keyword, value]) => {
      if (keyword === '$async' || keyword === '$schema') return [];
      if (keyword === 'nullable' && !(value === true && 'type' in node)) return [];
      if (HOLDS_DATA.has(keyword)) return [[keyword, value]];
      if (!HOLDS_NAMES.has(keyword) || !isJsonObject(value)) return [[keyword, inner(value)]];
      const named = Object.entries(value).map(([name, each]) => [name, inner(each)]);
      return [[keyword, Object.fromEntries(named)]];
    });
    const copied = Object.fromEntries(members) as Record<string, unknown>;
    if (id === undefined || !('$ref' in copied)) return copied;
    // Ajv never ends if these two keywords stand side by side in a fragment.
    const { $ref, allOf = [], ...others } = copied;
    return { ...others, allOf: [allOf, { $ref }].flat() };
  };
  return copy(schema, 'schema://root/');
}

/** A finite number's digits and their power of ten. */
function scaled(value: number): readonly [bigint, number] {
  const [digits = '0', exponent = '0'] = decimalOf(String(value))!.split('e');
  return [BigInt(digits), Number(exponent)];
}

function isMultipleOf(step: number, value: number): boolean {
  if (Number.isSafeInteger(step) && Number.isSafeInteger(value)) return value % step === 0;
  if (!Number.isFinite(value)) return false;
  const [[digits, exponent], [stepDigits, stepExponent]] = [scaled(value), scaled(step)];
  const shifted = (by: number): bigint => 10n ** BigInt(Math.max(0, by));
  return (
    (digits * shifted(exponent - stepExponent)) %
      (stepDigits * shifted(stepExponent - exponent)) ===
    0n
  );
}

/** Ajv's own keyword divides doubles, for which 19.01 is no multiple of 0.01. */
export const multipleOf: FuncKeywordDefinition = {
  keyword: 'multipleOf',
  type: 'number',
  schemaType: 'number',
  errors: false,
  error: { message: ({ schema }) => `must be multiple of ${schema}` },
  validate: isMultipleOf,
};

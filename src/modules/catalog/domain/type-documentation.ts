import { FieldInvalid } from '#lib/http/request-errors.js';
import { isDeeperThan } from '#lib/json/depth.js';
import { withDoubles } from '#lib/json/long-numbers.js';
import type { SchemaValidator } from '#model/events/schema/compile-schema.js';
import { ExampleMismatch, ExamplesTooLarge } from './catalog.errors.js';
import { ANY_TYPE, schemaLimits, type TypeDocumentation } from './event-schema.js';
import { jsonEqual } from './json-equal.js';

/** `bytes` is for all examples of a type together, as JSON. */
export const exampleLimits = { count: 10, bytes: 128 * 1024 } as const;

/** The documentation of a new type. */
export const undocumented: TypeDocumentation = { description: '', examples: [], deprecated: false };

const FIELDS = ['description', 'examples', 'deprecated'] as const;

/** The fields to which a request gives another value. A missing field keeps its value. */
export const changedDocumentation = (
  current: TypeDocumentation,
  request: Partial<TypeDocumentation>,
): readonly (keyof TypeDocumentation)[] =>
  FIELDS.filter((name) => request[name] !== undefined && !jsonEqual(current[name], request[name]));

/** @throws FieldInvalid, ExamplesTooLarge */
export function requireUsableExamples(type: string, examples: readonly unknown[]): void {
  if (type === ANY_TYPE && examples.length > 0)
    throw new FieldInvalid('examples', '`*` stands for other types, so it cannot have examples.');
  const { depth } = schemaLimits;
  if (examples.some((example) => isDeeperThan(depth, example)))
    throw new ExamplesTooLarge(`An example may have at most ${depth} nested levels.`);
  const bytes = Buffer.byteLength(JSON.stringify(examples));
  if (bytes > exampleLimits.bytes)
    throw new ExamplesTooLarge(
      `The examples of a type may have at most ${exampleLimits.bytes} bytes together; these have ${bytes}.`,
    );
}

/** @throws ExampleMismatch for the first example that the schema rejects */
export function requireMatchingExamples(
  { type, examples = [] }: { readonly type: string; readonly examples?: readonly unknown[] },
  validate: SchemaValidator,
): void {
  for (const [index, example] of examples.entries()) {
    const errors = validate(withDoubles(example));
    if (errors[0] === undefined) continue;
    throw new ExampleMismatch(
      `examples[${index}] of "${type}" does not match the schema: ${errors[0].path || 'it'} ${errors[0].message}.`,
      { eventType: type, index, errors },
    );
  }
}

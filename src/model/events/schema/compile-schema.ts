import { Ajv, type ErrorObject, type Options } from 'ajv';
import formats from 'ajv-formats';
import { Ajv2020 } from 'ajv/dist/2020.js';

import { SchemaInvalid } from '../event.errors.js';
import { forAjv, multipleOf } from './as-written.js';
import { linearPatterns, TimeLimit, uniqueItems } from './bounded-checks.js';

/** Supported drafts of JSON Schema. */
type SchemaDraft = 'draft-07' | '2020-12';

const drafts: ReadonlyMap<string, SchemaDraft> = new Map([
  ['http://json-schema.org/draft-07/schema', 'draft-07'],
  ['https://json-schema.org/draft-07/schema', 'draft-07'],
  ['http://json-schema.org/schema', '2020-12'],
  ['http://json-schema.org/draft/2020-12/schema', '2020-12'],
  ['https://json-schema.org/draft/2020-12/schema', '2020-12'],
]);

/**
 * The draft in a schema's `$schema`; 2020-12 if it is not set.
 * @throws SchemaInvalid if the draft is not supported
 */
export const draftOf = (schema: Readonly<Record<string, unknown>> | boolean): SchemaDraft => {
  const named = typeof schema === 'object' ? schema['$schema'] : undefined;
  if (named === undefined) return '2020-12';
  const draft = typeof named === 'string' ? drafts.get(named.replace(/#$/, '')) : undefined;
  if (draft === undefined)
    throw new SchemaInvalid('"$schema" must name draft 2020-12 or draft-07.', { $schema: named });
  return draft;
};

/** A registered JSON Schema. */
export type JsonSchemaDocument = Readonly<Record<string, unknown>> | boolean;

/** One violation of a schema by a document. */
export interface SchemaFault {
  /** JSON Pointer into the document; empty for the whole document. */
  readonly path: string;
  readonly message: string;
}

/**
 * Checks a document and returns its violations.
 * @param bytes the size of its JSON. Without it, the check always pays for a time limit.
 */
export type SchemaValidator = (document: unknown, bytes?: number) => readonly SchemaFault[];

/** For compiling only: `requireValid` has already checked the schema. */
const options: Options = {
  // The drafts define unknown keywords and formats as annotations.
  strict: false,
  logger: false,
  meta: false,
  // Otherwise each object would have the properties `constructor` and `toString`.
  ownProperties: true,
  validateSchema: false,
};

/** Cached, because compiling a meta-schema costs more than most schemas. */
const draftValidators: Partial<Record<SchemaDraft, Ajv>> = {};

const requireValid = (schema: JsonSchemaDocument, draft: SchemaDraft): void => {
  const Validator = draft === 'draft-07' ? Ajv : Ajv2020;
  const validator = (draftValidators[draft] ??= new Validator({ strict: false, logger: false }));
  if (validator.validateSchema(schema) !== true)
    throw new SchemaInvalid(
      `The JSON Schema is not valid in draft ${draft}: ${validator.errorsText(validator.errors, { dataVar: 'schema' })}.`,
      { draft },
    );
};

const faultOf = ({ instancePath, message, params }: ErrorObject): SchemaFault => {
  const extra: unknown = params['additionalProperty'] ?? params['unevaluatedProperty'];
  const name = typeof extra === 'string' ? ` ("${extra}")` : '';
  return { path: instancePath, message: `${message ?? 'does not match'}${name}` };
};

/** Smaller documents need no time limit. The expression of the format `url` takes cubic time. */
const SMALL_BYTES = { usual: 16 * 1024, withSlowFormat: 512 };
const SLOW_FORMAT = /"format":"(?!(?:date|time|date-time|uuid|int32|int64|float|double)")/;
const TOO_SLOW = { path: '', message: 'cannot be checked: the schema takes too long for it' };

/** Converts a stack overflow of a recursive schema or a very deep document to a fault. */
const faultsOf = (validate: () => readonly ErrorObject[]): readonly SchemaFault[] => {
  try {
    return validate().map(faultOf);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return [{ path: '', message: 'cannot be checked: the schema or the document is too deep' }];
  }
};

/**
 * Compiles a JSON Schema of draft 2020-12 (the default) or draft-07, including its formats. Takes
 * milliseconds for large schemas, so keep the result.
 * @throws SchemaInvalid
 */
export const compileSchema = (schema: JsonSchemaDocument): SchemaValidator => {
  const draft = draftOf(schema);
  try {
    const readable = forAjv(schema) as JsonSchemaDocument;
    requireValid(readable, draft);
    // References can multiply the work with each level of the schema or the document.
    const text = JSON.stringify(schema);
    let isUnbounded = /"\$(?:ref|dynamicRef|recursiveRef)":/.test(text);
    const smallBytes = SMALL_BYTES[SLOW_FORMAT.test(text) ? 'withSlowFormat' : 'usual'];
    const all = { ...options, code: { regExp: linearPatterns(() => (isUnbounded = true)) } };
    const ajv = draft === 'draft-07' ? new Ajv(all) : new Ajv2020(all);
    formats.default(ajv);
    ajv.removeKeyword('uniqueItems').addKeyword(uniqueItems);
    ajv.removeKeyword('multipleOf').addKeyword(multipleOf);
    // Ajv refuses this keyword of draft 4, which later drafts ignore.
    ajv.removeKeyword('id');
    const validate = ajv.compile(readable);
    const limit = new TimeLimit();
    return (document, bytes = Infinity) => {
      const check = () => faultsOf(() => (validate(document) ? [] : (validate.errors ?? [])));
      return isUnbounded || bytes > smallBytes ? (limit.run(check, bytes) ?? [TOO_SLOW]) : check();
    };
  } catch (error) {
    if (error instanceof SchemaInvalid) throw error;
    const why = error instanceof Error ? error.message : 'it cannot be compiled';
    throw new SchemaInvalid(`The JSON Schema is not valid: ${why.slice(0, 500)}.`, { draft });
  }
};

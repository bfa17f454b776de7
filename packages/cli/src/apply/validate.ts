import type { ErrorObject } from 'ajv';

import type { Definitions, Fault, Path, SchemaDefinition } from './definitions.js';
import { fileSchema } from './file-schema.generated.js';

const TYPE_NAMES: Readonly<Record<string, string>> = {
  object: 'a mapping',
  array: 'a list',
  string: 'a text',
  integer: 'a whole number',
  number: 'a number',
  boolean: 'true or false',
};

const pathOf = (pointer: string): Path =>
  pointer
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));

function faultOf(error: ErrorObject, below: Path = []): Fault {
  const { keyword, params, parentSchema, propertyName } = error;
  const path = [...below, ...pathOf(error.instancePath)];
  const fault = (problem: string, ...key: Path): Fault => ({
    path: [...path, ...key],
    message: `${path.join('.') || 'The file'} ${problem}.`,
  });
  const form = parentSchema?.['description'];
  if (propertyName !== undefined)
    return fault(`cannot have the name "${propertyName}". Use ${form}`, propertyName);
  switch (keyword) {
    case 'additionalProperties': {
      const [field, known] = [params['additionalProperty'], parentSchema!['properties']];
      return fault(`has no field "${field}". Use ${Object.keys(known).join(', ')}`, field);
    }
    case 'required':
      return fault(`needs the field "${params['missingProperty']}"`);
    case 'type':
      return fault(`must be ${TYPE_NAMES[[params['type']].flat()[0]]}`);
    case 'enum':
      return fault(`must be one of ${params['allowedValues'].filter(Boolean).join(', ')}`);
    case 'oneOf':
      return fault(`must be ${form}`);
    default:
      return fault(error.message!);
  }
}

/** Ajv reports each failed alternative beside the choice, and a wrong name twice. */
const isRepetition = ({ keyword, schemaPath }: ErrorObject): boolean =>
  keyword === 'propertyNames' || schemaPath.includes('/oneOf/');

/** Millrace has no dry run for schemas, so this checks them against their drafts as it does. */
async function schemaFaults({ topics = {} }: Definitions): Promise<Fault[]> {
  const [{ Ajv }, { Ajv2020 }] = await Promise.all([import('ajv'), import('ajv/dist/2020.js')]);
  const [draft07, draft2020] = [new Ajv(), new Ajv2020()];
  const check = ({ schema }: SchemaDefinition, path: Path): Fault[] => {
    if (typeof schema === 'boolean') return [];
    const { $schema, ...keywords } = schema;
    const ajv = String($schema).includes('/draft-07/') ? draft07 : draft2020;
    return ajv.validateSchema(keywords) === true ? [] : [faultOf(ajv.errors![0]!, path)];
  };
  return Object.entries(topics).flatMap(([topic, definition]) =>
    Object.entries(definition?.schemas ?? {}).flatMap(([type, each]) =>
      check(each, ['topics', topic, 'schemas', type, 'schema']),
    ),
  );
}

function checkingFaults({ topics = {} }: Definitions): Fault[] {
  const steps = ['checkSchemas', 'enforceSchemas', 'requireSchemas'] as const;
  return Object.entries(topics).flatMap(([name, topic]) => {
    const off = steps.find((step) => topic?.[step] === false);
    const on = steps.findLast((step) => topic?.[step] === true);
    if (!off || !on || steps.indexOf(on) < steps.indexOf(off)) return [];
    const message = `topics.${name}.${off} cannot be false, because ${on} includes it.`;
    return [{ path: ['topics', name, off], message }];
  });
}

/** The faults that a file's content has in every installation. None: it is `Definitions`. */
export async function faultsOf(content: unknown): Promise<readonly Fault[]> {
  const { Ajv } = await import('ajv');
  const ajv = new Ajv({ allErrors: true, verbose: true, strict: false, validateFormats: false });
  if (ajv.validate<Definitions>(fileSchema, content))
    return [...checkingFaults(content), ...(await schemaFaults(content))];
  return ajv.errors!.filter((error) => !isRepetition(error)).map((error) => faultOf(error));
}

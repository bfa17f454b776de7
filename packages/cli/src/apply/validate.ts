import type { ErrorObject } from 'ajv';

import type { Fault, Path } from './definitions.js';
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

function faultOf(error: ErrorObject): Fault {
  const { keyword, params, parentSchema, propertyName } = error;
  const path = pathOf(error.instancePath);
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
      const names = Object.keys(known).filter((name) => !known[name].deprecated);
      return fault(`has no field "${field}". Use ${names.join(', ')}`, field);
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

/** Ajv reports each failed alternative beside the choice or the condition, and a wrong name twice. */
const isRepetition = ({ keyword, schemaPath }: ErrorObject): boolean =>
  keyword === 'propertyNames' || keyword === 'if' || schemaPath.includes('/oneOf/');

/** The faults in the form of a file's content. None: it is `Definitions`. */
export async function faultsOf(content: unknown): Promise<readonly Fault[]> {
  const { Ajv } = await import('ajv');
  const ajv = new Ajv({
    allErrors: true,
    verbose: true,
    strict: false,
    validateFormats: false,
    // The schema is our own and runs once, so these two would only cost time.
    validateSchema: false,
    code: { optimize: false },
  });
  if (ajv.validate(fileSchema, content)) return [];
  return ajv.errors!.filter((error) => !isRepetition(error)).map((error) => faultOf(error));
}

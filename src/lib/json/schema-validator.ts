import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';

const ajv = new Ajv2020({
  strict: false,
  allowUnionTypes: true,
  allErrors: false,
  validateFormats: false,
  // These schemas are Millrace's own. Compiling the meta-schema would cost each start 0.1 s.
  validateSchema: false,
});
const compiled = new WeakMap<object, ValidateFunction>();

/** The check of one of Millrace's own JSON Schemas. It is compiled at the first call. */
export function validatorOf(schema: object): ValidateFunction {
  return compiled.getOrInsertComputed(schema, () => ajv.compile(schema));
}

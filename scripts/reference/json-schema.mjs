/** Shows the JSON Schemas of the OpenAPI document as types and tables of fields. */
import { anchorOf, code, prose, table } from './markdown.mjs';

const CONSTRAINTS = {
  default: 'Default',
  minimum: 'Min',
  maximum: 'Max',
  minLength: 'Min length',
  maxLength: 'Max length',
  minItems: 'Min items',
  maxItems: 'Max items',
  pattern: 'Pattern',
};

const variantsOf = (schema) => schema.oneOf ?? schema.anyOf;
const either = (types) => [...new Set(types)].join(' or ');
const literal = (value) => code(value && typeof value === 'string' ? value : JSON.stringify(value));

/** A type in a few words. A named one links to its section of objects.md. */
export function typeOf(schema = {}) {
  const name = schema.$ref?.split('/').at(-1);
  if (name) return `[${name}](objects.md#${anchorOf(name)})`;
  if (schema.enum) return schema.enum.map(literal).join(', ');
  if (variantsOf(schema)) return either(variantsOf(schema).map(typeOf));
  const { type = 'any', items, additionalProperties: values, format } = schema;
  const words = {
    array: items && `array of ${typeOf(items)}`,
    object: typeof values === 'object' && `map of ${typeOf(values)}`,
    string: format,
  };
  return either([type].flat().map((each) => words[each] || each));
}

/** A schema's description, followed by its default and its limits. */
export function describe(schema) {
  const constraints = Object.entries(CONSTRAINTS)
    .filter(([key]) => key in schema)
    .map(([key, label]) => `${label}: ${literal(schema[key])}.`);
  return [prose(schema.description), ...constraints].join(' ').trim();
}

/** The fields of a schema and of the unnamed objects in it, each with its path. */
function fieldsOf(schema, path) {
  const forms = (variantsOf(schema) ?? [])
    .map((each) => fieldsOf(each, path))
    .filter((fields) => fields.length > 0);
  if (forms.length === 1) return forms[0];
  if (forms.length > 1)
    return forms.flatMap((fields, index) =>
      fields.map((field) => ({ ...field, form: [index + 1, ...field.form] })),
    );
  if (schema.items) return fieldsOf(schema.items, `${path}[]`);
  if (schema.additionalProperties?.properties)
    return fieldsOf(schema.additionalProperties, `${path}.*`);
  return Object.entries(schema.properties ?? {}).flatMap(([key, value]) => {
    const name = path ? `${path}.${key}` : key;
    const mark = schema.required?.includes(key) ? '' : '?';
    return [{ name: name + mark, value, form: [] }, ...fieldsOf(value, name)];
  });
}

/** The table of a schema's fields, or nothing if it has none of its own. */
export const fieldTable = (schema = {}) =>
  table(
    ['Field', 'Type', 'Description'],
    fieldsOf(schema, '').map(({ name, value, form }) => [
      code(name) + (form.length > 0 ? ` (form ${form.join('.')})` : ''),
      typeOf(value),
      describe(value),
    ]),
  );

import { isDeepStrictEqual } from 'node:util';

import type { JsonSchema } from '#kafka/contracts/contract.js';
import { isJsonObject } from '#lib/json/json-object.js';

const pascalCase = (text: string): string =>
  text.replaceAll(/(?:^|[^a-zA-Z\d]+)(.)/g, (_, first: string) => first.toUpperCase());

/**
 * Prepares schemas for code generators. Each object and list of words gets a title, or they would
 * call it `AnonymousSchema_17`. A schema that has its own title appears once, and becomes one type.
 */
export class AsyncApiModels {
  /** The document's `components.schemas`. */
  readonly shared: Record<string, JsonSchema> = {};

  /** Returns the schema with titles, or a reference to it. `place` names one without a title. */
  add(schema: JsonSchema, place: string): JsonSchema {
    const { title } = schema;
    if (typeof title === 'string') {
      const model = this.titled(schema, title);
      this.shared[title] ??= model;
      // A variant, such as one that allows null, has the title of its original.
      if (isDeepStrictEqual(this.shared[title], model))
        return { $ref: `#/components/schemas/${title}` };
    }
    return this.titled(schema, pascalCase(place));
  }

  private titled(schema: JsonSchema, title: string): JsonSchema {
    // Modelina would make the text "true" of a boolean in a list.
    const { enum: words, ...rest } = schema;
    if (schema['type'] === 'boolean' && Array.isArray(words) && words.length === 1)
      return { ...rest, const: words[0] };
    const { properties, items, additionalProperties: values, oneOf } = schema;
    const child = (inner: unknown, place: string) =>
      isJsonObject(inner) ? this.add(inner, `${title} ${place}`) : inner;
    const fields = Object.entries(isJsonObject(properties) ? properties : {});
    const isModel = [schema['type']].flat().includes('object') || 'enum' in schema;
    return {
      ...schema,
      ...(isModel && { title }),
      ...(fields.length > 0 && {
        properties: Object.fromEntries(fields.map(([name, inner]) => [name, child(inner, name)])),
      }),
      ...(items !== undefined && { items: child(items, 'item') }),
      ...(values !== undefined && { additionalProperties: child(values, 'value') }),
      ...(Array.isArray(oneOf) && {
        oneOf: oneOf.map((each, at) => child(each, `form ${at + 1}`)),
      }),
    };
  }
}

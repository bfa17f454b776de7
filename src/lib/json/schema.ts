/**
 * Builds JSON Schemas that know their TypeScript type, so one declaration serves the compiler,
 * the checks of messages, /asyncapi.json and /openapi.json. Import it as `* as s`.
 */

/** A JSON Schema whose values have the type `Value`. */
export type Schema<Value = unknown> = {
  readonly title?: string;
  readonly description?: string;
  /** Type carrier only; never set. */
  readonly carrier?: Value;
};

/** The type of a schema's values. */
export type Infer<Of extends Schema> = Required<Of>['carrier'];

/** The schemas of an object's fields, by name. */
export type Fields = Readonly<Record<string, Schema>>;

/** A description, or keywords such as `minimum` and `example`. */
export type Notes = string | Readonly<Record<string, unknown>>;

/** A symbol, so that JSON does not show it. */
const OPTIONAL = Symbol('optional');
type Optional = { readonly [OPTIONAL]: true };

type OptionalNames<Of> = { [Name in keyof Of]: Of[Name] extends Optional ? Name : never }[keyof Of];
type Values<Of extends Fields> = { readonly [Name in keyof Of]: Infer<Of[Name]> };
type Flat<Of> = { [Name in keyof Of]: Of[Name] };

/** The type of an object with these fields. */
export type ObjectOf<Of extends Fields> = Flat<
  Omit<Values<Of>, OptionalNames<Of>> & Partial<Pick<Values<Of>, OptionalNames<Of>>>
>;

/** The schema of an object. Spread its `properties` to extend it. */
export type ObjectSchema<Of extends Fields> = Schema<ObjectOf<Of>> & { readonly properties: Of };

const make = <Value>(keywords: object, notes?: Notes): Schema<Value> => ({
  ...keywords,
  ...(typeof notes === 'string' ? { description: notes } : notes),
});

const mapFields = (fields: Fields, map: (schema: Schema, name: string) => unknown): object =>
  Object.fromEntries(Object.entries(fields).map(([name, schema]) => [name, map(schema, name)]));

export const string = (notes?: Notes) => make<string>({ type: 'string' }, notes);
export const integer = (notes?: Notes) => make<number>({ type: 'integer' }, notes);
export const number = (notes?: Notes) => make<number>({ type: 'number' }, notes);
export const boolean = (notes?: Notes) => make<boolean>({ type: 'boolean' }, notes);

/** Any JSON value. */
export const anyValue = (notes?: Notes) => make<unknown>({}, notes);

/** A time in RFC 3339. */
export const time = (notes?: Notes) => make<string>({ type: 'string', format: 'date-time' }, notes);

/** One of these words. */
export const choice = <const Word extends string>(words: readonly Word[], notes?: Notes) =>
  make<Word>({ type: 'string', enum: [...words] }, notes);

/** Always `true`. */
export const confirmed = (notes?: Notes) => make<true>({ type: 'boolean', enum: [true] }, notes);

/** A list. */
export const array = <Item>(items: Schema<Item>, notes?: Notes) =>
  make<readonly Item[]>({ type: 'array', items }, notes);

/** An object with any names, whose values all fit one schema. */
export const record = <Value>(values: Schema<Value>, notes?: Notes) =>
  make<Readonly<Record<string, Value>>>({ type: 'object', additionalProperties: values }, notes);

/** Any JSON object. */
export const anyObject = (notes?: Notes) =>
  make<Readonly<Record<string, unknown>>>({ type: 'object', additionalProperties: true }, notes);

/** A value that fits exactly one of these schemas. */
export const oneOf = <Of extends Schema>(schemas: readonly Of[], notes?: Notes) =>
  make<Infer<Of>>({ oneOf: schemas }, notes);

/** The same schema with other notes. */
export const annotated = <Value>(schema: Schema<Value>, notes: Notes) => make<Value>(schema, notes);

/** Also allows null. */
export function nullable<Value>(schema: Schema<Value>, notes?: Notes): Schema<Value | null> {
  const { type, enum: words } = schema as { type?: string | string[]; enum?: unknown[] };
  const withNull = { type: [type, 'null'], ...(words && { enum: [...words, null] }) };
  return make({ ...schema, ...(typeof type === 'string' && withNull) }, notes);
}

/** Marks a field that an object may lack. */
export const optional = <Value>(schema: Schema<Value>): Schema<Value> & Optional => ({
  ...schema,
  [OPTIONAL]: true,
});

/** Whether an object may lack this field. */
export const isOptional = (schema: Schema): boolean => OPTIONAL in schema;

/** An object with these fields. It may have others. */
export function object<Of extends Fields>(properties: Of, notes?: Notes): ObjectSchema<Of> {
  const required = Object.keys(properties).filter((name) => !isOptional(properties[name]!));
  const keywords = { type: 'object', ...(required.length > 0 && { required }) };
  return { ...make<ObjectOf<Of>>(keywords, notes), properties };
}

/** An object with these fields and no others. */
export const closed = <Of extends Fields>(properties: Of) =>
  object(properties, { additionalProperties: false });

/** An object with a name in /openapi.json, and so in generated clients. */
export const named = <Of extends Fields>(title: string, properties: Of) =>
  object(properties, { title });

/** A page of a list. If the item has a name, the page gets one too. */
export const page = <Item>(item: Schema<Item>, more: Fields = {}) =>
  object(
    { data: array(item), nextCursor: nullable(string()), ...more },
    { title: item.title?.replace(/View$/, 'PageView') },
  );

/** The same fields, each of which an object may lack. */
export const partial = <Of extends Fields>(fields: Of) =>
  mapFields(fields, optional) as {
    readonly [Name in keyof Of]: Schema<Infer<Of[Name]>> & Optional;
  };

/** The same fields without their descriptions. */
export const undescribed = <Of extends Fields>(fields: Of) =>
  mapFields(fields, (schema) => ({ ...schema, description: undefined })) as Of;

/** A symbol, because responses and stored settings share the schema and have no defaults. */
const DEFAULT = Symbol('default');
type Defaulted = { readonly [DEFAULT]: unknown };

/** Gives a field the value that it has if a request omits it. */
export const defaulted = <Value>(
  schema: Schema<Value>,
  value: NoInfer<Value>,
): Schema<Value> & Defaulted => ({ ...schema, [DEFAULT]: value });

/** The defaults of those fields that have one. */
export const defaultsOf = <Of extends Fields>(fields: Of) =>
  mapFields(fields, (schema) => (schema as Defaulted)[DEFAULT]) as {
    readonly [Name in keyof Of]: Of[Name] extends Defaulted ? Infer<Of[Name]> : undefined;
  };

/**
 * Copies the declared fields of a request, and gives each missing one its default. Null also
 * selects the default, unless the field is nullable: there it is a value, such as "no limit".
 */
export const withDefaults = <Of extends Readonly<Record<string, Schema & Defaulted>>>(
  fields: Of,
  given: NoInfer<SettingsOf<Of>> | null | undefined,
) =>
  mapFields(fields, (schema, name) => {
    const value = given?.[name];
    const isNullable = Array.isArray((schema as { type?: unknown }).type);
    return value === null && isNullable ? null : (value ?? (schema as Defaulted)[DEFAULT]);
  }) as Values<Of>;

/** The type of `settings` with these fields. */
export type SettingsOf<Of extends Fields> = {
  readonly [Name in keyof Of]?: Infer<Of[Name]> | null;
};

/** Settings in a request: each may be missing or null, which selects its default. */
export const settings = <Of extends Fields>(
  fields: Of,
  defaults: Partial<Record<keyof Of, unknown>> = {},
) =>
  mapFields(fields, (schema, name) => optional(nullable(schema, { default: defaults[name] }))) as {
    readonly [Name in keyof Of]: Schema<Infer<Of[Name]> | null> & Optional;
  };

/** Copies only the declared fields, so a response cannot show others. Nested values stay whole. */
export function pick<Of extends Fields>(
  { properties }: { readonly properties: Of },
  value: NoInfer<ObjectOf<Of>>,
): ObjectOf<Of> {
  const values: Readonly<Record<string, unknown>> = value;
  return Object.fromEntries(
    Object.keys(properties).map((name) => [name, values[name]]),
  ) as ObjectOf<Of>;
}

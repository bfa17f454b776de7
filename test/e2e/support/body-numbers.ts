/** Finds every place for a number in the request bodies of an OpenAPI document. */

/** The parts of a JSON schema that lead to its fields. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

/** Field names; 0 stands for an item of a list. */
type Place = readonly (string | 0)[];

/** @param named the document's schemas; each is entered once on a path, because some are recursive */
export function placesOfNumbers(schema: Schema, named: Readonly<Record<string, Schema>>): Place[] {
  const { $ref, type, properties = {}, items, allOf = [], anyOf = [], oneOf = [] } = schema;
  if ($ref !== undefined) {
    const { [$ref.split('/').at(-1)!]: target = {}, ...others } = named;
    return placesOfNumbers(target, others);
  }
  const below = (step: string | 0, inner: Schema): Place[] =>
    placesOfNumbers(inner, named).map((place) => [step, ...place]);
  return [
    ...([type].flat().some((each) => each === 'number' || each === 'integer') ? [[]] : []),
    ...Object.entries(properties).flatMap(([name, inner]) => below(name, inner)),
    ...(items ? below(0, items) : []),
    ...[...allOf, ...anyOf, ...oneOf].flatMap((each) => placesOfNumbers(each, named)),
  ];
}

/** A copy of a body that has this number in this place. */
export function withNumber(body: unknown, [step, ...rest]: Place, number: number): unknown {
  if (step === undefined) return number;
  const inner = withNumber(Reflect.get(Object(body), step), rest, number);
  return step === 0 ? [inner] : { ...(body as object), [step]: inner };
}

/** How text is compared. */
export type TextTest = 'exact' | 'prefix' | 'suffix';

/** A number's exact value, which a double may only approximate. */
export interface NumberValue {
  readonly double: number;
  /** See `decimalOf`. */
  readonly decimal: string;
}

/** A JSON value that is neither object nor array. */
export type Scalar = string | NumberValue | boolean | null;

/** The tests that compare numbers. */
export const comparisons = ['gt', 'gte', 'lt', 'lte'] as const;
export type Comparison = (typeof comparisons)[number];

/** All tests of the dialect `data`. */
export const dataTests = [
  'exact',
  'prefix',
  'suffix',
  'exists',
  ...comparisons,
  'arrayContains',
  'elemMatch',
] as const;

/** A condition on an attribute in its canonical string form. */
export type AttributeCondition = { readonly op: 'attribute'; readonly name: string } & (
  | { readonly test: 'exact'; readonly values: readonly string[] }
  | { readonly test: 'prefix' | 'suffix'; readonly value: string }
);

/** A condition on a field of the JSON payload, at a path of member names and array indexes. */
export type DataCondition = { readonly op: 'data'; readonly path: DataPath } & (
  | { readonly test: 'exact' | 'arrayContains'; readonly values: readonly Scalar[] }
  | { readonly test: 'prefix' | 'suffix'; readonly value: string }
  | { readonly test: 'exists'; readonly value: boolean }
  | { readonly test: Comparison; readonly value: NumberValue }
  | {
      readonly test: 'elemMatch';
      /** One element must meet all of them. Their paths begin at the element. */
      readonly of: readonly DataCondition[];
      /** The conditions as the filter has them, in JSON. */
      readonly written: string;
    }
);

/** Steps from the payload's root. */
export type DataPath = readonly string[];

/** A parsed filter. `all` of nothing is true, `any` of nothing is false. */
export type FilterNode =
  | AttributeCondition
  | DataCondition
  | { readonly op: 'all' | 'any'; readonly of: readonly FilterNode[] }
  | { readonly op: 'not'; readonly of: FilterNode };

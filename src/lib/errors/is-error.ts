/**
 * Whether a value is an error. `instanceof` does not recognise errors from another realm (a vm
 * context), and `Error.isError` does not recognise error classes built without `class`.
 */
export const isError = (value: unknown): value is Error =>
  value instanceof Error || Error.isError(value);

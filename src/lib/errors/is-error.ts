import { isNativeError } from 'node:util/types';

/**
 * Whether a value is an error. `instanceof` does not recognise errors from another realm (a vm
 * context), and `isNativeError` does not recognise error classes built without `class`.
 */
export const isError = (value: unknown): value is Error =>
  value instanceof Error || isNativeError(value);

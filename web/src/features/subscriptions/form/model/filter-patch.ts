/** Whether a value is a JSON object. Arrays and long numbers are not. */
export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' &&
  value !== null &&
  !Array.isArray(value) &&
  typeof (value as { toJSON?: unknown }).toJSON !== 'function';

/** Whether an object has a null outside of arrays. */
const hasNull = (value: unknown): boolean =>
  isObject(value) && Object.values(value).some((member) => member === null || hasNull(member));

/** The merge patch that replaces an object, and so removes the members that it lacks. */
export function replacing(present: unknown, wanted: unknown): unknown {
  if (!isObject(present) || !isObject(wanted)) return wanted;
  return Object.fromEntries([
    ...Object.keys(present).map((name) => [name, null]),
    ...Object.entries(wanted).map(([name, value]) => [name, replacing(present[name], value)]),
  ]);
}

/**
 * The merge patch that replaces a filter. In a patch, null removes a member, except inside an
 * array. So a filter that tests for null goes into `all`.
 */
export const filterPatch = (present: unknown, wanted: unknown): unknown =>
  replacing(present, hasNull(wanted) ? { all: [wanted] } : wanted);

/** The patch that replaces a transform. Millrace takes a template whole, so it gets no added nulls. */
export const transformPatch = (present: unknown, wanted: unknown): unknown =>
  replacing(isObject(present) ? { ...present, body: null } : present, wanted);

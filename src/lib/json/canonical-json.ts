import { isJsonObject } from './json-object.js';

const byName = ([one]: [string, unknown], [other]: [string, unknown]): number =>
  one < other ? -1 : 1;

/** JSON that is the same for equal values, whatever the order of their fields. */
export const canonicalJson = (value: unknown): string =>
  JSON.stringify(value, (_name, each: unknown) =>
    isJsonObject(each) && !JSON.isRawJSON(each)
      ? Object.fromEntries(Object.entries(each).sort(byName))
      : each,
  );

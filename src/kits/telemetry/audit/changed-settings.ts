import { isDeepStrictEqual } from 'node:util';

import { isJsonObject } from '#lib/json/json-object.js';

/** The names in these are the user's own, and the audit log takes no values. */
const WHOLE = /\.(headers|parameters)$/;

/** The paths of the settings in which two versions of a group differ: `queue.retry.maxAttempts`. */
export function changedSettings(path: string, before: unknown, after: unknown): string[] {
  if (!isJsonObject(before) || !isJsonObject(after) || WHOLE.test(path))
    return isDeepStrictEqual(before, after) ? [] : [path.replace('encryptedCred', 'cred')];
  return Object.keys({ ...before, ...after }).flatMap((name) =>
    changedSettings(`${path}.${name}`, before[name], after[name]),
  );
}

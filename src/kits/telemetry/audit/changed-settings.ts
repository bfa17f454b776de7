import { isDeepStrictEqual } from 'node:util';

import type { AuditDetails } from '#kafka/contracts/audit.contracts.js';
import { isJsonObject } from '#lib/json/json-object.js';

/** The names in these are the user's own, and the audit log takes no values. */
const WHOLE = /\.(headers|parameters)$/;

/** The paths of the settings in which two versions of a group differ: `queue.retry.maxAttempts`. */
function changedSettings(path: string, before: unknown, after: unknown): string[] {
  if (!isJsonObject(before) || !isJsonObject(after) || WHOLE.test(path))
    return isDeepStrictEqual(before, after) ? [] : [path.replace('encryptedCred', 'cred')];
  return Object.keys({ ...before, ...after }).flatMap((name) =>
    changedSettings(`${path}.${name}`, before[name], after[name]),
  );
}

/** The changed fields, and what has changed within the one that is a group of settings. */
export function detailsOfChange(
  fields: readonly string[],
  ...group: Parameters<typeof changedSettings>
): AuditDetails {
  const settings = changedSettings(...group);
  return settings.length > 0 ? { fields, settings } : { fields };
}

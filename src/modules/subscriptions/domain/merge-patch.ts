import { isJsonObject } from '#lib/json/json-object.js';

/** Applies a JSON Merge Patch (RFC 7396): objects are merged, null removes, all else replaces. */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isJsonObject(patch)) return patch;
  const merged = new Map(Object.entries(isJsonObject(target) ? target : {}));
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) merged.delete(name);
    else merged.set(name, mergePatch(merged.get(name), value));
  }
  return Object.fromEntries(merged);
}

/** The patch that turns `present` into `wanted`, apart from nulls, which no patch can set. */
export function patchBetween(present: unknown, wanted: unknown): unknown {
  if (!isJsonObject(present) || !isJsonObject(wanted)) return wanted;
  return Object.fromEntries([
    ...Object.keys(present).map((name) => [name, null]),
    ...Object.entries(wanted).map(([name, value]) => [name, patchBetween(present[name], value)]),
  ]);
}

type Parts = Record<string, unknown>;

const hasParts = (value: unknown): value is Parts => typeof value === 'object' && value !== null;

/**
 * Lets newly parsed JSON use the strings, arrays and objects of a similar value wherever they are
 * equal, so that they take memory only once. It changes `value`. Neither may change afterwards.
 * @returns a value with the same JSON text as `value`
 */
export function shareEqualParts<Value>(value: Value, similar: unknown): Value {
  if (value === similar) return similar as Value;
  if (!hasParts(value) || !hasParts(similar) || Array.isArray(value) !== Array.isArray(similar))
    return value;
  const parts: Parts = value;
  const keys = Object.keys(parts);
  const others = Object.keys(similar);
  let isEqual = keys.length === others.length;
  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at]!;
    const isInPlace = key === others[at];
    const other = isInPlace || Object.hasOwn(similar, key) ? similar[key] : undefined;
    const isShared = shareEqualParts(parts[key], other) === other;
    if (isShared && typeof other !== 'number') parts[key] = other;
    isEqual &&= isInPlace && isShared;
  }
  return isEqual ? (similar as Value) : value;
}

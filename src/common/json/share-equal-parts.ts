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
  for (const [at, key] of keys.entries()) {
    const other = Object.hasOwn(similar, key) ? similar[key] : undefined;
    parts[key] = shareEqualParts(parts[key], other);
    isEqual &&= key === others[at] && parts[key] === other;
  }
  return isEqual ? (similar as Value) : value;
}

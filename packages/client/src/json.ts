/** JSON that keeps long integers, and refuses the values that it would change. */

/** The number of digits of `Number.MAX_SAFE_INTEGER`. */
const LONG = 16;
/** Beyond this, `isPlain` could overflow the stack. */
const DEEPEST = 1_000;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Projects that compile this file may use older declarations. */
type WithRawJson = JSON & { rawJSON(text: string): unknown };

const isDigit = (text: string, at: number): boolean =>
  (text.charCodeAt(at) - 48) >>> 0 <= 9 && at < text.length;

/** Every text passes through here, so it looks only at each 16th character, and around digits. */
function mayHaveLongInteger(text: string): boolean {
  for (let at = LONG - 1; at < text.length; at += LONG) {
    if (!isDigit(text, at)) continue;
    let start = at;
    while (start > 0 && isDigit(text, start - 1)) start -= 1;
    while (isDigit(text, at)) at += 1;
    // After a quote, a letter or a decimal point, the digits are part of something else.
    if (at - start >= LONG && !/["\w.]/.test(text[start - 1] ?? '')) return true;
  }
  return false;
}

/** Like `JSON.parse`, with a `bigint` for each integer beyond 2^53. @throws SyntaxError */
export function parse<Value = unknown>(text: string): Value {
  const root = { value: JSON.parse(text) as Value };
  if (!mayHaveLongInteger(text)) return root.value;
  // A reviver would overflow the stack, because a publisher chooses the depth. So a second copy
  // has those integers as strings, and shows where the first has rounded them.
  const isLong = (token: string) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
  const quoted = text.replace(STRING_OR_NUMBER, (token) => (isLong(token) ? `"${token}"` : token));
  type Node = Record<string, unknown>;
  const open: [Node, Node][] = [[root, { value: JSON.parse(quoted) }]];
  for (const [node, copy] of open)
    for (const [key, child] of Object.entries(node)) {
      const exact = copy[key];
      if (typeof child === 'object' && child !== null) open.push([child as Node, exact as Node]);
      else if (typeof child === 'number' && typeof exact === 'string') node[key] = BigInt(exact);
    }
  return root.value;
}

/** Whether a value has only lists, ordinary objects, dates and what JSON writes as it is. */
function isPlain(node: unknown, depth = 0): boolean {
  if (typeof node === 'number') return Number.isFinite(node);
  if (typeof node !== 'object' || node === null) return typeof node !== 'bigint';
  if (depth > DEEPEST) return false;
  if (Array.isArray(node)) {
    for (const item of node)
      if (typeof item !== 'string' && !isPlain(item, depth + 1)) return false;
    return true;
  }
  const { constructor, toJSON } = node as { toJSON?: unknown };
  if (constructor !== Object || toJSON !== undefined)
    return node instanceof Date && !Number.isNaN(node.getTime());
  // Every payload passes through here, and `Object.values` would take twice as long.
  for (const key in node) {
    const member = (node as Record<string, unknown>)[key];
    if (typeof member !== 'string' && !isPlain(member, depth + 1)) return false;
  }
  return true;
}

/** What JSON cannot hold of a member; undefined: nothing. @param written the result of its `toJSON` */
function lossOf(given: unknown, written: unknown): string | undefined {
  if (typeof written === 'number') return Number.isFinite(written) ? undefined : String(written);
  const kindOf = (value: unknown) => Object.prototype.toString.call(value).slice(8, -1);
  if (written === null) return kindOf(given) === 'Date' ? 'invalid Date' : undefined;
  if (typeof written !== 'object') return undefined;
  const kind = kindOf(written);
  if (['Object', 'Array', 'Number', 'String', 'Boolean'].includes(kind)) return undefined;
  // The other kinds, such as a Set or a File, keep their content where JSON does not look.
  return ArrayBuffer.isView(written) || Object.keys(written).length === 0 ? kind : undefined;
}

/**
 * A replacer for `JSON.stringify` that writes a `bigint` as a number.
 * @throws TypeError with the path of a value that JSON cannot hold
 */
export function exactReplacer(): (this: unknown, key: string, member: unknown) => unknown {
  const paths = new Map<unknown, string>();
  return function replace(key, member) {
    const given = (this as Record<string, unknown>)[key];
    // Many applications give `BigInt` a `toJSON` that returns text.
    const integer = typeof given === 'bigint' ? given : member;
    if (typeof integer === 'bigint') return (JSON as WithRawJson).rawJSON(String(integer));
    if (typeof member === 'string') return member;
    const path = [paths.get(this), key].filter(Boolean).join('.');
    const loss = lossOf(given, member);
    if (loss) throw new TypeError(`JSON has no ${loss}${path && `, which is at ${path}`}`);
    if (typeof member === 'object') paths.set(member, path);
    return member;
  };
}

/**
 * Like `JSON.stringify`, but it writes a `bigint` as a number.
 * @throws TypeError with the path of a value that JSON cannot hold, such as a `Set` or `NaN`
 */
export function stringify(value: unknown, indent?: number): string {
  if (isPlain(value)) return JSON.stringify(value, undefined, indent);
  try {
    return JSON.stringify(value, exactReplacer(), indent);
  } catch (error) {
    // Only without a replacer does Node take thousands of levels.
    if (error instanceof RangeError) return JSON.stringify(value, undefined, indent);
    throw error;
  }
}

/**
 * Carries a user's JSON without rounding. The console and the command line use this file too, so it
 * imports nothing of Node.
 */
import { decimalOf, fitsDouble, tokens } from './exact-numbers.js';

/** Begins a string that stands for a number. It never leaves this file, so no input has it. */
const MARK = crypto.getRandomValues(new Uint32Array(4)).join('-') + ':';
const MAY_BE_ROUNDED = /(?:^|[\s:,[])-?(?:[\d.]{16}|[\d.]{1,15}[eE])/;

/** A number that a double would change. `JSON.stringify` writes all its digits. */
export class LongNumber {
  constructor(readonly text: string) {}

  toJSON(): unknown {
    return JSON.rawJSON(this.text);
  }

  toString(): string {
    return this.text;
  }
}

/** JavaScript writes these with an exponent, which makes them floats for their readers. */
const HUGE_INTEGER = /^-?\d{22,}$/;

/** Whether a JSON number would have another value after `JSON.parse` and `JSON.stringify`. */
export const isRounded = (number: string): boolean =>
  HUGE_INTEGER.test(number) ||
  (!fitsDouble(number) && decimalOf(`${Number(number)}`) !== (decimalOf(number) ?? number));

/** Like `JSON.parse`, with a `LongNumber` for each number that it would round. @throws SyntaxError */
export function parseKeepingDigits(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (!MAY_BE_ROUNDED.test(text)) return value;
  const marked = text.replace(tokens, (token) =>
    !token.startsWith('"') && isRounded(token) ? `"${MARK}${token}"` : token,
  );
  if (marked.length === text.length) return value;
  // A reviver gets each number's source, but overflows the stack below 3,000 levels.
  const root = { value: JSON.parse(marked) as unknown };
  const open: object[] = [root];
  for (const node of open)
    for (const [key, child] of Object.entries(node)) {
      if (typeof child === 'object' && child !== null) open.push(child as object);
      else if (typeof child === 'string' && child.startsWith(MARK))
        Reflect.set(node, key, new LongNumber(child.slice(MARK.length)));
    }
  return root.value;
}

/** A copy with a double for each `LongNumber`, for code that calculates. */
export const withDoubles = <Json>(value: Json): Json =>
  value === undefined ? value : (JSON.parse(JSON.stringify(value)) as Json);

/** Detects numbers that JavaScript would round. */

/** Matches the strings and numbers of valid JSON. */
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

const significantDigits = (number: string): string =>
  number.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');

/** Whether a decimal number is beyond 2^53, or has more digits than a double keeps. */
export const isInexact = (number: string): boolean =>
  Math.abs(Number(number)) > Number.MAX_SAFE_INTEGER ||
  significantDigits(number) !== significantDigits(String(Number(number)));

/** Replaces each such number in valid JSON. */
export const replaceInexact = (json: string, replace: (number: string) => string): string =>
  json.replace(TOKENS, (token) =>
    !token.startsWith('"') && isInexact(token) ? replace(token) : token,
  );

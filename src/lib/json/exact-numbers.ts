/** Compares JSON numbers by their digits, because JSON.parse rounds them to doubles. */

const NUMBER = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?)0*(\d+))?$/;
/** Longer exponents do not fit exact arithmetic. */
const MAX_EXPONENT_DIGITS = 15;
/** Numbers with this many digits have distinct doubles, unless they are very large or small. */
const DOUBLE_DIGITS = 15;
const DOUBLE_EXPONENT = 300;

const withoutTrailingZeros = (digits: string): string => {
  let end = digits.length;
  while (digits.charCodeAt(end - 1) === 0x30) end -= 1;
  return digits.slice(0, end);
};

/**
 * The canonical form of a JSON number: `10`, `10.0` and `1e1` give `1e1`; `-0` gives `0`. Takes no
 * more memory than the text, even with a large exponent.
 * @returns undefined if the text is not a JSON number or its exponent has more than 15 digits
 */
export function decimalOf(text: string): string | undefined {
  const match = NUMBER.exec(text);
  if (match === null) return undefined;
  const [, sign = '', whole = '', fraction = '', exponentSign = '', exponent = '0'] = match;
  const digits = `${whole}${fraction}`.replace(/^0+/, '');
  if (digits === '') return '0';
  if (exponent.length > MAX_EXPONENT_DIGITS) return undefined;
  const significant = withoutTrailingZeros(digits);
  const shift = digits.length - significant.length - fraction.length;
  return `${sign}${significant}e${Number(`${exponentSign}${exponent}`) + shift}`;
}

/** The sign of a canonical number, its digits, and the power of ten that its first digit has. */
function partsOf(decimal: string): { sign: number; digits: string; magnitude: number } {
  if (decimal === '0') return { sign: 0, digits: '', magnitude: 0 };
  const isNegative = decimal.startsWith('-');
  const end = decimal.lastIndexOf('e');
  const digits = decimal.slice(isNegative ? 1 : 0, end);
  const magnitude = digits.length - 1 + Number(decimal.slice(end + 1));
  return { sign: isNegative ? -1 : 1, digits, magnitude };
}

/**
 * Orders two results of `decimalOf`. Its time grows only with the shorter one.
 * @returns a negative number if `left` is less, 0 if they are equal, or a positive number
 */
export function compareDecimals(left: string, right: string): number {
  const [a, b] = [partsOf(left), partsOf(right)];
  if (a.sign !== b.sign) return a.sign - b.sign;
  if (a.magnitude !== b.magnitude) return a.sign * (a.magnitude - b.magnitude);
  if (a.digits === b.digits) return 0;
  return a.digits < b.digits ? -a.sign : a.sign;
}

/** Whether a number's double represents no other number with as few digits. */
export function fitsDouble(text: string): boolean {
  if (text.length <= DOUBLE_DIGITS && !/[eE]/.test(text)) return true;
  const [digits = '', exponent = '0'] = decimalOf(text)?.replace('-', '').split('e') ?? [];
  const magnitude = digits.length + Number(exponent);
  return digits !== '' && digits.length <= DOUBLE_DIGITS && Math.abs(magnitude) <= DOUBLE_EXPONENT;
}

/** Matches the strings and numbers of valid JSON. */
export const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/**
 * Like JSON.parse, but converts numbers that do not fit a double to `{ number: digits }`.
 * @throws SyntaxError
 */
export function parseExactly(text: string): unknown {
  const value: unknown = JSON.parse(text);
  let isExact = true;
  const exact = text.replace(tokens, (token) => {
    if (token.startsWith('"') || fitsDouble(token)) return token;
    isExact = false;
    return `{"number":"${token}"}`;
  });
  return isExact ? value : (JSON.parse(exact) as unknown);
}

/** The text of numbers, times and ids that binary formats encode. */
import { RecordDoesNotFit } from './decoding.errors.js';
import { LIMITS } from './limits.js';

/** An integer of up to 64 bits. It is a number, which is faster, only below 2^53. */
export type Long = number | bigint;

const SECONDS_PER_DAY = 86_400;

const padded = (value: number, digits: number): string => String(value).padStart(digits, '0');
const TWO_DIGITS = Array.from({ length: 100 }, (_, value) => padded(value, 2));

/** A double as JSON. JSON has no number for NaN and the infinities, so they become strings. */
export const doubleJson = (value: number): string =>
  Number.isFinite(value) ? String(value) : `"${value}"`;

/** A float as JSON, without the digits that only its conversion to a double adds. */
export function floatJson(value: number): string {
  // Six digits always survive a float, and nine always identify one.
  for (let digits = 6; digits <= 9; digits += 1) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return doubleJson(short);
  }
  return doubleJson(value);
}

/**
 * A decimal as a JSON number with all its digits.
 * @param unscaled big-endian two's complement, as Java's BigInteger writes it
 * @param scale the number of digits after the point
 * @throws RecordDoesNotFit if it has too many digits
 */
export function decimalJson(unscaled: Buffer, scale: number): string {
  const { length } = unscaled;
  if (length > LIMITS.decimalBytes)
    throw new RecordDoesNotFit(`A decimal has over ${LIMITS.decimalBytes} bytes.`, 'too-large');
  let value: Long = 0;
  if (length > 6) value = BigInt.asIntN(8 * length, BigInt(`0x${unscaled.toString('hex')}`));
  else if (length > 0) value = unscaled.readIntBE(0, length);
  if (scale === 0) return String(value);
  const digits = String(value < 0 ? -value : value);
  // An exponent keeps the text short, whatever the scale is.
  if (scale < 0 || scale > digits.length + 100) return `${value}e${-scale}`;
  const all = digits.padStart(scale + 1, '0');
  return `${value < 0 ? '-' : ''}${all.slice(0, -scale)}.${all.slice(-scale)}`;
}

/** Sixteen bytes as a UUID (RFC 9562). */
export function uuidText(bytes: Buffer): string {
  const hex = bytes.toString('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}

/** A date as in RFC 3339. A year outside 0 to 9999 has a sign and six digits or more (ISO 8601). */
export function calendarText(year: number, month: number, day: number): string {
  const sign = year < 0 ? '-' : year > 9999 ? '+' : '';
  return `${sign}${padded(Math.abs(year), sign ? 6 : 4)}-${TWO_DIGITS[month]}-${TWO_DIGITS[day]}`;
}

/** The Gregorian calendar repeats after 400 years. */
const DAYS_PER_CYCLE = 146_097;
/** Most times in a topic lie on the same day as the one before. */
let lastDate = { days: 0, text: '1970-01-01' };

/** The date that lies some days after 1970-01-01. It may lie beyond the range of `Date`. */
export function dateText(days: number): string {
  if (days === lastDate.days) return lastDate.text;
  const cycles = Math.floor(days / DAYS_PER_CYCLE);
  const date = new Date((days - cycles * DAYS_PER_CYCLE) * SECONDS_PER_DAY * 1000);
  const year = date.getUTCFullYear() + 400 * cycles;
  lastDate = { days, text: calendarText(year, date.getUTCMonth() + 1, date.getUTCDate()) };
  return lastDate.text;
}

/** The quotient, rounded down, and the remainder. */
function divide(count: Long, unit: number): [Long, number] {
  if (typeof count === 'number') {
    const quotient = Math.floor(count / unit);
    return [quotient, count - quotient * unit];
  }
  const rest = (Number(count % BigInt(unit)) + unit) % unit;
  return [(count - BigInt(rest)) / BigInt(unit), rest];
}

/** `HH:MM:SS`. It does not stop at 23 hours: MySQL's TIME reaches 838. */
export function clockText(seconds: Long): string {
  const [hours, rest] = divide(seconds, 3600);
  const minutes = TWO_DIGITS[Math.floor(rest / 60)];
  return `${TWO_DIGITS[Number(hours)] ?? hours}:${minutes}:${TWO_DIGITS[rest % 60]}`;
}

/** The date and time some seconds after 1970 began, without fraction and offset. */
export function dateTimeText(seconds: Long): string {
  const [days, rest] = divide(seconds, SECONDS_PER_DAY);
  return `${dateText(Number(days))}T${clockText(rest)}`;
}

/** The digits of a unit's fraction of a second: milliseconds, microseconds or nanoseconds. */
export type Digits = 3 | 6 | 9;
const PER_SECOND = { 3: 1e3, 6: 1e6, 9: 1e9 };

/** The date and time some units after 1970 began, without an offset. */
export function timestampText(count: Long, digits: Digits): string {
  const [seconds, fraction] = divide(count, PER_SECOND[digits]);
  return `${dateTimeText(seconds)}.${padded(fraction, digits)}`;
}

/** The time some units after midnight. MySQL's can be negative. */
export function timeText(count: Long, digits: Digits): string {
  const [seconds, fraction] = divide(count < 0 ? -count : count, PER_SECOND[digits]);
  return `${count < 0 ? '-' : ''}${clockText(seconds)}.${padded(fraction, digits)}`;
}

const DATE_TIME =
  /^\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])T(?:[01]\d|2[0-3]):[0-5]\d:(?:[0-5]\d|60)(?:\.\d+)?(?:Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/i;

/**
 * Whether a text is a valid RFC 3339 date-time; second 60 is allowed. `Date` moves a day that its
 * month lacks into the next one. Some builds of Node have no Temporal (docs/adr/0113).
 */
export function isTimestamp(text: string): boolean {
  const day = Number(text.slice(8, 10));
  return DATE_TIME.test(text) && (day <= 28 || new Date(text.slice(0, 10)).getUTCDate() === day);
}

/**
 * Parses an RFC 3339 date-time. A leap second counts as the next second, as in POSIX.
 * @returns Unix milliseconds; undefined if the text is invalid
 */
export const parseTimestamp = (text: string): number | undefined => {
  if (!isTimestamp(text)) return undefined;
  const secondAt = 'yyyy-mm-ddThh:mm:'.length;
  if (!text.startsWith('60', secondAt)) return Date.parse(text.toUpperCase());
  const before = `${text.slice(0, secondAt)}59${text.slice(secondAt + 2)}`;
  return Date.parse(before.toUpperCase()) + 1_000;
};

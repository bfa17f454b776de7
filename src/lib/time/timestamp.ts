const dateTime =
  /^(\d{4})-(\d\d)-(\d\d)[Tt](?:[01]\d|2[0-3]):[0-5]\d:(?:[0-5]\d|60)(?:\.\d+)?(?:[Zz]|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/;

const daysIn = (year: number, month: number): number =>
  month === 2
    ? (year % 4 === 0 && year % 100 !== 0) || year % 400 === 0
      ? 29
      : 28
    : [4, 6, 9, 11].includes(month)
      ? 30
      : 31;

/** Whether a text is a valid RFC 3339 date-time; second 60 is allowed. */
export const isTimestamp = (text: string): boolean => {
  const match = dateTime.exec(text);
  if (match === null) return false;
  const [year, month, day] = [Number(match[1]), Number(match[2]), Number(match[3])];
  return month >= 1 && month <= 12 && day >= 1 && day <= daysIn(year, month);
};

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

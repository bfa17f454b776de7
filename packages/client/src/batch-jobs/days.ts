/** Calendar days in a time zone, as text such as `2026-03-01`. Not every runtime has Temporal. */

const DAY_MS = 86_400_000;

/** The day of a time. @throws RangeError for an unknown time zone */
export function dayAt(time: number, timeZone: string): string {
  const digits = { year: 'numeric', month: '2-digit', day: '2-digit' } as const;
  const parts = new Intl.DateTimeFormat('en', { timeZone, ...digits }).formatToParts(time);
  const part = (name: string) => parts.find(({ type }) => type === name)!.value;
  return `${part('year')}-${part('month')}-${part('day')}`;
}

/** The day that is `days` later. */
export const addDays = (day: string, days: number): string =>
  new Date(Date.parse(day) + days * DAY_MS).toISOString().slice(0, 10);

/** Whether a value names a day that exists. */
export const isDay = (day: unknown): day is string =>
  typeof day === 'string' && !Number.isNaN(Date.parse(day)) && addDays(day, 0) === day;

/** A day's first moment. It searches, because daylight saving may skip or repeat midnight. */
export function startOf(day: string, timeZone: string): Date {
  let [before, within] = [Date.parse(day) - DAY_MS, Date.parse(day) + DAY_MS];
  while (within - before > 1) {
    const middle = Math.floor((before + within) / 2);
    if (dayAt(middle, timeZone) < day) before = middle;
    else within = middle;
  }
  return new Date(within);
}

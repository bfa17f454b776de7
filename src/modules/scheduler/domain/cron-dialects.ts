/**
 * Finds the cron expressions that Vixie cron, Quartz, Spring and EventBridge read differently. An
 * expression is not ambiguous if all dialects that accept it agree.
 */

/** Why an expression is ambiguous, and the expressions that its author may have meant. */
export interface Ambiguity {
  readonly reason: string;
  readonly meant: readonly string[];
}

type Fields = readonly string[];

const WEEKDAYS = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'];
/** A number after `#` or `/` is a count. */
const WEEKDAY_NUMBER = /(?<![#/\d])\d+/g;
const WEEKS_OF_MONTH = ['1-7', '8-14', '15-21', '22-28'];
/** The last value of each field, from the seconds to the day of the week. */
const LAST_VALUES = ['59', '59', '23', '31', '12', 'SAT'];

const isAny = (field: string): boolean => field === '*' || field === '?';

/** Replaces the numbers of weekdays by names. @param sunday its number in the dialect */
const named = (weekday: string, sunday: 0 | 1): string =>
  weekday
    .replace(/(?<=\d)L/gi, '#L')
    .replace(WEEKDAY_NUMBER, (number) => WEEKDAYS[(Number(number) - sunday) % 7] ?? number);

/** Writes five or six fields without `?`, and with a range before each step. */
const written = (fields: Fields): string =>
  fields
    .map((field, at) =>
      field.replace(/^(\w+)\//, `$1-${LAST_VALUES.at(at - fields.length)}/`).replaceAll('?', '*'),
    )
    .join(' ');

const withDays = (fields: Fields, day: string, weekday: string): string =>
  written([...fields.slice(0, -3), day, fields.at(-2)!, weekday]);

/** EventBridge has no seconds, and needs a `?` in one of its two fields for days. */
function endsWithYear(fields: Fields): Ambiguity | undefined {
  const hasYear =
    fields.length === 7 || (fields.length === 6 && [fields[2], fields[4]].includes('?'));
  if (!hasYear) return undefined;
  return {
    reason: `${fields.length === 7 ? 'Quartz' : 'EventBridge'} reads the last field as a year. Millrace has no year: it takes five fields, or six with seconds first.`,
    meant: [written([...fields.slice(0, -2), named(fields.at(-2)!, 1)])],
  };
}

function misplacesQuestionMark(fields: Fields): Ambiguity | undefined {
  if (![...fields.slice(0, -3), fields.at(-2)].join().includes('?')) return undefined;
  return { reason: 'Only the two fields for days take "?".', meant: [written(fields)] };
}

/** Quartz and EventBridge accept a weekday only after a `?`, and never the number 0. */
function numbersWeekdays(fields: Fields, day: string, weekday: string): Ambiguity | undefined {
  const numbers = weekday.match(WEEKDAY_NUMBER)?.map(Number);
  if (day !== '?' || !numbers?.every((number) => number >= 1 && number <= 7)) return undefined;
  return {
    reason: 'Weekday 1 is Sunday in Quartz and EventBridge, but Monday in Spring and Vixie cron.',
    meant: [named(weekday, 1), named(weekday, 0)].map((names) => withDays(fields, day, names)),
  };
}

function stepsThroughWeek(fields: Fields, day: string, weekday: string): Ambiguity | undefined {
  const step = /\*\/([2-7])/.exec(weekday);
  if (fields.length === 5 || step === null) return undefined;
  const weeks = [WEEKDAYS, [...WEEKDAYS.slice(1), 'SUN']];
  return {
    reason: 'A step through the week begins on Sunday in Quartz, but on Monday in Spring.',
    meant: weeks
      .map((week) => week.filter((_, at) => at % Number(step[1]) === 0).join())
      .map((names) => withDays(fields, day, weekday.replace(step[0], names))),
  };
}

/** Spring always needs both days to match. Vixie cron does if one of them begins with `*`. */
function restrictsBothDays(fields: Fields, day: string, weekday: string): Ambiguity | undefined {
  if (isAny(day) || isAny(weekday)) return undefined;
  if (fields.length === 5 && !day.startsWith('*') && !weekday.startsWith('*')) return undefined;
  const reason = `${fields.length === 5 ? 'Vixie cron' : 'Spring'} runs this only if both the day of the month and the day of the week match. For other dialects, one is enough.`;
  const [byWeekday, byDay] = [withDays(fields, '*', weekday), withDays(fields, day, '*')];
  if (day === '*/1') return weekday === '*/1' ? undefined : { reason, meant: [byWeekday] };
  if (weekday === '*/1') return { reason, meant: [byDay] };
  const week = WEEKS_OF_MONTH.indexOf(day) + 1;
  if (week > 0 && /^(\d|[a-z]{3})$/i.test(weekday))
    return { reason, meant: [withDays(fields, '*', `${named(weekday, 0)}#${week}`)] };
  return { reason, meant: [byWeekday, byDay] };
}

const RULES = [
  endsWithYear,
  misplacesQuestionMark,
  numbersWeekdays,
  restrictsBothDays,
  stepsThroughWeek,
];

/** The first point on which the dialects disagree. The expression need not be valid. */
export function ambiguityOf(cron: string): Ambiguity | undefined {
  const fields = cron
    .trim()
    .replace(/^cron\((.*)\)$/, '$1')
    .split(/\s+/);
  if (fields.length < 5 || fields.length > 7) return undefined;
  return RULES.map((rule) => rule(fields, fields.at(-3)!, fields.at(-1)!)).find(Boolean);
}

/** Explains an ambiguous expression to its author. Null: it is not ambiguous. */
export function dialectWarning(cron: string): string | null {
  const found = ambiguityOf(cron);
  return found ? `${found.reason} Did you mean "${found.meant.join('" or "')}"?` : null;
}

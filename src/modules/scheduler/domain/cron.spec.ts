import { CronTimes, repeatsWithinMinute, requireRecurrence, requireUnambiguous } from './cron.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** The times after `from` and up to `to`, each found from the one before it. */
function between(times: CronTimes, from: number, to: number): number[] {
  const found: number[] = [];
  for (let at = times.after(new Date(from)); +at <= to; at = times.after(at)) found.push(+at);
  return found;
}

// The zone, the moment of its change, a local time that is skipped or repeated, and its run in UTC.
const changes = [
  ['Europe/Berlin', '2026-03-29T01:00Z', '30 2', '01:00'],
  ['Europe/Berlin', '2026-10-25T01:00Z', '30 2', '00:30'],
  ['America/New_York', '2026-03-08T07:00Z', '30 2,14', '07:00'],
  ['America/New_York', '2026-11-01T06:00Z', '30 1,13', '05:30'],
  // By half an hour.
  ['Australia/Lord_Howe', '2026-10-03T15:30Z', '15 2', '15:30'],
  ['Australia/Lord_Howe', '2026-04-04T15:00Z', '45 1', '14:45'],
  // At midnight.
  ['America/Santiago', '2026-09-06T04:00Z', '0 0', '04:00'],
  ['America/Santiago', '2026-04-05T03:00Z', '30 23', '02:30'],
  ['America/Havana', '2026-11-01T05:00Z', '0 0', '04:00'],
  // Up to midnight.
  ['America/Nuuk', '2026-03-29T01:00Z', '30 23', '01:00'],
  ['America/Nuuk', '2026-03-29T01:00Z', '0,30 12,23', '01:00'],
  ['America/Nuuk', '2026-10-25T01:00Z', '30 23', '00:30'],
  // By two hours.
  ['Antarctica/Troll', '2026-03-29T01:00Z', '30 1', '01:00'],
  ['Antarctica/Troll', '2026-10-25T01:00Z', '30 1', '23:30'],
] as const;

describe.each(changes)('daylight saving in %s at %s', (timezone, moment, fixed, expected) => {
  const [from, to] = [Date.parse(moment) - 3 * HOUR, Date.parse(moment) + 3 * HOUR];
  const daily = new CronTimes({ cron: `${fixed} * * *`, timezone });
  const interval = new CronTimes({ cron: '*/15 * * * *', timezone });

  it('runs a fixed time once', () => {
    const runs = between(daily, from, to).map((at) => new Date(at).toISOString().slice(11, 16));
    expect(runs).toEqual([expected]);
  });

  it('keeps an interval running', () => {
    const everyQuarter = Array.from({ length: 24 }, (_, index) => from + (index + 1) * 15 * MINUTE);
    expect(between(interval, from, to)).toEqual(everyQuarter);
  });

  it('finds the same runs from every start, also backwards', () => {
    for (const times of [daily, interval]) {
      const runs = between(times, from - (times === daily ? 26 : 1) * HOUR, to + HOUR);
      runs.push(+times.after(new Date(runs.at(-1)!)));
      for (let start = from; start < to; start += 10 * MINUTE) {
        expect(+times.after(new Date(start))).toBe(runs.find((run) => run > start));
        expect(+times.upTo(new Date(start))!).toBe(runs.findLast((run) => run <= start));
      }
    }
  });
});

describe('a cron expression', () => {
  const now = new Date('2026-01-01T00:00:00Z');

  it.each([
    ['0 0 13 * FRI', ['2026-01-02', '2026-01-09', '2026-01-13']],
    ['0 0 29 2 *', ['2028-02-29', '2032-02-29', '2036-02-29']],
    ['0 0 L * *', ['2026-01-31', '2026-02-28', '2026-03-31']],
    ['0 0 31 * *', ['2026-01-31', '2026-03-31', '2026-05-31']],
    ['0 0 * * MON#1', ['2026-01-05', '2026-02-02', '2026-03-02']],
    ['0 0 0 * * 7', ['2026-01-04', '2026-01-11', '2026-01-18']],
    ['@monthly', ['2026-02-01', '2026-03-01', '2026-04-01']],
  ])('%s names its days', (cron, days) => {
    requireRecurrence({ cron, timezone: 'UTC' }, now);
    const times = new CronTimes({ cron, timezone: 'UTC' });
    expect(between(times, +now, Date.parse(days[2]!))).toEqual(days.map((day) => Date.parse(day)));
  });

  it.each([
    ['0 0 30 2 *', /matches no date/],
    ['', /five fields/],
    ['* * * *', /five fields/],
    ['0 0 0 1 1 * 2030', /five fields/],
    ['2030-01-01T00:00:00', /five fields/],
    ['0 0 1 * +MON', /five fields/],
    ['61 * * * *', /is invalid/],
    ['*/90 * * * *', /is invalid/],
    ['@reboot', /is invalid/],
  ])('"%s" is refused', (cron, message) => {
    expect(() => requireRecurrence({ cron, timezone: 'UTC' }, now)).toThrow(message);
  });

  it.each(['', 'Mars/Olympus', '+02:00'])('is refused in the zone "%s"', (timezone) => {
    expect(() => requireRecurrence({ cron: '@daily', timezone }, now)).toThrow(/IANA/);
  });

  it('is refused in a zone that is an abbreviation, except UTC and GMT', () => {
    const check = (timezone: string) => () => requireRecurrence({ cron: '@daily', timezone }, now);
    for (const zone of ['EST', 'bst', 'CET']) expect(check(zone)).toThrow(/America\/New_York/);
    for (const zone of ['utc', 'GMT', 'Etc/UTC', 'Iran']) expect(check(zone)).not.toThrow();
  });

  it('repeats within a minute only with several seconds', () => {
    const often = ['* * * * * *', ' 0,30 * * * * *', '*/20 0 0 * * *', '? * * * * *'];
    const seldom = ['* * * * *', '30 * * * * *', '@hourly'];
    expect([...often, ...seldom].filter(repeatsWithinMinute)).toEqual(often);
  });
});

describe('the dialects of cron', () => {
  const now = new Date('2026-01-01T00:00:00Z');
  const check = (cron: string) => () => {
    requireRecurrence({ cron, timezone: 'UTC' }, now);
    requireUnambiguous(cron);
  };

  it.each([
    ['0 12 * * ? *', ['0 12 * * *']],
    ['cron(0/15 8 ? * 2-6 *)', ['0-59/15 8 * * MON-FRI']],
    ['15 10 ? * 6L 2030', ['15 10 * * FRI#L']],
    ['0 9 ? * 2 *', ['0 9 * * MON']],
    ['0 0 9 ? * 2 *', ['0 0 9 * * MON']],
    ['? 9 * * *', ['* 9 * * *']],
    ['0 30 17 ? * 2#3', ['0 30 17 * * MON#3', '0 30 17 * * TUE#3']],
    ['0 9 ? * 6-7', ['0 9 * * FRI-SAT', '0 9 * * SAT-SUN']],
    ['0 0 9 ? * */3', ['0 0 9 * * SUN,WED,SAT', '0 0 9 * * MON,THU,SUN']],
    ['0 9 */1 * MON', ['0 9 * * MON']],
    ['0 9 13 * */1', ['0 9 13 * *']],
    ['0 9 */2 * MON', ['0 9 * * MON', '0 9 */2 * *']],
    ['0 0 8 1-7 * SAT', ['0 0 8 * * SAT#1']],
    ['0 0 0 13 * FRI', ['0 0 0 * * FRI', '0 0 0 13 * *']],
  ])('disagree about "%s", which may mean %j', (cron, meant) => {
    expect(check(cron)).toThrow(`Did you mean "${meant.join('" or "')}"?`);
    for (const each of meant) expect(check(each)).not.toThrow();
  });

  it.each([
    '0 0 9 ? * L',
    '0 9 * * FRI-MON',
    '0 22-2 * * *',
    '5/15 * * * *',
    '0 9 L-2 * *',
    '0 9 * 0 *',
  ])('do not all know "%s", which is refused', (cron) => expect(check(cron)).toThrow(/is invalid/));

  it.each([
    ['0 0 9 ? * MON', '05'],
    ['0 0 9 ? * MON#2', '12'],
    ['0 0 9 ? * 0', '04'],
    ['0 0 9 * * 1', '05'],
    ['0 0 9 3W * ?', '02'],
    ['0 9 * * 6-7', '03'],
    ['0 9 * * */3', '03'],
    ['0 9 13 * FRI', '02'],
  ])('agree about "%s"', (cron, day) => {
    expect(check(cron)).not.toThrow();
    expect(new CronTimes({ cron, timezone: 'UTC' }).after(now)).toEqual(
      new Date(`2026-01-${day}T09:00Z`),
    );
  });
});

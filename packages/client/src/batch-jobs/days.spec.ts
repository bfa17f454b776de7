import { addDays, dayAt, isDay, startOf } from './days.js';

describe('a calendar day', () => {
  it.each([
    ['2026-03-01', 'UTC', '2026-03-01T00:00:00.000Z', 24],
    ['2026-03-29', 'Europe/Berlin', '2026-03-28T23:00:00.000Z', 23],
    ['2026-10-25', 'Europe/Berlin', '2026-10-24T22:00:00.000Z', 25],
    // This day begins at 01:00.
    ['2026-09-06', 'America/Santiago', '2026-09-06T04:00:00.000Z', 23],
    ['2026-12-31', 'Pacific/Kiritimati', '2026-12-30T10:00:00.000Z', 24],
  ])('%s in %s begins at %s and has %i hours', (day, zone, start, hours) => {
    const [from, to] = [startOf(day, zone), startOf(addDays(day, 1), zone)];
    expect([from.toISOString(), (+to - +from) / 3_600_000]).toEqual([start, hours]);
    expect([dayAt(+from, zone), dayAt(+from - 1, zone)]).toEqual([day, addDays(day, -1)]);
  });

  it.each(['2026-02-30', '2026-3-1', '2026-03-01T00:00:00Z', 'yesterday', 7])('is not %j', (day) =>
    expect(isDay(day)).toBe(false),
  );
});

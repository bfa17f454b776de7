import { MAX_DELAY_SECONDS } from '#model/publishing/scheduler-shapes.js';
import { TimeInvalid } from './scheduler.errors.js';
import { newTimingOf, timingOf } from './timing.js';

const now = new Date('2026-03-02T09:30:00Z');

describe('timingOf', () => {
  it.each([
    ['2030-01-31T09:00:00+01:00', '2030-01-31T08:00:00.000Z'],
    ['2030-01-31T09:00:00 01:00', '2030-01-31T08:00:00.000Z'],
    ['2030-01-31T09:00:00.0001Z', '2030-01-31T09:00:00.001Z'],
    ['2030-01-31T09:00:00.123000Z', '2030-01-31T09:00:00.123Z'],
    ['2036-03-02T09:30:00Z', '2036-03-02T09:30:00.000Z'],
    ['0000-01-01T00:00:00Z', '1970-01-01T00:00:00.000Z'],
  ])('reads the time %s as %s', (publishAt, time) => {
    expect(timingOf({ publishAt }, now)).toEqual({ publishAt: new Date(time) });
  });

  it.each([0, '1.5', MAX_DELAY_SECONDS])('reads the delay %j', (delaySeconds) => {
    expect(timingOf({ delaySeconds }, now)).toEqual({ delaySeconds: Number(delaySeconds) });
  });

  it.each([
    {},
    { publishAt: '2030-01-31T09:00:00Z', delaySeconds: 1 },
    ...[
      '2030-01-31T09:00:00',
      '2030-02-30T09:00:00Z',
      '2036-03-03T00:00:00Z',
      1_900_000_000,
      null,
    ].map((publishAt) => ({ publishAt })),
    ...[-1, '', '30d', '1e3', ['1', '2'], null, MAX_DELAY_SECONDS + 1].map((delaySeconds) => ({
      delaySeconds,
    })),
  ])('refuses %j', (time) => {
    expect(() => timingOf(time, now)).toThrow(TimeInvalid);
  });
});

describe('newTimingOf', () => {
  it('takes a time that has just passed, but no older one', () => {
    const publishAt = '2026-03-02T09:25:00Z';
    expect(newTimingOf({ publishAt }, now)).toEqual({ publishAt: new Date(publishAt) });
    expect(newTimingOf({ delaySeconds: 0 }, now)).toEqual({ delaySeconds: 0 });
    expect(() => newTimingOf({ publishAt: '2026-03-02T09:24:59Z' }, now)).toThrow(/in the past/);
  });
});

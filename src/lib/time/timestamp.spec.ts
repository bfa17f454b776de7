import { isTimestamp, parseTimestamp } from './timestamp.js';

describe('date-times of RFC 3339', () => {
  it.each([
    '2026-11-23T00:00:00Z',
    '2024-02-29t12:00:00.1234567890z',
    '2026-12-31T23:59:60-08:00',
    '2000-02-29T00:00:00+23:59',
    '0000-02-29T00:00:00Z',
  ])('accepts the time %s', (text) => expect(isTimestamp(text)).toBe(true));

  it.each([
    '2026-11-23',
    '2026-11-23 00:00:00Z',
    '2026-11-23T00:00:00',
    '2026-13-01T00:00:00Z',
    '2026-00-01T00:00:00Z',
    '2026-02-29T00:00:00Z',
    '1900-02-29T00:00:00Z',
    '2026-04-31T00:00:00Z',
    '2026-04-00T00:00:00Z',
    '0001-02-29T00:00:00Z',
    '2026-11-23T24:00:00Z',
    '2026-11-23T00:00:00.Z',
    '2026-11-23T00:00:00+24:00',
  ])('rejects the time %s', (text) => expect(isTimestamp(text)).toBe(false));

  it.each([
    ['2026-11-23T10:00:00.1239Z', Date.UTC(2026, 10, 23, 10, 0, 0, 123)],
    ['2026-11-23t10:00:00+01:30', Date.UTC(2026, 10, 23, 8, 30)],
    ['2016-12-31T23:59:60z', Date.UTC(2017, 0, 1)],
    ['2016-12-31T23:59:60.25Z', Date.UTC(2017, 0, 1, 0, 0, 0, 250)],
    ['0001-01-01T00:00:00Z', -62_135_596_800_000],
    ['2026-02-30T00:00:00Z', undefined],
    ['yesterday', undefined],
  ])('parses %s', (text, unixMs) => expect(parseTimestamp(text)).toBe(unixMs));
});

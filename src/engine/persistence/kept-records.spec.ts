import { recordTime } from '#model/events/record-time.js';
import { recordOf, recordParameters } from './kept-records.js';

describe('a stored record', () => {
  it.each([
    ['nanoseconds', 1_700_000_000_123_456_789n],
    ['the latest possible time', 2n ** 63n - 1n],
    ['the earliest possible time', -(2n ** 63n)],
    ['no time', -1n],
  ])('keeps its time from the log, and fits its column: %s', (_, time) => {
    const timestamp = Number(time);
    const [, , [stored]] = recordParameters([{ key: null, value: null, headers: [], timestamp }]);
    const written = BigInt(String(stored));
    expect(BigInt.asIntN(64, written)).toBe(written);
    expect(recordTime(Number(written))).toBe(recordTime(timestamp));
  });

  it('tells a header without a value from an empty one', () => {
    const empty = { name: 'empty', value: Buffer.alloc(0) };
    const headers = [empty, { ...empty, name: 'null', isNull: true as const }];
    const [, [stored]] = recordParameters([{ key: null, value: null, headers, timestamp: 0 }]);
    const row = { record_key: null, record_value: null, record_timestamp: '0', summary: null };
    expect(recordOf({ ...row, record_headers: JSON.parse(stored!) })?.headers).toEqual(headers);
  });
});

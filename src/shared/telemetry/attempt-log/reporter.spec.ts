import { isDue } from './reporter.js';

describe('a source of reports', () => {
  it.each([
    ['is due at the first tick with few rows', 100, 1_000, 1_001, true],
    ['waits with many rows', 2_000, 1_000, 9_000, false],
    ['waits no longer than 30 s', 1_000_000, 1_000, 30_000, true],
    ['does not wait past its minute', 2_000, 59_500, 60_500, true],
  ])('%s', (_, rows, since, now, due) => {
    expect(isDue(rows, since, now)).toBe(due);
  });
});

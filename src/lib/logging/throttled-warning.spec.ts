import { throttledWarning } from './throttled-warning.js';

describe('a throttled warning', () => {
  it('is logged at once, and then at most once a minute', () => {
    const logged: string[] = [];
    let now = 0;
    const log = { warn: (message: string) => logged.push(message) };
    const warn = throttledWarning(log, { monotonicMs: () => now });
    for (now of [0, 1, 59_999, 60_000, 70_000]) warn(String(now));
    expect(logged).toEqual(['0', '60000']);
  });
});

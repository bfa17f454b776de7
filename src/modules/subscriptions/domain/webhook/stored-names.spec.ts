import { fromStored, toStored } from './stored-names.js';

it.each([
  [1, [5], []],
  [3, [], [0, 0]],
  [3, [1, 2], [1, 2]],
  [5, [1, 2], [1, 2, 2, 2]],
])(
  'stores %d attempts with the pauses %j as the schedule %j',
  (maxAttempts, backoffSeconds, schedule) => {
    const shown = { concurrency: 4, retry: { maxAttempts, backoffSeconds, jitter: 0 } };
    expect(toStored(shown)).toMatchObject({ maxInFlight: 4, retry: { scheduleSeconds: schedule } });
    expect(fromStored(toStored(shown))).toEqual(shown);
  },
);

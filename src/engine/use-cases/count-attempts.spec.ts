import { healthLimits } from '#kits/subscriptions/domain/assess-health.js';
import { mayFail, mostlyFails, type FailureRate } from '#kits/subscriptions/domain/failure-rate.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { FailureRateStore } from '../persistence/failure-rate.store.js';
import { CountAttempts } from './count-attempts.js';

const ERROR = { code: 'QUEUES.RETURNED', message: 'It is broken.' };

let now: number;
let rate: FailureRate | undefined;
let writes: number;
const store: Pick<FailureRateStore, 'find' | 'change'> = {
  find: async () => new Map(rate && [['uid', rate]]),
  change: async (_, next) => {
    writes += 1;
    rate = next('uid', rate);
  },
};
const clock = { now: () => new Date(now), monotonicMs: () => now };
beforeEach(() => void ([now, rate, writes] = [0, undefined, 0]));

/**
 * Each text is one second of one process: `F` is a first failure, `r` a failed retry, `.` a success.
 * @returns each second after which the verdict has changed
 */
async function changesIn(...seconds: string[]): Promise<string[]> {
  const changes: string[] = [];
  for (const [second, attempts] of seconds.entries()) {
    const counter = new CountAttempts(healthLimits, clock, store as never, new TaskRunner());
    for (const each of attempts)
      if (each === '.') counter.succeeded('uid');
      else counter.failed('uid', ERROR, each === 'F');
    await counter.save();
    const fails = rate !== undefined && mostlyFails(rate, now, healthLimits.failsAfterMs);
    if (fails) expect(mayFail(rate!)).toBe(true);
    if (fails !== (changes.length % 2 === 1))
      changes.push(`${fails ? 'fails' : 'works'} ${second}`);
    now += 1_000;
  }
  return changes;
}
const times = (count: number, ...seconds: string[]): string[] =>
  Array.from({ length: count }, () => seconds).flat();

describe('the rate of failures', () => {
  it.each([
    ['every event fails', times(300, 'F'), 10],
    ['one in five succeeds', times(60, ...'FFFF.'), 10],
    ['one in twenty succeeds', times(15, ...'FFFFFFFFFFFFFFFFFFF.'), 10],
    ['one process has only successes', times(150, 'FFFFFFFFF', '..'), 10],
    ['five events fail, and no more come', ['FFFFF', ...times(60, '')], 10],
    ['three of four events keep failing', ['FFF.', ...times(9, 'rrr'), ...times(60, '')], 10],
    ['events are rare', times(4, ...[...'FFFF.'].flatMap((each) => [each, ...times(59, '')])), 300],
    ['the share then falls to 60 %', [...times(20, 'F'), ...times(99, 'FFF..')], 10],
  ])('raises one alarm if %s', async (_, seconds, second) => {
    expect(await changesIn(...seconds)).toEqual([`fails ${second}`]);
  });

  it.each([
    ['one event fails again and again', ['F', ...times(99, 'rrrr')]],
    ['four bad events outnumber the good ones', ['FFFF', ...times(99, 'rrrrrrrr.')]],
    ['every event succeeds at its second attempt', times(99, 'F.')],
    ['a burst of failures is over soon', ['F'.repeat(50), ...times(60, '.....')]],
    [
      'old retries go on after the traffic has ended',
      [...times(11, 'F.........'), ...times(99, 'rrr')],
    ],
  ])('raises none if %s', async (_, seconds) => {
    expect(await changesIn(...seconds)).toEqual([]);
  });

  it('ends when most attempts succeed, and then costs no write', async () => {
    const seconds = [...times(20, 'F.FF'), ...times(20, '.')];
    expect(await changesIn(...seconds)).toEqual(['fails 10', 'works 30']);
    expect([rate, writes]).toEqual([undefined, 31]);
  });

  it('ends with one success after a complete outage', async () => {
    const seconds = [...times(30, 'F'), 'r.', ...times(20, '')];
    expect(await changesIn(...seconds)).toEqual(['fails 10', 'works 40']);
  });

  it('goes on after the clock has gone back', async () => {
    await changesIn('F');
    now -= 3_600_000;
    expect(await changesIn(...times(20, 'F'))).toEqual(['fails 3']);
  });
});

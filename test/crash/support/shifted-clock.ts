import { jest } from '@jest/globals';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';

import { withDataDir } from '../millrace-process.js';

/**
 * Replaces the two functions from which Node and Postgres get the date. libfaketime does not suit:
 * a signal handler can see the real time, and Postgres then ends transactions as timed out.
 */
const LIBRARY = `
  #include <sys/time.h>
  #include <time.h>

  int gettimeofday(struct timeval *now, void *zone) {
    struct timespec real;
    clock_gettime(CLOCK_REALTIME, &real);
    now->tv_sec = real.tv_sec + SHIFT_SECONDS;
    now->tv_usec = real.tv_nsec / 1000;
    return 0;
  }

  time_t time(time_t *copy) {
    struct timeval now;
    gettimeofday(&now, NULL);
    if (copy) *copy = now.tv_sec;
    return now.tv_sec;
  }`;

/** Whether this machine can build and load that library. */
export const canShiftClock = (): boolean =>
  process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;

/**
 * Lets `Date.now` go on from another time, because signatures need the server's clock. Without
 * Linux and a C compiler, it warns and keeps the real time.
 * @param time Unix milliseconds
 * @param use gets the variables that give the same clock to a program and its children
 */
export async function withClockAt(
  time: number,
  use: (env: Readonly<Record<string, string>>) => Promise<void>,
): Promise<void> {
  if (!canShiftClock()) {
    process.stderr.write('This test runs at the real time: another one needs Linux and cc.\n');
    return use({});
  }
  const realNow = Date.now.bind(Date);
  const seconds = Math.round((time - realNow()) / 1_000);
  await withDataDir(async (folder) => {
    // Under root, Postgres runs as another user.
    await chmod(folder, 0o755);
    const file = join(folder, 'clock.so');
    const options = ['-shared', '-fPIC', `-DSHIFT_SECONDS=${seconds}`, '-o', file, '-xc', '-'];
    execFileSync('cc', options, { input: LIBRARY });
    const now = jest.spyOn(Date, 'now').mockImplementation(() => realNow() + seconds * 1_000);
    await use({ LD_PRELOAD: file }).finally(() => now.mockRestore());
  });
}

import { readFile } from 'node:fs/promises';

/** The unit of the times in /proc. */
export const TICKS_PER_SECOND = 100;

/**
 * CPU seconds that a process has used, all threads; NaN where there is no /proc. Per event it is
 * the steadier figure when the machine has other work.
 */
export async function cpuSecondsOf(pid) {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

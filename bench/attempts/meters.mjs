/** Processor time of the three parts of a Millrace. Linux only. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';

const TICKS_PER_SECOND = 100;

/** Of a process and its children, including those that have ended. */
async function cpuSecondsOfFamily(parent) {
  let ticks = 0;
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    // The process may have ended since the listing.
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
    const fields = stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number);
    if (Number(pid) !== parent && fields[1] !== parent) continue;
    for (const used of fields.slice(11, 15)) ticks += used;
  }
  return ticks / TICKS_PER_SECOND;
}

/** Seconds since their start. */
export async function cpuOfParts({ pid, dataDir }) {
  const pidIn = async (file) => Number.parseInt(await readFile(join(dataDir, file), 'utf8'), 10);
  const application = await cpuSecondsOf(pid);
  const broker = await cpuSecondsOf(await pidIn('broker.pid'));
  const Postgres = await cpuSecondsOfFamily(await pidIn('postgres/postmaster.pid'));
  return { application, broker, Postgres, together: application + broker + Postgres };
}

/** What the processes of a Millrace have used: processor time and memory. Linux only. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { cpuSecondsOf } from './cpu-seconds.mjs';

/** The process id of the embedded broker. */
export const brokerPid = async ({ dataDir }) =>
  Number.parseInt(await readFile(join(dataDir, 'broker.pid'), 'utf8'), 10);

/** Processor seconds of the application and of its broker while `seconds` pass. */
export async function cpuDuring(platform, seconds) {
  const pids = [platform.pid, await brokerPid(platform)];
  const before = await Promise.all(pids.map(cpuSecondsOf));
  await pause(seconds * 1000);
  const after = await Promise.all(pids.map(cpuSecondsOf));
  const [application, broker] = after.map((cpu, index) => cpu - before[index]);
  return { application, broker };
}

/** Resident megabytes of the application: now, or with `VmHWM` the most since its start. */
export async function residentMegabytes({ pid }, field = 'VmRSS') {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]) / 1024;
}

/** Resets the peak of the resident memory. @returns a function: the peak's megabytes above now */
export async function watchMemory(platform) {
  await writeFile(`/proc/${platform.pid}/clear_refs`, '5');
  const atRest = await residentMegabytes(platform);
  return async () => (await residentMegabytes(platform, 'VmHWM')) - atRest;
}

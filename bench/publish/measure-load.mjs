import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';

const WARM_UP_MS = 700;

/**
 * Sends the load of `load.mjs` to a platform. Every event has a new id.
 * @param order `path`, `size`, `measureMs`, and `authorization` or a source's `secret`
 * @returns the load's figures, and `cpu`: the application's µs for an event
 */
export async function measureLoad(platform, order) {
  const child = fork(join(import.meta.dirname, 'load.mjs'));
  const { hostname, port, host } = new URL(platform.origin);
  child.send({ hostname, port, host, ...order, warmUpMs: WARM_UP_MS, hasNewIds: true });
  const before = await cpuSecondsOf(platform.pid);
  const [{ result, error }] = await once(child, 'message');
  child.kill();
  if (error) throw new Error(error);
  const cpu = (((await cpuSecondsOf(platform.pid)) - before) * 1e6) / result.sent;
  return { ...result, cpu };
}

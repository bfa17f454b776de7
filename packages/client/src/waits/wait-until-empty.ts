import type { Connection } from '../http/connection.js';
import { QUEUE } from '../http/paths.js';
import { request } from '../http/request.js';
import { sleep } from '../signals.js';

const STATS = `${QUEUE}/stats` as const;
const PAUSE_STEP_MS = 25;
const LONGEST_PAUSE_MS = 1_000;

/** See `Millrace.waitUntilEmpty`. */
export async function waitUntilEmpty(
  connection: Connection,
  queues: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  const count = (id: string) => request(connection, 'GET', STATS, { params: { id }, signal });
  const areEmpty = async () =>
    (await Promise.all(queues.map(count))).every(({ isEmpty }) => isEmpty);
  // During one count, the last handler can publish another job and end. The second count finds it.
  for (let round = 1; !((await areEmpty()) && (await areEmpty())); round += 1)
    await sleep(Math.min(round * PAUSE_STEP_MS, LONGEST_PAUSE_MS), signal);
}

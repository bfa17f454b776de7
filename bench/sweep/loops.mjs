/** What the cases share. */
import { setTimeout as pause } from 'node:timers/promises';

const PATIENCE_MS = 10 * 60_000;

/** A logger for clients whose handlers fail on purpose. */
export const SILENT = { warn() {}, error() {}, log() {} };

/** Waits for a condition. */
export async function until(isDone, pollMs = 10) {
  const end = performance.now() + PATIENCE_MS;
  while (!(await isDone())) {
    if (performance.now() > end) throw new Error(`Still waiting for ${isDone}`);
    await pause(pollMs);
  }
}

/** Calls `work` with each number below `count`, `atOnce` at a time. @returns the results */
export async function inChunks(count, work, atOnce = 2_000) {
  const results = [];
  for (let first = 0; first < count; first += atOnce) {
    const size = { length: Math.min(atOnce, count - first) };
    results.push(...(await Promise.all(Array.from(size, (_, at) => work(first + at)))));
  }
  return results;
}

/** Fails the run if a step has not done its whole job. */
export function expectCount(found, wanted) {
  if (found !== wanted) throw new Error(`Found ${found} instead of ${wanted}.`);
}

/** Reads all pages of a list, which must have `wanted` entries. */
export async function listAll(platform, path, wanted) {
  let [found, cursor] = [0, ''];
  do {
    const query = `${path.includes('?') ? '&' : '?'}limit=500${cursor && `&cursor=${cursor}`}`;
    const page = await platform.call('GET', path + query);
    [found, cursor] = [found + page.data.length, encodeURIComponent(page.nextCursor ?? '')];
  } while (cursor);
  expectCount(found, wanted);
}

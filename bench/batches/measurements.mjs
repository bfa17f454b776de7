/** Millrace writes a backlog to files: alone, and beside live webhooks. */
import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { watchMemory } from '../support/meters.mjs';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';
import { monotonicMs } from '../support/monotonic.mjs';
import { countLost, countStored, lagsOfSent, p99 } from '../webhooks/figures.mjs';
import { against, atMost, metric } from '../webhooks/metric.mjs';

const POLL_MS = 500;
const PATIENCE_MS = 600_000;
const LIVE = { publishers: 32, perSecond: 100, capacity: 60_000 };
const WARM_UP_MS = 2_000;
const ALONE_MS = 3_000;
const BESIDE_MS = 10_000;

async function until(isDone) {
  const end = monotonicMs() + PATIENCE_MS;
  while (!(await isDone())) {
    if (monotonicMs() > end) throw new Error('The files were not written in time.');
    await pause(POLL_MS);
  }
}

async function subscribe({ platform, name }, format) {
  const path = `/v1/subscriptions/${randomUUID()}`;
  const directory = platform.environment.MILLRACE_FILES_DIR;
  await mkdir(directory, { recursive: true });
  const batch = { files: { url: pathToFileURL(directory).href, format } };
  await platform.call('PUT', path, { topic: name, kind: 'batch', start: 'earliest', batch });
  return {
    flush: () => platform.call('POST', `${path}/flush`),
    written: async () => (await platform.call('GET', `${path}/stats`)).written,
    remove: () => platform.call('DELETE', path),
  };
}

/** Waits until the spool stands still: all is read, and each partition has an open batch. */
function untilCollected({ origin, authorization }) {
  let bytes = 0;
  return until(async () => {
    const before = bytes;
    const response = await fetch(`${origin}/metrics`, { headers: { authorization } });
    bytes = Number(
      /^millrace_quota_used\{resource="spool_bytes"\} (\S+)/m.exec(await response.text())[1],
    );
    return bytes > 0 && bytes === before;
  });
}

/** Writes the whole backlog with a new subscription. @returns the counts of its events and files */
export async function writeFiles(backlog, format) {
  const { platform, count } = backlog;
  const subscription = await subscribe(backlog, format);
  await untilCollected(platform);
  await subscription.flush();
  await until(async () => (await subscription.written()).events >= count);
  const written = await subscription.written();
  if (written.events !== count)
    throw new Error(`${written.events} of ${count} events were written.`);
  await subscription.remove();
  return written;
}

/** Restarts Millrace, so that earlier work does not count as memory at rest, and writes all. */
export async function writeAll(backlog, format) {
  const { platform } = backlog;
  await platform.stop();
  await platform.start();
  await pause(WARM_UP_MS);
  const growth = await watchMemory(platform);
  const [cpuBefore, began] = [await cpuSecondsOf(platform.pid), monotonicMs()];
  const written = await writeFiles(backlog, format);
  return {
    seconds: (monotonicMs() - began) / 1000,
    cpuSeconds: (await cpuSecondsOf(platform.pid)) - cpuBefore,
    megabytes: await growth(),
    ...written,
  };
}

/** The early flush makes each partition write its file when it is read. */
async function writeBriefly(backlog, format) {
  const from = monotonicMs();
  const subscription = await subscribe(backlog, format);
  await subscription.flush();
  await until(
    async () =>
      monotonicMs() > from + BESIDE_MS || (await subscription.written()).events >= backlog.count,
  );
  const to = monotonicMs();
  await subscription.remove();
  return { from, to };
}

/** The lag of a webhook of another topic while files are written. */
export const liveWebhook = (bench, backlog, format) =>
  bench.withTopic(async (topic) => {
    await topic.subscribe({ webhook: {}, receiving: { capacity: LIVE.capacity } });
    const writing = pause(WARM_UP_MS + ALONE_MS)
      .then(() => writeBriefly(backlog, format))
      .finally(() => bench.stopPublishing());
    const [published, { from, to }] = await Promise.all([topic.publish(LIVE), writing]);
    await topic.delivered(countStored(published));
    const [report] = await topic.reports();
    return [
      metric('live webhook p99', 'ms', p99(lagsOfSent(published, report, from, to)), {
        reference: against('before', p99(lagsOfSent(published, report, from - ALONE_MS, from))),
        aim: atMost(50),
      }),
      metric('live webhook lost', '', countLost(published, [report]), { aim: atMost(0) }),
    ];
  });

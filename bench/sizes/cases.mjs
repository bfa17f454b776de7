/**
 * The cases of `npm run bench -- sizes`. Each creates its things and returns two steps:
 * `beforeKill` leaves work behind, and `check` throws unless all is well after the restart.
 */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';

const PATIENCE_MS = 300_000;
const BATCH = 'application/cloudevents-batch+json';
const PADDING = '.'.repeat(300);

async function times(count, work, atOnce = 8) {
  let next = 0;
  const loop = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: atOnce }, loop));
}

/** Repeats `check` until its assertions hold. Any other error ends the case. */
async function eventually(check) {
  for (const end = Date.now() + PATIENCE_MS; ; await pause(50)) {
    try {
      return await check();
    } catch (error) {
      if (!(error instanceof assert.AssertionError) || Date.now() > end) throw error;
    }
  }
}

async function createQueue(platform, id, partitions = 4) {
  await platform.call('PUT', `/v1/topics/${id}`, { partitions });
  await platform.call('POST', '/v1/subscriptions', { id, topic: id, kind: 'queue' });
}

/** Each job has its own key, so that the jobs spread over the partitions. */
function publish(platform, topic, count, extensions) {
  const job = { specversion: '1.0', source: '/bench', type: 'job', data: PADDING, ...extensions };
  const ids = Array.from({ length: count }, () => randomUUID());
  const events = ids.map((id) => ({ ...job, id, partitionkey: id }));
  return platform.call('POST', `/v1/topics/${topic}/events`, events, BATCH);
}

/** Receives and acknowledges `count` different jobs, and returns them. */
async function take(platform, queue, count) {
  const taken = new Map();
  await eventually(async () => {
    while (taken.size < count) {
      const wanted = { max: Math.min(100, count - taken.size), waitSeconds: 1 };
      const { messages } = await platform.call('POST', `/v1/queues/${queue}/receive`, wanted);
      assert.ok(messages.length > 0, `${queue} has delivered ${taken.size} of ${count} jobs.`);
      const receipts = messages.map(({ receipt }) => receipt);
      await platform.call('POST', `/v1/queues/${queue}/ack`, { receipts });
      for (const message of messages) taken.set(message.event.id, message);
    }
  });
  return [...taken.values()];
}

/** Each queue gets `jobs` before the kill, and as many after it. */
async function queues(platform, { topics, partitions, jobs }) {
  const each = (work) => times(topics, (at) => work(`jobs-${at}`));
  await each((id) => createQueue(platform, id, partitions));
  return {
    beforeKill: () => each((id) => publish(platform, id, jobs)),
    check: () =>
      each(async (id) => {
        await publish(platform, id, jobs);
        const taken = await take(platform, id, 2 * jobs);
        assert.equal(new Set(taken.map(({ partition }) => partition)).size, partitions);
      }),
  };
}

async function schedules(platform, count) {
  const put = (at, cron) =>
    platform.call('PUT', `/v1/schedules/s${at}`, { topic: 'jobs', cron, event: {} });
  await createQueue(platform, 'jobs');
  const farHour = (new Date().getUTCHours() + 12) % 24;
  await times(count, (at) => put(at, `${at % 60} ${farHour} * * *`));
  return {
    beforeKill: () => put(0, '* * * * * *'),
    async check() {
      const startedAt = Date.now();
      await eventually(async () => {
        const [{ event }] = await take(platform, 'jobs', 1);
        assert.ok(Date.parse(event.time) > startedAt, 'No schedule has fired since the start.');
      });
      await times(count, async (at) =>
        assert.equal((await platform.call('GET', `/v1/schedules/s${at}`)).status, 'active'),
      );
    },
  };
}

/** Each worker keeps its job until the check ends, so all of them must have come back. */
async function workers(platform, count, signal) {
  const { Millrace } = await import('@millrace/client');
  const apiKey = platform.environment.MILLRACE_ADMIN_KEY;
  const client = new Millrace({ url: platform.origin, apiKey });
  await createQueue(platform, 'jobs');
  const busy = new Set();
  let release, lastError;
  const released = new Promise((resolve) => (release = resolve));
  const onError = (error) => (lastError = error);
  for (let at = 0; at < count; at += 1) {
    const hold = () => busy.add(at) && released;
    client.work('jobs', hold, { concurrency: 1, signal, onError }).catch(onError);
    // Spreads the long polls, so that they do not bunch.
    await pause(20_000 / count);
  }
  return {
    async check() {
      await publish(platform, 'jobs', count);
      await eventually(() =>
        assert.equal(busy.size, count, `${busy.size} workers are back. Last error: ${lastError}`),
      ).finally(release);
      await expectCounts(platform, { backlog: 0, delayed: 0 });
    },
  };
}

const expectCounts = (platform, expected) =>
  eventually(async () => {
    const { backlog, delayed } = await platform.call('GET', '/v1/queues/jobs/stats');
    assert.deepEqual({ backlog, delayed }, expected);
  });

async function waitingJobs(platform, { backlog, delayed, taken }) {
  await createQueue(platform, 'jobs');
  await times(delayed / 1000, () => publish(platform, 'jobs', 1000, { delayseconds: 86_400 }), 2);
  await times(backlog / 1000, () => publish(platform, 'jobs', 1000), 2);
  await expectCounts(platform, { backlog, delayed });
  return {
    async check() {
      await expectCounts(platform, { backlog, delayed });
      await take(platform, 'jobs', taken);
      await expectCounts(platform, { backlog: backlog - taken, delayed });
    },
  };
}

/** The cases by name. `signal` aborts when the case is over. */
export const cases = {
  empty: () => ({ check: () => {} }),
  topics: (platform) => queues(platform, { topics: 500, partitions: 1, jobs: 1 }),
  partitions: (platform) => queues(platform, { topics: 20, partitions: 100, jobs: 1000 }),
  schedules: (platform) => schedules(platform, 5000),
  workers: (platform, signal) => workers(platform, 1000, signal),
  jobs: (platform) => waitingJobs(platform, { backlog: 1e6, delayed: 20_000, taken: 20_000 }),
};

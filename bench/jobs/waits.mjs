/** The scenarios about `waitFor`. Each round also runs the same jobs without waits, as a reference. */
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { cpuSecondsByName } from '../queues/processes.mjs';
import { createQueue } from '../support/create-queue.mjs';

const JOB = { type: 'job', data: 'n'.repeat(280) };
const PATIENCE = { timeoutSeconds: 600 };
const own = { plain: 'no waits' };

const times = (length, work) => Promise.all(Array.from({ length }, work));
const sum = (seconds) => Object.values(seconds).reduce((all, each) => all + each, 0);
const fail = (error) => {
  throw error;
};

/** Runs `use` beside the worker of a new queue. */
async function withQueue({ target, processes }, { queue, concurrency, jobMs }, use) {
  const { Millrace } = await import(join(target.root, 'packages/client/dist/index.js'));
  const client = new Millrace({
    url: target.origin,
    apiKey: target.apiKey,
    onRetry: ({ error }) => fail(error),
  });
  const [name, stop] = [`waits-${Date.now()}`, new AbortController()];
  await createQueue(client, name, { topic: name, queue });
  let [added, handled, onAll] = [0, 0, undefined];
  const handle = async () => {
    if (jobMs) await pause(jobMs);
    if ((handled += 1) === added) onAll?.();
    return queue && 'done';
  };
  const add = () => {
    added += 1;
    return client.publish(name, JOB);
  };
  const addAndWait = async () => {
    const { result } = await client.waitFor(await add(), PATIENCE);
    if (result !== 'done') throw new Error('A wait has ended without its result.');
  };
  const allHandled = () => handled === added || new Promise((resolve) => (onAll = resolve));
  /** `cpu` is the servers' milliseconds for each job. */
  const timed = async (work) => {
    const [first, cpu, began] = [added, sum(cpuSecondsByName(processes)), performance.now()];
    await work().then(allHandled);
    const [jobs, ms] = [added - first, performance.now() - began];
    return { jobs, ms, cpu: ((sum(cpuSecondsByName(processes)) - cpu) * 1000) / jobs };
  };
  const [figures] = await Promise.all([
    timed(add)
      .then(() => use({ client, name, add, addAndWait, allHandled, timed }))
      .finally(() => stop.abort()),
    client.work(name, handle, { concurrency, signal: stop.signal, onError: fail }),
  ]);
  await client.subscriptions.delete(name);
  return figures;
}

async function repeatFor(seconds, call) {
  for (const end = performance.now() + seconds * 1000; performance.now() < end;) await call();
}

const queue = { resultSeconds: 60 };

const results = ({ server }, scale) =>
  withQueue(server, { queue, concurrency: 10, jobMs: 20 }, async ({ add, addAndWait, timed }) => {
    const plain = await timed(() => times(1_000 * scale, add));
    const { ms, cpu } = await timed(() => times(1_000 * scale, addAndWait));
    return { ms, cpu, plain: plain.ms, plainCpu: plain.cpu };
  });

const loneResult = ({ server }, scale) =>
  withQueue(server, { queue }, async ({ add, addAndWait, allHandled, timed }) => {
    const plain = await timed(() => repeatFor(2 * scale, () => add().then(allHandled)));
    const { jobs, ms, cpu } = await timed(() => repeatFor(3 * scale, addAndWait));
    return { ms: ms / jobs, cpu, plain: plain.ms / plain.jobs, plainCpu: plain.cpu };
  });

/**
 * The awaited jobs are delayed ones of the measured queue. The 20 s include one renewal of each
 * request. The reference runs before and after, because the machine's speed drifts.
 */
const openWaits = ({ server }, scale) =>
  withQueue(server, { concurrency: 64 }, async ({ client, name, add, timed }) => {
    const run = (seconds) => timed(() => times(64, () => repeatFor(seconds * scale, add)));
    const delayed = await times(10_000, () =>
      client.publish(name, { ...JOB, extensions: { delayseconds: 900 } }),
    );
    await run(3);
    const before = await run(10);
    const stop = new AbortController();
    const waits = Promise.allSettled(
      delayed.map((job) => client.waitFor(job, { ...PATIENCE, signal: stop.signal })),
    );
    await pause(4_000);
    const { jobs, ms, cpu } = await run(20);
    stop.abort();
    if ((await waits).some(({ reason }) => reason !== stop.signal.reason))
      throw new Error('A wait did not stay open.');
    await pause(2_000);
    const after = await run(10);
    const plain = ((before.jobs + after.jobs) * 1000) / (before.ms + after.ms);
    return { perSecond: (jobs * 1000) / ms, cpu, plain, plainCpu: (before.cpu + after.cpu) / 2 };
  });

const time = { figure: 'ms', unit: 'ms', isCost: true, own };

export const waitScenarios = {
  results: {
    systems: ['millrace', 'before'],
    measure: results,
    rows: [{ title: '1,000 jobs of 20 ms, each with a waitFor', ...time, aims: { plain: 1.5 } }],
  },
  'lone-result': {
    systems: ['millrace', 'before'],
    measure: loneResult,
    warmUps: 2,
    rows: [{ title: 'publish() and waitFor() in a loop', ...time }],
  },
  'open-waits': {
    systems: ['millrace'],
    measure: openWaits,
    warmUps: 0,
    rows: [
      {
        title: 'single jobs beside 10,000 open waits',
        figure: 'perSecond',
        unit: '/s',
        own,
        aims: { plain: 0.9 },
      },
    ],
  },
};

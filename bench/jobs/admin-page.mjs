/** An application's page of jobs with a total, with the calls of examples/vendure. */
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { median } from '../support/statistics.mjs';

const PAGE = 25;
/** Each of Vendure's jobs carries the context of its request. */
const DATA = { ctx: 'n'.repeat(3_000) };
/** A shop has three queues, and most jobs update its search index. */
const JOBS = [3_000, 290, 10];

async function byCounts(queue) {
  const [{ data }, { completed }] = await Promise.all([
    queue.list({ limit: PAGE + 1 }),
    queue.counts({ rangeSeconds: 12 * 3600 }),
  ]);
  return { data, total: completed };
}

/** The only way to a total without `counts`. It gets the largest pages. */
async function byReadingAll(queue) {
  const data = [];
  for (let cursor; cursor !== null;) {
    const page = await queue.list({ limit: 500, cursor });
    data.push(...page.data);
    cursor = page.nextCursor;
  }
  return { data, total: data.length };
}

async function filled(client, length) {
  const queue = client.queue(`page-${Date.now()}-${length}`);
  await Promise.all(Array.from({ length }, () => queue.add('job', DATA, { key: 'shop' })));
  const worker = queue.work(() => true, { concurrency: 64 });
  while ((await byCounts(queue)).total < length) await pause(200);
  await worker.close();
  return queue;
}

async function measure({ server: { target } }, scale) {
  const { Millrace } = await import(join(target.root, 'packages/client/dist/index.js'));
  const client = new Millrace({ url: target.origin, apiKey: target.apiKey });
  const queues = [];
  for (const jobs of JOBS) queues.push(await filled(client, Math.ceil(jobs * scale)));
  const answers = new Set();
  const timed = async (way) => {
    const began = performance.now();
    const pages = await Promise.all(queues.map(way));
    const ms = performance.now() - began;
    answers.add(JSON.stringify(pages.map(({ data, total }) => [data.slice(0, PAGE), total])));
    return ms;
  };
  const [counted, read] = [[], []];
  while (read.length < 7) {
    counted.push(await timed(byCounts));
    read.push(await timed(byReadingAll));
  }
  if (answers.size > 1) throw new Error('The two ways show different pages or totals.');
  return { ms: median(counted), all: median(read) };
}

export const adminPage = {
  systems: ['millrace'],
  measure,
  rows: [
    {
      title: 'a page of 25 of 3,300 jobs, with their total',
      figure: 'ms',
      unit: 'ms',
      isCost: true,
      own: { all: 'reading every job' },
      aims: { all: 0.1 },
    },
  ],
};

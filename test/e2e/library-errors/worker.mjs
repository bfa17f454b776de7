/** Lets each library fail for each cause and customer. See ../library-errors.slow.test.ts. */
import { Millrace } from '@millrace/client';

import { CUSTOMERS, libraries } from './libraries.mjs';

const [topic, queue] = process.argv.slice(2);
const millrace = new Millrace();
const jobs = Object.entries(libraries).flatMap(([type, causes]) =>
  Object.keys(causes).flatMap((key) => CUSTOMERS.map((data) => ({ type, key, data }))),
);
await Promise.all(jobs.map((job) => millrace.publish(topic, job)));

async function handle({ event: { type, partitionkey, data } }) {
  await libraries[type][partitionkey](data);
}

process.stdout.write(String(jobs.length));
await millrace.work(queue, handle, { concurrency: 4, onError() {} });

/** A replica with a nightly job that collects ids. It hangs in one page until it gets SIGUSR2. */
/* oxlint-disable no-console */
import { Millrace } from '@millrace/client';
import { once } from 'node:events';

const [name, settings] = process.argv.slice(2);
const job = new Millrace().nightly(name, JSON.parse(settings));
const released = once(process, 'SIGUSR2');
await job.ensure();
console.log('ready');

async function collect(messages, ids = []) {
  const page = messages.map(({ event }) => event.id);
  console.log('page', page.join());
  if (process.env.HANGS_AT === page[0]) await released;
  return [...ids, ...page];
}

await job.work(
  async ({ day, run }) =>
    console.log('report', day, (await run(collect, { pageEvents: 2 })).join()),
  { leaseSeconds: 5 },
);

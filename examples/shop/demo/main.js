/** `npm run demo -- shop [--stay] [--kafka BROKERS]`: see ../README.md. */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { buildInBackground, buildPackages, getReadyToRun } from '../../../scripts/ready-to-run.mjs';
import { reportFailure, withProgress } from '../../demo-support.mjs';
import { compilePayments } from './compile.js';
import { Customers } from './customers.js';
import { badDay } from './scenario.js';

const { values: options } = parseArgs({
  args: process.argv.slice(3),
  options: { stay: { type: 'boolean' }, kafka: { type: 'string' } },
});
if (process.env.KAFKA_BROKERS && !options.kafka)
  console.log('The demo ignores KAFKA_BROKERS. To run it on a Kafka, add --kafka HOST:PORT.');
console.log('Starting Millrace, a Postgres for the shop, and six services.');
console.log('   … building, which takes longer the first time');
await getReadyToRun();
await withProgress(() => 'building the client', buildPackages());
await compilePayments();
// This module imports the client, which did not exist before the build.
const { Shop } = await import('./shop.js');

const INTERRUPTED = new Error('The demo was interrupted.');
const run = new AbortController();
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => run.abort(INTERRUPTED));
// A stray failure ends the demo like any other, so that the programs stop.
process.on('unhandledRejection', (error) => run.abort(error));
const shop = new Shop(run, options.kafka);
const customers = new Customers(shop);

async function stayOpen() {
  buildInBackground('console');
  console.log(`\nThe console is at ${shop.url('millrace')}/console. Its key is in ${shop.keyFile}`);
  console.log(`\nThe shop stays open at ${shop.url('live')}. Try two tabs. Ctrl-C closes it.`);
  for (;;) {
    await customers.buy(1);
    await sleep(1000, undefined, { signal: run.signal });
  }
}

// An interrupted demo has shown nothing until the check has passed.
process.exitCode = 130;
try {
  await withProgress(() => `waiting for ${shop.starting().join(', ') || 'Millrace'}`, shop.open());
  console.log(`Watch the orders at ${shop.url('live')}\n`);
  await badDay(shop, customers);
  process.exitCode = 0;
  if (options.stay) await stayOpen();
  console.log('To watch the page for longer: npm run demo -- shop --stay');
} catch (error) {
  run.abort(error);
  if (run.signal.reason !== INTERRUPTED) reportFailure(run.signal.reason);
} finally {
  await shop.close();
}

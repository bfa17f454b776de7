/**
 * `npm run bench -- soak [minutes] [--customers 10000] [--rate 10] [--out FOLDER]`: everything at once
 * on two instances. It checks every event, and shows which sizes level off.
 */
import { appendFileSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { buildPackages, getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { formatTable } from '../webhooks/table.mjs';
import { Ledger } from './ledger.mjs';
import { Loops } from './loops.mjs';
import { plotOf } from './plot.mjs';
import { trendsOf } from './trends.mjs';

const DRAINED_WITHIN_MS = 360_000;
/** The other receivers get an event at least once. */
const EXACT = ['files', 'charges', 'refunds'];
/** Times are shares of the run. All lie in its first third, so the other two can be compared. */
const FAULTS = {
  restarts: [
    { at: 2 / 90, instance: 0, signal: 'SIGTERM' },
    { at: 4 / 90, instance: 1, signal: 'SIGKILL' },
    { at: 6 / 90, instance: 0, signal: 'SIGKILL' },
    { at: 8 / 90, instance: 1, signal: 'SIGTERM' },
  ],
  transaction: { from: 15 / 90, to: 25 / 90 },
};

const { positionals, values: options } = parseArgs({
  allowPositionals: true,
  options: {
    customers: { type: 'string', default: '10000' },
    rate: { type: 'string', default: '10' },
    out: { type: 'string' },
  },
});
const minutes = Number(positionals[0] ?? 90);
if (!(minutes >= 1 && options.rate >= 1 && options.customers >= 100))
  throw new Error('Minutes and rate must be at least 1, and customers at least 100.');
const out = options.out ?? mkdtempSync(join(tmpdir(), 'millrace-soak-'));
mkdirSync(out, { recursive: true });
writeFileSync(join(out, 'samples.ndjson'), '');

await getReadyToRun();
await buildPackages();
const { RejectMessage, RetryMessage } = await import('@millrace/client');
const { Installation } = await import('./installation.mjs');
const { Latencies, sample } = await import('./gauges.mjs');

const errors = [];
function fail(error) {
  console.error(`Failed: ${error}`);
  errors.push(String(error));
}
/** What all loads share. */
const run = {
  options,
  installation: new Installation(),
  ledger: new Ledger(),
  latencies: new Latencies(),
  sending: new Loops(fail),
  receiving: new Loops(fail),
  fail,
  failUnlessPlanned(error) {
    // A restart may end a lease. The ledger shows whether its message comes again.
    if (/^(QUEUES|CLIENT)\.LEASE/.test(error.code)) console.error(String(error));
    else if (!(error instanceof RetryMessage || error instanceof RejectMessage)) fail(error);
  },
};
const { installation, ledger, sending, receiving } = run;

/** Holds a snapshot, as a backup or a report does. Vacuum can then remove no newer row version. */
async function holdTransaction(until) {
  await until(FAULTS.transaction.from);
  await installation.inDatabase('millrace', async (database) => {
    await database.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM pg_class');
    await until(FAULTS.transaction.to);
  });
}

/** Takes about one sample a minute, and restarts instances between two samples. */
async function watch() {
  const [samples, count, began] = [[], Math.ceil(minutes / 3) * 3, performance.now()];
  const until = (share) => pause(Math.max(0, began + share * minutes * 60_000 - performance.now()));
  const restarts = [...FAULTS.restarts];
  sending.add(holdTransaction(until));
  await sample(run);
  while (samples.length < count) {
    const share = (samples.length + 1) / count;
    await until(share);
    samples.push(await sample(run));
    appendFileSync(join(out, 'samples.ndjson'), `${JSON.stringify(samples.at(-1))}\n`);
    const open = ledger.balance().reduce((sum, { lost }) => sum + lost.length, 0);
    console.error(
      `${(share * minutes).toFixed(1)} min: ${open} under way, ${errors.length} errors`,
    );
    if (restarts[0]?.at <= share) {
      const { instance, signal } = restarts.shift();
      await installation.restart(instance, signal);
    }
  }
  return samples;
}

function report(samples) {
  const trends = trendsOf(samples);
  const plots = { processes: /^(?!table |topic )/, storage: /^(table |topic millrace\.).*kB$/ };
  for (const [name, pattern] of Object.entries(plots)) {
    const gauges = trends.map(({ gauge }) => gauge).filter((gauge) => pattern.test(gauge));
    writeFileSync(join(out, `soak-${name}.svg`), plotOf(gauges, samples, minutes, FAULTS));
  }
  const counts = ledger.balance().map(({ receiver, expected, lost, repeated }) => ({
    receiver,
    events: String(expected),
    lost: String(lost.length),
    repeated: String(repeated),
  }));
  const faults = [...new Set(errors), ...ledger.faults(EXACT)];
  if (faults.length > 0) process.exitCode = 1;
  return [
    formatTable(trends),
    `${Object.keys(samples.at(-1)).length - trends.length} other gauges have hardly changed. Samples and plots are in ${out}.`,
    formatTable(counts),
    faults.length > 0 ? `FAILED\n${faults.join('\n')}` : 'Every event has arrived.',
  ].join('\n\n');
}

try {
  await installation.start();
  for (const name of ['customers', 'orders', 'jobs', 'service', 'saga', 'console', 'reference'])
    await (await import(`./loads/${name}.mjs`)).start(run);
  const samples = await watch();
  await sending.end();
  const deadline = performance.now() + DRAINED_WITHIN_MS;
  while (ledger.faults(EXACT).length > 0 && performance.now() < deadline) await pause(2_000);
  console.log(report(samples));
} finally {
  await Promise.all([sending.end(), receiving.end()]);
  await installation.remove();
}

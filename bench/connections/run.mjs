/**
 * `npm run bench -- connections [case …] [--against <commit>] [--rounds 1] [--events 4000]`: Millrace
 * with all modules on a Postgres that allows few connections. The cases are in README.md.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { buildPackages, getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { Ledger } from '../soak/ledger.mjs';
import { Loops } from '../soak/loops.mjs';
import { comparison } from '../support/comparison.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';
import { burst } from './burst.mjs';
import { Plan } from './plan.mjs';

const READY_WITHIN_MS = 40_000;
const KILL_AFTER_MS = 5_000;
const DRAINED_WITHIN_MS = 240_000;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    against: { type: 'string' },
    rounds: { type: 'string', default: '1' },
    events: { type: 'string', default: '4000' },
  },
});
const events = Number(values.events);

await getReadyToRun();
await buildPackages();
const { RejectMessage, RetryMessage } = await import('@millrace/client');
const { Installation } = await import('../soak/installation.mjs');

function fail(error) {
  console.error(`Failed: ${error}`);
  process.exitCode = 1;
}

/** What the loads of the soak run share. */
const newRun = () => ({
  installation: new Installation(),
  ledger: new Ledger(),
  latencies: { add() {} },
  sending: new Loops(fail),
  receiving: new Loops(fail),
  fail,
  failUnlessPlanned(error) {
    const isPlanned = error instanceof RetryMessage || error instanceof RejectMessage;
    // A kill may end a lease. The ledger shows whether its message comes again.
    if (!isPlanned && !/^(QUEUES|CLIENT)\.LEASE/.test(error.code)) fail(error);
  },
});

async function rate(run, plan) {
  await burst(run, 'warm', events / 2);
  return { 'events/s': await burst(run, 'timed', events), 'peak connections': plan.peak };
}

/** A person connects twice a second, until the sending ends. @returns the attempts' results */
function tryPsql({ sending }, plan) {
  const admitted = [];
  sending.every(0.5, async () => void admitted.push(await plan.admitsPerson()));
  return admitted;
}

const refusalsAmong = (admitted) => ({
  'psql is refused, % of attempts':
    (100 * admitted.filter((each) => !each).length) / admitted.length,
});

/** Starts a second instance beside one that has just worked. */
async function secondInstance(run, plan) {
  const [first] = run.installation.instances;
  // Only a platform that exists can be stopped while it waits for its start.
  await first.stop();
  const second = await Platform.create(run.installation.options);
  try {
    await second.stop();
    await first.start();
    const figures = await rate(run, plan);
    const admitted = tryPsql(run, plan);
    const isReady = await Promise.race([
      second.start().then(
        () => true,
        () => false,
      ),
      pause(READY_WITHIN_MS, false, { ref: false }),
    ]);
    return {
      ...figures,
      'a second instance gets ready': isReady,
      ...refusalsAmong(admitted),
      'peak connections of both': plan.peak,
    };
  } finally {
    await second.remove();
  }
}

/** Gives every module work, kills an instance in the middle of a burst, and checks every event. */
async function crash(run, plan) {
  const { installation, ledger, sending } = run;
  await burst(run, 'warm', events / 2);
  // One of the console's pages shows it.
  await installation.call('PUT', '/v1/topics/invoices', {});
  for (const name of ['orders', 'jobs', 'console'])
    await (await import(`../soak/loads/${name}.mjs`)).start(run);
  const admitted = tryPsql(run, plan);
  await Promise.all([
    burst(run, 'killed', events),
    pause(KILL_AFTER_MS).then(() => installation.restart(0, 'SIGKILL')),
  ]);
  await sending.end();
  const deadline = performance.now() + DRAINED_WITHIN_MS;
  while (ledger.faults(['files']).length > 0 && performance.now() < deadline) await pause(1_000);
  for (const fault of ledger.faults(['files'])) fail(fault);
  const total = (count) => ledger.balance().reduce((sum, row) => sum + count(row), 0);
  return {
    'peak connections': plan.peak,
    ...refusalsAmong(admitted),
    'deliveries checked beside the bursts': total(({ expected }) => expected),
    lost: total(({ lost }) => lost.length),
  };
}

const CASES = {
  small: { allowed: 22, measure: secondInstance },
  large: { allowed: 97, measure: rate },
  'crash-two': { allowed: 22, count: 2, measure: crash },
  'crash-ten': { allowed: 97, setting: '10', measure: crash },
};

async function measureCase({ allowed, count = 1, setting = '', measure }, { root }) {
  const plan = await Plan.start(allowed);
  const run = newRun();
  try {
    const variables = { DATABASE_URL: plan.url, MILLRACE_DATABASE_CONNECTIONS: setting };
    await run.installation.start({ count, root, variables });
    return await measure(run, plan);
  } finally {
    await Promise.all([run.sending.end(), run.receiving.end()]);
    await run.installation.remove();
    await plan.remove();
  }
}

const show = (figures = []) =>
  typeof figures[0] === 'number'
    ? showSpread(figures)
    : figures.map((each) => (each ? 'yes' : 'no')).join(', ');

const names = positionals.length > 0 ? positionals : ['small', 'large'];
if (!names.every((name) => name in CASES))
  throw new Error(`The cases are ${Object.keys(CASES).join(', ')}.`);
const compared = await comparison(values);
/** By case and figure: the values of each build. */
const rows = {};
try {
  const builds = compared.former ? ['present', 'former'] : ['present'];
  for (let round = 0; round < Number(values.rounds); round += 1)
    for (const name of names)
      for (const build of round % 2 === 0 ? builds : builds.toReversed()) {
        const figures = await measureCase(CASES[name], compared[build]);
        console.error(name, build, JSON.stringify(figures));
        for (const [figure, value] of Object.entries(figures))
          ((rows[`${name}: ${figure}`] ??= {})[build] ??= []).push(value);
      }
  const table = Object.entries(rows).map(([figure, { present, former }]) => ({
    figure,
    present: show(present),
    ...(compared.former && { [compared.title]: show(former) }),
  }));
  console.log(formatTable(table));
} finally {
  await compared.remove();
}

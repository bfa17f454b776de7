/**
 * `npm run bench -- queues [scenario …] [--systems a,b] [--messages 100000] [--seconds N]
 * [--backlog 1000000] [--rounds 3]`: work queues beside other systems. Prints one table.
 *
 * BENCH_CPU_PROF=directory writes CPU profiles of Millrace.
 */
import { cpus, release, type } from 'node:os';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { formatTable, rowsOf } from '../webhooks/table.mjs';
import { backlog } from './backlog.mjs';
import { comparisons } from './comparisons.mjs';
import { Contender } from './contender.mjs';
import { choose, positive } from './options.mjs';
import { systems } from './systems/index.mjs';

const WARM_UP_SECONDS = 2;
/** The first pass is short: it finds the rate. Node compiles a route after thousands of requests. */
const WARM_UP_PASSES = 4;
/** A JVM compiles for much longer than the other systems. */
const JVM_WARM_UP_MESSAGES = 40_000;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    systems: { type: 'string' },
    messages: { type: 'string', default: '100000' },
    seconds: { type: 'string', default: 'Infinity' },
    backlog: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '3' },
  },
});

const [messages, seconds, waiting, rounds] = ['messages', 'seconds', 'backlog', 'rounds'].map(
  (option) => positive(values, option),
);
const scenarios = choose([...Object.keys(comparisons), 'backlog'], positionals);
const compared = scenarios.filter((name) => name in comparisons);
const names = choose(Object.keys(systems), values.systems?.split(','));
const results = new Map(scenarios.map((name) => [name, []]));
const contenders = [];
const notes = [];

async function start(name) {
  try {
    const contender = await Contender.start(name);
    contenders.push(contender);
    notes.push(`- ${name}: ${contender.server.title}`);
  } catch (error) {
    if (name === 'millrace') throw error;
    notes.push(`- ${name} is skipped: ${error.message}`);
  }
  console.log(notes.at(-1));
}

async function warmUp(contender) {
  const size =
    contender.name === 'elasticmq'
      ? { messages: Math.min(messages, JVM_WARM_UP_MESSAGES), seconds: Infinity }
      : { messages, seconds: WARM_UP_SECONDS };
  for (const shape of new Set(compared.map((name) => comparisons[name].warmUp))) {
    for (let pass = 0; pass < WARM_UP_PASSES; pass += 1) await contender.measure(shape, size);
  }
}

async function compare(name, round) {
  const scenario = comparisons[name];
  const size = { messages, seconds: Math.min(seconds, scenario.seconds ?? Infinity) };
  const figures = {};
  for (const contender of contenders) {
    figures[contender.name] = await contender.measure(scenario.shape, size);
    const { perSecond, received, counts } = figures[contender.name];
    const shown = `${Math.round(perSecond)}/s, p50 ${received.p50.toFixed(1)} p99 ${received.p99.toFixed(1)} ms`;
    console.log(`round ${round}, ${name}, ${contender.name}: ${shown}; ${counts}`);
  }
  results.get(name).push(scenario.metrics(figures));
}

await getReadyToRun();
try {
  if (compared.length > 0) for (const name of names) await start(name);
  for (const contender of contenders) await warmUp(contender);
  for (let round = 1; round <= rounds; round += 1) {
    for (const name of compared) await compare(name, round);
    if (results.has('backlog')) results.get('backlog').push(await backlog(waiting));
    contenders.reverse();
  }
  console.log(`\nnpm run bench -- queues ${process.argv.slice(2).join(' ')}`);
  console.log(`${new Date().toISOString()}, Node ${process.version}`);
  console.log(`${cpus().length} × ${cpus()[0]?.model}, ${type()} ${release()}\n`);
  console.log([...notes, '', formatTable(rowsOf(results))].join('\n'));
} finally {
  await Promise.all(contenders.map((contender) => contender.stop()));
}

/**
 * `npm run bench -- sqs [ten] [one] [--systems a,b] [--rounds 5] [--seconds 2] [--warm-up 6]`: the
 * SQS front beside the queues over REST, ElasticMQ and a floor. Prints one table.
 *
 * BENCH_CPU_PROF=directory writes CPU profiles of Millrace.
 */
import { cpus, release, type } from 'node:os';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { rates } from '../queues/comparisons.mjs';
import { Contender } from '../queues/contender.mjs';
import { choose, positive } from '../queues/options.mjs';
import { atLeast } from '../webhooks/metric.mjs';
import { formatTable, rowsOf } from '../webhooks/table.mjs';
import { systems } from './systems.mjs';

const SCENARIOS = {
  ten: { aim: 0.6, shape: { senders: 16, perSend: 10, receivers: 16, perReceive: 10 } },
  one: { aim: 0.4, shape: { senders: 64, perSend: 1, receivers: 64, perReceive: 1 } },
};
/** A JVM compiles for much longer than Node, and the floor has little to compile. */
const WARM_UP_FACTORS = { elasticmq: 3, floor: 0.3 };

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    systems: { type: 'string' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '2' },
    'warm-up': { type: 'string', default: '6' },
  },
});
const [rounds, seconds, warmUpSeconds] = ['rounds', 'seconds', 'warm-up'].map((option) =>
  positive(values, option),
);
const results = new Map(choose(Object.keys(SCENARIOS), positionals).map((name) => [name, []]));
const names = choose(Object.keys(systems), values.systems?.split(','));
const contenders = [];

async function warmUp(contender, { shape }) {
  const total = warmUpSeconds * (WARM_UP_FACTORS[contender.name] ?? 1);
  const until = performance.now() + total * 1000;
  while (performance.now() < until)
    await contender.measure(shape, { messages: Infinity, seconds: total / 2 });
}

async function compare(name, round) {
  const { aim, shape } = SCENARIOS[name];
  const figures = {};
  for (const contender of contenders) {
    figures[contender.name] = await contender.measure(shape, { messages: Infinity, seconds });
    const { perSecond, counts } = figures[contender.name];
    console.log(
      `round ${round}, ${name}, ${contender.name}: ${Math.round(perSecond)}/s; ${counts}`,
    );
  }
  results.get(name).push(rates({ rest: atLeast(aim, 'ratio') }, 'sqs')(figures));
}

await getReadyToRun();
try {
  for (const name of names)
    contenders.push(await Contender.start(name, import.meta.resolve('./systems.mjs')));
  const notes = contenders.map(({ name, server }) => `- ${name}: ${server.title}`);
  for (const contender of contenders)
    for (const name of results.keys()) await warmUp(contender, SCENARIOS[name]);
  for (let round = 1; round <= rounds; round += 1) {
    for (const name of results.keys()) await compare(name, round);
    contenders.reverse();
  }
  console.log(`\nnpm run bench -- sqs ${process.argv.slice(2).join(' ')}`);
  console.log(`${new Date().toISOString()}, Node ${process.version}`);
  console.log(`${cpus().length} × ${cpus()[0]?.model}, ${type()} ${release()}\n`);
  console.log([...notes, '', formatTable(rowsOf(results))].join('\n'));
} finally {
  await Promise.all(contenders.map((contender) => contender.stop()));
}

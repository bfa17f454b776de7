/** `npm run bench -- failures [scenario …]`: good events beside bad ones. See ../README.md. */
import { cpus } from 'node:os';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { choose, positive } from '../queues/options.mjs';
import { millrace } from '../queues/systems/millrace.mjs';
import { formatTable, rowsOf } from '../webhooks/table.mjs';
import { half } from './half.mjs';

const SUBSCRIPTIONS = [
  { id: 'queue', kind: 'queue', ordering: 'none' },
  { id: 'ordered-queue', kind: 'queue', ordering: 'key' },
  { id: 'webhook', kind: 'webhook', ordering: 'none' },
  { id: 'ordered-webhook', kind: 'webhook', ordering: 'key' },
];

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    jobs: { type: 'string', default: '100000' },
    failures: { type: 'string', default: '1000000' },
    events: { type: 'string', default: '30000' },
    concurrency: { type: 'string', default: '64' },
    rounds: { type: 'string', default: '1' },
    patience: { type: 'string', default: '300' },
  },
});
const options = Object.fromEntries(Object.keys(values).map((key) => [key, positive(values, key)]));
const names = choose(['half', ...SUBSCRIPTIONS.map(({ id }) => id)], positionals);
const results = new Map();

async function measureMillion(subscriptions) {
  // It imports from the build.
  const { Million } = await import('./million.mjs');
  const { platform, stop } = await millrace.start();
  try {
    console.log(
      `Each subscription gets ${options.failures} retries and as many dead letters. ` +
        'They are SQL copies of real failures, at the offsets of real events.',
    );
    const million = new Million(platform, options);
    await million.prepare();
    for (const each of subscriptions) results.set(each.id, await million.measure(each));
  } finally {
    await stop();
  }
}

await getReadyToRun();
try {
  for (let round = 0; names.includes('half') && round < options.rounds; round += 1)
    results.set('half', [...(results.get('half') ?? []), await half(options)]);
  const subscriptions = SUBSCRIPTIONS.filter(({ id }) => names.includes(id));
  if (subscriptions.length > 0) await measureMillion(subscriptions);
} finally {
  console.log(`\nnpm run bench -- failures ${process.argv.slice(2).join(' ')}`);
  console.log(
    `${new Date().toISOString()}, Node ${process.version}, ${cpus().length} × ${cpus()[0]?.model}\n`,
  );
  if (results.size > 0) console.log(formatTable(rowsOf(results)));
}

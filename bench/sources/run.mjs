/**
 * `npm run bench -- sources [--rounds 3] [--seconds 3]`: GitHub's requests to a source, against
 * publishing to a topic that deduplicates, on the same Millrace. Every event has a new id.
 */
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { measureLoad } from '../publish/measure-load.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';

const FIRST_WARM_UP_SECONDS = 10;
const SECRET = 'the-secret-of-the-benchmark';

const option = (value) => ({ type: 'string', default: value });
const { values } = parseArgs({ options: { rounds: option('3'), seconds: option('3') } });

await getReadyToRun();
const platform = await Platform.create();
const targets = {
  publish: { path: '/v1/topics/once/events', authorization: platform.authorization },
  source: { path: '/in/github', secret: SECRET },
};

const measure = (name, seconds = Number(values.seconds)) =>
  measureLoad(platform, { ...targets[name], size: 1, measureMs: seconds * 1000 });

try {
  await platform.call('PUT', '/v1/topics/once', { partitions: 4, deduplicationSeconds: 86_400 });
  await platform.call('PUT', '/v1/topics/github', { partitions: 4 });
  await platform.call('PUT', '/v1/sources/github', {
    topic: 'github',
    provider: 'github',
    secrets: [SECRET],
    keyFrom: 'body:partitionkey',
    maxRequestsPerSecond: 1_000_000,
  });
  const names = Object.keys(targets);
  for (const name of names) await measure(name, FIRST_WARM_UP_SECONDS);
  const rounds = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const results = {};
    for (const name of round % 2 === 0 ? names : names.toReversed())
      results[name] = await measure(name);
    rounds.push(results);
  }
  const rows = names.map((name) => ({
    way: name,
    'events/s': showSpread(rounds.map((each) => each[name].perSecond)),
    ratio: showSpread(rounds.map((each) => each[name].perSecond / each.publish.perSecond)),
    'p99, ms': showSpread(rounds.map((each) => each[name].p99)),
    µs: showSpread(rounds.map((each) => each[name].cpu)),
  }));
  process.stdout.write(`${formatTable(rows)}\n`);
} finally {
  await platform.remove();
}

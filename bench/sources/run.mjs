/**
 * `npm run bench -- sources [--rounds 3] [--seconds 3]`: GitHub's requests to a source, against
 * publishing to a topic that deduplicates, on the same Millrace. Every event has a new id.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';

const WARM_UP_MS = 700;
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

async function measure(name, seconds = Number(values.seconds)) {
  const child = fork(join(import.meta.dirname, '../publish/load.mjs'));
  const { hostname, port, host } = new URL(platform.origin);
  const times = { warmUpMs: WARM_UP_MS, measureMs: seconds * 1000 };
  child.send({ hostname, port, host, ...targets[name], ...times, size: 1, hasNewIds: true });
  const before = await cpuSecondsOf(platform.pid);
  const [{ result, error }] = await once(child, 'message');
  child.kill();
  if (error) throw new Error(error);
  const cpu = (((await cpuSecondsOf(platform.pid)) - before) * 1e6) / result.sent;
  return { ...result, cpu };
}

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

/**
 * `npm run bench -- soak [minutes] [--rate 30] [--samples FILE]`: a mixed load through every module.
 * It checks every event, and shows which sizes level off. `--samples` appends each sample as JSON.
 */
import { appendFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import kafkajs from 'kafkajs';
import { bundlePackages } from '../../scripts/bundle-packages.mjs';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';
import { Ledger } from './ledger.mjs';
import { trendsOf } from './trends.mjs';

const PREFIX = 'millrace.';
const DRAINED_WITHIN_MS = 180_000;
/** The other receivers get an event at least once. */
const EXACT = ['files'];

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { rate: { type: 'string', default: '30' }, samples: { type: 'string' } },
});
const minutes = Number(positionals[0] ?? 60);
if (!(minutes >= 1 && values.rate >= 1)) throw new Error('Minutes and rate must be at least 1.');

await getReadyToRun();
await bundlePackages();
const { MixedLoad, RETENTION_SECONDS } = await import('./load.mjs');
const { sample } = await import('./gauges.mjs');

/** Shortens the retention of the internal topics, as an operator may. Compaction stays as it is. */
async function shortenRetentions({ environment }) {
  const { Kafka, ConfigResourceTypes, ConfigSource, logLevel } = kafkajs;
  const brokers = [`127.0.0.1:${environment.MILLRACE_KAFKA_PORT}`];
  const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
  const type = ConfigResourceTypes.TOPIC;
  const short = { 'retention.ms': RETENTION_SECONDS * 1000, 'segment.ms': 60_000 };
  await admin.connect();
  try {
    for (const topic of (await admin.listTopics()).filter((name) => name.startsWith(PREFIX))) {
      const { resources } = await admin.describeConfigs({ resources: [{ type, name: topic }] });
      const configEntries = resources[0].configEntries
        .filter(({ configSource }) => configSource === ConfigSource.TOPIC_CONFIG)
        .map(({ configName: name, configValue }) => ({
          name,
          value: String(short[name] ?? configValue),
        }));
      if (configEntries.some(({ name }) => name === 'retention.ms'))
        await admin.alterConfigs({ resources: [{ type, name: topic, configEntries }] });
    }
  } finally {
    await admin.disconnect();
  }
}

/** Takes about one sample a minute. */
async function watch(platform, load) {
  const [samples, count, began] = [[], Math.ceil(minutes / 6) * 6, performance.now()];
  while (samples.length < count) {
    const minute = ((samples.length + 1) * minutes) / count;
    await pause(Math.max(0, began + minute * 60_000 - performance.now()));
    const sizes = await sample(platform);
    samples.push(sizes);
    if (values.samples) appendFileSync(values.samples, `${JSON.stringify(sizes)}\n`);
    const [memory, cpu] = [sizes['application, MB'], await cpuSecondsOf(platform.pid)];
    console.error(
      `${minute.toFixed(1)} min: ${memory.toFixed(0)} MB, ${cpu} s of CPU, ${load.errors.length} failed calls`,
    );
  }
  return samples;
}

const platform = await Platform.create({
  without: ['KAFKA_BROKERS', 'DATABASE_URL'],
  variables: { MILLRACE_KAFKA_PREFIX: PREFIX, MILLRACE_ATTEMPTS_BYTES: '10000000' },
});
const ledger = new Ledger();
const load = new MixedLoad(platform, ledger);
try {
  await load.start(Number(values.rate));
  await shortenRetentions(platform);
  const samples = await watch(platform, load);
  await load.stopSending();
  const deadline = performance.now() + DRAINED_WITHIN_MS;
  while (ledger.faults(EXACT).length > 0 && performance.now() < deadline) await pause(2_000);

  const trends = trendsOf(samples, minutes);
  const counts = ledger.balance().map(({ receiver, expected, lost, repeated }) => ({
    receiver,
    events: String(expected),
    lost: String(lost.length),
    repeated: String(repeated),
  }));
  const faults = [...new Set(load.errors), ...ledger.faults(EXACT)];
  const report = [
    formatTable(trends),
    `${Object.keys(samples.at(-1)).length - trends.length} other gauges have hardly changed.`,
    formatTable(counts),
    faults.length > 0 ? `FAILED\n${faults.join('\n')}` : 'Every event has arrived.',
  ];
  console.log(report.join('\n\n'));
  if (faults.length > 0) process.exitCode = 1;
} finally {
  await load.stop();
  await platform.remove();
}

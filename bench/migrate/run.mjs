/**
 * `npm run bench -- migrate [records] [shape …]`: the copy of the log, with its check and its
 * comparison, against `kcat | kcat`. The target is KAFKA_BROKERS, or else a new Apache Kafka.
 * For the floor, kcat also reads the source and the copy once more, as the command does.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { startApacheKafka } from '../../test/kafka/apache-kafka.mjs';

const PARTITIONS = 4;
const run = promisify(execFile);
const [count = 2_000_000, ...names] = process.argv.slice(2);
/** `key` is an expression of awk; `share` scales the number of records. */
const shapes = {
  large: { share: 1, key: 'i', options: '' },
  single: { share: 0.1, key: 'i', options: '-X batch.num.messages=1' },
  // Every tenth record is superseded, and leaves a hole.
  compacted: {
    share: 0.1,
    key: '(i % 10 ? i : i % 1000)',
    options: '',
    configs: { 'cleanup.policy': 'compact', 'segment.bytes': '1048576' },
  },
};

await getReadyToRun();
const { startBroker } = await import('millrace-broker');
const { KafkaEventLog } = await import('../../dist/kafka/client/kafka-event-log.js');
const shell = (command) => run('bash', ['-o', 'pipefail', '-c', command]);

async function secondsOf(command) {
  const began = performance.now();
  await shell(command);
  return (performance.now() - began) / 1000;
}

async function measure(name, broker, to) {
  const { share, key, options, configs } = shapes[name];
  const from = `${broker.host}:${broker.port}`;
  const [source, target] = [from, to].map(
    (list) => new KafkaEventLog({ brokers: list.split(',') }),
  );
  const topic = { name: `bench-migrate-${Date.now()}`, partitions: PARTITIONS };
  const kcat = (address) => `kcat -q -b ${address} -t ${topic.name} -K :`;
  await source.admin.createTopic({ ...topic, configs });
  const lines = `BEGIN { for (i = 0; i < ${count * share}; i++) printf "%d:%0400d\\n", ${key}, i }`;
  await shell(`awk '${lines}' | ${kcat(from)} -P ${options}`);
  await broker.clean();

  await target.admin.createTopic(topic);
  const piped = await secondsOf(`${kcat(from)} -C -e | ${kcat(to)} -P`);
  const checked = await secondsOf(`(${kcat(from)} -C -e && ${kcat(to)} -C -e) > /dev/null`);
  await target.admin.deleteTopic(topic.name);

  const { stdout } = await run(process.execPath, [join(import.meta.dirname, 'move.mjs'), from, to]);
  const { records, seconds, megabytes } = JSON.parse(stdout);
  process.stdout.write(
    `${name}: ${records} records of 400 bytes; kcat ${piped.toFixed(1)} s, floor ${(piped + checked).toFixed(1)} s, Millrace ${seconds.toFixed(1)} s (${(piped / seconds).toFixed(2)} times as fast) in ${Math.round(megabytes)} MB\n`,
  );
  await target.admin.deleteTopic(topic.name);
  await Promise.all([source.close(), target.close()]);
}

const kafka = process.env.KAFKA_BROKERS ? undefined : await startApacheKafka();
try {
  for (const name of names.length > 0 ? names : Object.keys(shapes)) {
    const broker = await startBroker({ cleanIntervalMs: 2 ** 31 - 1 });
    await measure(name, broker, kafka?.address ?? process.env.KAFKA_BROKERS).finally(() =>
      broker.stop(),
    );
  }
} finally {
  await kafka?.stop();
}

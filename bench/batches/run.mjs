/**
 * `npm run bench -- batches [ndjson] [parquet] [--events N] [--partitions N] [--rounds N] [--alone]`:
 * a backlog becomes files, in turns with Quix Streams. Prints one table. Linux only.
 */
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { Bench } from '../webhooks/bench.mjs';
import { against, atLeast, atMost, metric } from '../webhooks/metric.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { fill } from '../webhooks/scenarios/drain.mjs';
import { formatTable, rowsOf } from '../webhooks/table.mjs';
import { orderOf } from './orders.mjs';
import { liveWebhook, writeAll } from './measurements.mjs';
import { installReference, writeWithReference } from './reference.mjs';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    events: { type: 'string', default: '1000000' },
    partitions: { type: 'string', default: '100' },
    rounds: { type: 'string', default: '3' },
    alone: { type: 'boolean' },
  },
});
const formats = positionals.length > 0 ? positionals : ['ndjson', 'parquet'];
const count = Number(values.events);

const FIGURES = [
  ['events', '/CPU s', ({ cpuSeconds }) => count / cpuSeconds, atLeast(25_000)],
  ['events', '/s', ({ seconds }) => count / seconds],
  ['peak memory above rest', 'MB', ({ megabytes }) => megabytes, atMost(150)],
  ['files', '', ({ files }) => files],
  ['size', 'bytes/event', ({ sizeBytes }) => sizeBytes / count],
];

const compare = (ours, theirs) =>
  FIGURES.map(([name, unit, of, aim]) =>
    metric(name, unit, of(ours), { aim, reference: theirs && against('Quix Streams', of(theirs)) }),
  );

await getReadyToRun();
const python = values.alone ? undefined : await installReference();
const platform = await Platform.create();
const bench = new Bench(platform, 1);
try {
  const backlog = { platform, name: `backlog-${process.pid}`, count };
  console.log(`Publishing ${count} events to ${values.partitions} partitions`);
  await platform.call('PUT', `/v1/topics/${backlog.name}`, {
    partitions: Number(values.partitions),
  });
  await fill(backlog, count, { payloadOf: orderOf, batch: 1000 });
  const results = new Map(formats.map((format) => [format, []]));
  for (let round = 1; round <= Number(values.rounds); round += 1) {
    for (const format of formats) {
      console.log(`Round ${round}: ${format}`);
      const theirs = python && (await writeWithReference(python, backlog, format));
      const ours = await writeAll(backlog, format);
      results
        .get(format)
        .push([...compare(ours, theirs), ...(await liveWebhook(bench, backlog, format))]);
    }
  }
  console.log(`\n${formatTable(rowsOf(results))}`);
  await platform.call('DELETE', `/v1/topics/${backlog.name}?data=delete`);
} finally {
  bench.stop();
  await platform.remove();
}

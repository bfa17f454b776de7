/** Each kind of payload on its way in and on each way out, beside kafkajs. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import avsc from 'avsc';
import { dataOf } from '../webhooks/events.mjs';
import { expectCount, inChunks, until } from './loops.mjs';

const COLUMNS = Array.from({ length: 40 }, (_, at) => `c${at}`);
const rowOf = (n) => Object.fromEntries(COLUMNS.map((name, at) => [name, (n * at + 1) / 7]));
const fields = COLUMNS.map((name) => ({ name, type: 'double' }));
const schema = { type: 'record', name: 'Row', fields };
const avro = avsc.Type.forSchema(schema);
/** Confluent's frame for the schema with the id 1. */
const FRAME = Buffer.of(0, 0, 0, 0, 1);
const [WRITE, READ] = ['kafkajs writes', 'kafkajs reads'];

const listening = async (server) => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => server.close().closeAllConnections();
  return { url: `http://127.0.0.1:${server.address().port}`, close };
};

/** A schema registry whose only schema is that of the rows. */
export const startRegistry = () =>
  listening(
    createServer((_, response) => response.end(JSON.stringify({ schema: JSON.stringify(schema) }))),
  );

/** A webhook's receiver. It counts its `requests`. While it `fails`, only each tenth succeeds. */
export async function startReceiver() {
  const server = createServer((request, response) =>
    request.resume().on('end', () => {
      receiver.requests += 1;
      response.writeHead(receiver.fails && receiver.requests % 10 > 0 ? 500 : 200).end();
    }),
  );
  const receiver = { ...(await listening(server)), requests: 0, fails: false };
  return receiver;
}

const json = (payloadOf) => ({
  payloadOf,
  encode: (n) => JSON.stringify(payloadOf(n)),
  decode: JSON.parse,
});
const framedRow = (n) => Buffer.concat([FRAME, avro.toBuffer(rowOf(n))]);

async function deliver({ client }, topic, count) {
  const receiver = await startReceiver();
  const webhook = { url: receiver.url, concurrency: 64 };
  await client.subscriptions.create({ topic, kind: 'webhook', start: 'earliest', webhook });
  await until(() => receiver.requests >= count);
  receiver.close();
}

async function exportFiles({ client }, topic, format) {
  const { id } = await client.batchJobs.create({ topic, files: { url: 'file:out', format } });
  await until(async () => (await client.batchJobs.get(id)).status === 'done', 250);
}

const caseOf = (size, { payloadOf, encode, decode, settings, extensions, atOnce }) => ({
  size,
  async run(site, count) {
    const { client, time } = site;
    const [bare, topic] = [await site.topic(settings), await site.topic(settings)];
    const publish = (n) => client.publish(topic, { type: 'row', data: payloadOf(n), extensions });
    await time(WRITE, () => site.write(bare, count, (n) => ({ value: encode(n) })));
    await time('Node: publish', () => inChunks(count, publish, atOnce), WRITE);
    await time(READ, () => site.read(topic, count, ({ value }) => decode(value)));
    const tail = async () => {
      let found = 0;
      for await (const { event } of client.tail(topic, { to: 'latest' })) if (event) found += 1;
      expectCount(found, count);
    };
    await time('Node: tail', tail, READ);
    const queue = client.queue(site.name(), { topic, start: 'earliest' });
    await time('Node: work', () => site.work(queue, count), READ);
    const sum = async () => {
      const job = { id: site.name(), topic };
      const totals = await client.runBatchJob(job, (page, total = 0) => total + page.length);
      const found = totals.reduce((all, each) => all + each);
      expectCount(found, count);
    };
    await time('Node: runBatchJob', sum, READ);
    await time('webhook', () => deliver(site, topic, count), READ);
    await time('Parquet export', () => exportFiles(site, topic, 'parquet'), READ);
    await time('CLI: export', () => site.cli(`export ${topic}`), READ);
    await time('CLI: find --contains', () => site.cli(`find --contains ☃ --topic ${topic}`), READ);
  },
});

export const payloadCases = {
  'payload: orders': caseOf(
    100_000,
    json((n) => JSON.parse(dataOf(n))),
  ),
  'payload: numbers': caseOf(100_000, json(rowOf)),
  'payload: non-ASCII': caseOf(
    100_000,
    json((n) => ({ n, text: 'Grüße aus 東京, спасибо 🙂 '.repeat(8) })),
  ),
  'payload: Avro': caseOf(100_000, {
    payloadOf: framedRow,
    encode: framedRow,
    decode: (value) => avro.fromBuffer(value.subarray(FRAME.length)),
    settings: { decode: 'registry' },
    extensions: { datacontenttype: 'application/avro' },
  }),
  'payload: 1 MB': caseOf(300, {
    ...json((n) => ({ n, rows: Array.from({ length: 1_000 }, (_, at) => rowOf(n + at)) })),
    settings: { maxEventBytes: 1_048_576 },
    atOnce: 10,
  }),
};

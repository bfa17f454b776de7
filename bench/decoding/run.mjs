/**
 * `npm run bench -- decoding [rounds]`: the processor time that decoding adds to a record of about
 * 300 bytes. Each side reads fetched records and writes their events as JSON. No server runs.
 */
import { batchesIn } from '@millrace/kafka-protocol/records/batches.js';
import { encodeBatch } from '@millrace/kafka-protocol/records/encode-batch.js';
import avsc from 'avsc';
import protobuf from 'protobufjs';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { median, percentile } from '../support/statistics.mjs';

const ROUNDS = Number(process.argv[2] ?? 15);
const SLICE = 500;
const SLICES = 40;

await getReadyToRun();
const load = (path) => import(`../../dist/${path}.js`);
const { fromRecord } = await load('model/events/codec/kafka-binding');
const { writeEvent } = await load('model/events/codec/write-event');
const { compileRegistered } = await load('model/events/registry/registered-schema');
const { JsonWriter } = await load('lib/json/json-writer');
const { decodeRecords } = await load('kafka/client/protocol/decode-records');
const { RecordDecoder } = await load('kits/schema-registry/record-decoder');
const { SchemaCache } = await load('kits/schema-registry/schema-cache');

const order = {
  id: 'order-4711',
  customer: 'c7e1f3a0-52b4-4d1e-9a77-0c2f6e8b1d34',
  email: 'ada.lovelace@shop.example',
  street: 'Unter den Linden 77, 10117 Berlin, Germany',
  note: 'Please ring twice, and leave the parcel with the neighbours if nobody is at home.',
  total: 12_990,
  placed: 1_798_243_500_000,
  paid: true,
  lines: [1, 2, 3].map((count) => ({ sku: `sku-blue-shirt-000${count}`, count, price: 2_165 })),
};

const record = (name, fields) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const avro = record('Order', {
  ...Object.fromEntries(['id', 'customer', 'email', 'street'].map((name) => [name, 'string'])),
  note: ['null', 'string'],
  total: 'long',
  placed: { type: 'long', logicalType: 'timestamp-millis' },
  paid: 'boolean',
  lines: { type: 'array', items: record('Line', { sku: 'string', count: 'int', price: 'int' }) },
});
const avroKey = record('Key', { id: 'string' });
const proto = `syntax = "proto3";
  message Order {
    string id = 1; string customer = 2; string email = 3; string street = 4; string note = 5;
    int64 total = 6; int64 placed = 7; bool paid = 8; repeated Line lines = 9;
  }
  message Line { string sku = 1; int32 count = 2; int32 price = 3; }`;

const schemas = [
  ['AVRO', JSON.stringify(avro)],
  ['AVRO', JSON.stringify(avroKey)],
  ['PROTOBUF', proto],
  ['JSON', '{}'],
];
const cache = new SchemaCache(async ({ id }) => {
  const [type, text] = schemas[id - 1];
  return { decode: await compileRegistered({ type, text, references: [] }), size: text.length };
});
const topics = { values: () => [{ name: 'decoded', decode: 'registry' }], onChange() {} };
const decoder = new RecordDecoder(topics, cache);

const frame = (id, ...parts) => Buffer.concat([Buffer.from([0, 0, 0, 0, id]), ...parts]);
const inAvro = frame(1, avsc.Type.forSchema(avro).toBuffer(order));
const inProtobuf = protobuf.parse(proto).root.lookupType('Order').encode(order).finish();
const json = Buffer.from(JSON.stringify(order));
const key = Buffer.from(order.id);
const cases = {
  'Avro value': { key, value: inAvro },
  'Avro value and key': {
    key: frame(2, avsc.Type.forSchema(avroKey).toBuffer(order)),
    value: inAvro,
  },
  'Protobuf value': { key, value: frame(3, Buffer.from([0]), inProtobuf) },
  'JSON Schema value': { key, value: frame(4, json) },
  'JSON without a frame': { key, value: json },
  'a topic that does not decode': { key, value: json, topic: 'plain' },
};

const asBefore = (records, out) => {
  for (const each of records) writeEvent(out, fromRecord(each));
};

function withDecoder(records, out) {
  if (!decoder.decodes(records[0].topic)) return asBefore(records, out);
  if (decoder.resolveCached(records) !== -1) throw new Error('A schema is not cached.');
  for (const each of records) writeEvent(out, decoder.eventOf(each));
}

/** Processor time for a record in µs, with the garbage collector's threads. */
function measure(fetch, read) {
  const before = process.cpuUsage();
  for (let slice = 0; slice < SLICES; slice += 1) read(fetch(), new JsonWriter());
  const { user, system } = process.cpuUsage(before);
  return (user + system) / (SLICE * SLICES);
}

const rows = {};
for (const [name, { topic = 'decoded', ...fields }] of Object.entries(cases)) {
  const [batch] = batchesIn(encodeBatch(Array(SLICE).fill(fields), { timestamp: 1 }));
  const fetch = () => decodeRecords(batch, { topic, topicId: 'id', partition: 0 }).records;
  const first = fetch();
  await decoder.resolve(first);
  if (decoder.eventOf(first[0]).data.value.id !== order.id) throw new Error(`${name} fails.`);
  const rounds = Array.from({ length: ROUNDS + 2 }, () => [
    measure(fetch, asBefore),
    measure(fetch, withDecoder),
  ]).slice(2);
  const added = rounds.map(([bytes, decoded]) => decoded - bytes);
  rows[name] = {
    bytes: fields.value.length,
    'µs as it is': median(rounds.map(([bytes]) => bytes)).toFixed(2),
    'µs more': median(added).toFixed(2),
    quartiles: [0.25, 0.75].map((share) => percentile(added, share).toFixed(2)).join(' to '),
    ratio: median(rounds.map(([bytes, decoded]) => decoded / bytes)).toFixed(2),
  };
}
console.table(rows);

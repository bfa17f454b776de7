import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { StateTable } from '#kafka/transport/state/state-table.js';
import type { StateTables } from '#kafka/transport/state/state-tables.js';
import type { ReadRecord } from '#model/events/codec/kafka-binding.js';
import type { SchemaState, TopicState } from '#model/topics/topic-state.js';
import { CompiledSchemas } from './compiled-schemas.js';
import { withCountedMark } from './domain/counted-mark.js';
import { RecordSchemas } from './record-schemas.js';

const [MISMATCH, MISSING] = ['INGEST.SCHEMA_MISMATCH', 'INGEST.SCHEMA_MISSING'];
const at = (offset: number) => ({
  kafkaTopicId: 'T',
  offsets: { 0: offset },
  leaderEpochs: {},
  time: 0,
});
const header = (name: string, text: string) => ({ name, value: Buffer.from(text) });
const recordOf = (type: string, more: Partial<ReadRecord> = {}): ReadRecord => ({
  topic: 'orders',
  topicId: 'T',
  partition: 0,
  leaderEpoch: 0,
  offset: 1,
  timestamp: 1e9,
  key: null,
  value: Buffer.from('1'),
  headers: [header('ce_type', type), header('content-type', 'application/json')],
  ...more,
});

/** A topic that requires schemas, in which the types `a` and `b` accept nothing. */
function strictTopic() {
  const topics = new StateTable<TopicState>(async () => true);
  const schemas = new StateTable<SchemaState>(async () => true);
  const tables = { of: (state: unknown) => ({ table: state === topicsState ? topics : schemas }) };
  const judge = new RecordSchemas(
    new CompiledSchemas(schemas),
    { topic: 'notifications' } as never,
    tables as unknown as StateTables,
  );
  const putTopic = (version: number, more: TopicState['schemasSince']) => {
    const schemasSince = { check: at(0), enforce: at(0), require: at(0), ...more };
    const state = { uid: 'uid', name: 'orders', enforceSchemas: true, schemasSince } as TopicState;
    topics.apply({ uid: 'uid', version, state });
  };
  putTopic(1, {});
  for (const type of ['a', 'b']) {
    const state = { uid: type, topicUid: 'uid', topic: 'orders', type, schema: false };
    schemas.apply({ uid: type, version: 1, state: state as SchemaState });
  }
  return { schemas, putTopic, codeOf: (record: ReadRecord) => judge.refusalOf(record, null)?.code };
}

it('passes what was accepted at publishing, but no record with a copied mark', () => {
  const { codeOf } = strictTopic();
  const marked = withCountedMark('orders', recordOf('a'));
  expect(codeOf(marked)).toBeUndefined();
  expect(codeOf(withCountedMark('orders', recordOf('unknown')))).toBeUndefined();
  expect(codeOf({ ...marked, value: Buffer.from('2') })).toBe(MISMATCH);
  expect(codeOf(withCountedMark('other', recordOf('a')))).toBe(MISMATCH);
});

it('passes a CloudEvent that may have been published before the checks were known', () => {
  const { codeOf } = strictTopic();
  const headers = [...recordOf('a').headers, header('ce_specversion', '1.0')];
  expect(codeOf(recordOf('a', { headers, timestamp: 59_000 }))).toBeUndefined();
  expect(codeOf(recordOf('a', { headers, timestamp: 60_000 }))).toBe(MISMATCH);
  expect(codeOf(recordOf('a', { timestamp: 1 }))).toBe(MISMATCH);
});

it("passes only a deleted schema's records, also before the topic tells of the deletion", () => {
  const { codeOf, schemas, putTopic } = strictTopic();
  const codes = () => ['a', 'b'].map((type) => codeOf(recordOf(type)));
  schemas.apply({ uid: 'a', version: 2, state: null });
  expect(codes()).toEqual([undefined, MISMATCH]);
  putTopic(2, { deleted: [{ uid: 'a', type: 'a', end: at(2) }] });
  expect(codes()).toEqual([undefined, MISMATCH]);
  expect(codeOf(recordOf('a', { offset: 2 }))).toBe(MISSING);
  putTopic(3, { deleted: ['a', '*'].map((type) => ({ uid: type, type, end: at(2) })) });
  expect(['b', 'c'].map((type) => codeOf(recordOf(type)))).toEqual([MISMATCH, undefined]);
});

import { StateTable } from '#kafka/transport/state/state-table.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import { keyFieldsOf } from '#model/events/event-key.js';
import { messageId } from '#model/events/message-id.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { headerOf, place } from '../../../test/support/foreign-record.js';
import { framed, RegistryStandIn } from '../../../test/support/registry-stand-in.js';
import { RecordDecoder } from './record-decoder.js';
import { RegistryUnavailable } from './registry.errors.js';
import { CACHE_LIMITS, SchemaCache } from './schema-cache.js';
import { SchemaRegistry } from './schema-registry.js';

const order = { id: 'order-4711', total: 30 };
let registry: RegistryStandIn;
beforeAll(async () => {
  registry = await RegistryStandIn.start();
});
afterEach(() => registry.resume());
afterAll(() => registry.close());

function setUp(limits: Partial<typeof CACHE_LIMITS> = {}, url: string | null = registry.url) {
  const source = new SchemaRegistry(
    { connection: url === null ? undefined : { url } },
    new TaskRunner(),
  );
  const topics = new StateTable<TopicState>(async () => true);
  const counted: unknown[] = [];
  const cache = new SchemaCache((id) => source.load(id), { ...CACHE_LIMITS, ...limits });
  const decoder = new RecordDecoder(topics, cache, (_, error) => counted.push(error));
  return { decoder, topics, counted };
}

const recordOf = (more: Partial<ReadRecord>): ReadRecord => ({
  ...place,
  key: null,
  value: null,
  headers: [],
  ...more,
});

/** Also checks that decoding changes neither the message id nor the tenant. */
async function read(more: Partial<ReadRecord>) {
  const [{ decoder }, record] = [setUp(), recordOf(more)];
  await decoder.resolve([record]);
  const [event, plain] = [decoder.eventOf(record), fromRecord(record)];
  expect([messageId('t', event), event.tenant]).toEqual([messageId('t', plain), plain.tenant]);
  return { event, data: event.data?.value, error: decoder.errorOf(record), ...keyFieldsOf(event) };
}

const idHeader = (part: string, id: number) => headerOf(`__${part}_schema_id`, framed(id, ''));

describe('a decoded record', () => {
  it('has JSON, and names its schema but not the registry', async () => {
    const { id, frame } = registry.avro();
    const { event, data } = await read({ value: frame(order) });
    expect([data, event.datacontenttype, event.dataschema, event.extensions]).toEqual([
      order,
      'application/json',
      `urn:schema-registry:id:${id}`,
      {},
    ]);
  });

  it("has the schema of its topic's subject, if two contexts use the same id", async () => {
    const withField = (name: string) => ({
      type: 'record',
      name: 'R',
      fields: [{ name, type: 'int' }],
    });
    const { id, frame } = registry.avro(withField('age'));
    const body = { schema: JSON.stringify(withField('cents')) };
    registry.replies.set(`/schemas/ids/${id}?subject=payments-value`, { status: 200, body });
    const { decoder } = setUp();
    const dataIn = async (topic: string) => {
      const record = recordOf({ topic, value: frame({ age: 7 }) });
      await decoder.resolve([record]);
      return decoder.eventOf(record).data?.value;
    };
    expect([await dataIn('people'), await dataIn('payments')]).toEqual([{ age: 7 }, { cents: 7 }]);
  });

  it('keeps the attributes of its headers', async () => {
    const attributes = { id: '7', tenant: 'acme', dataschema: 'urn:own', partitionkey: 'own' };
    const headers = Object.entries(attributes).map(([name, text]) => headerOf(`ce_${name}`, text));
    const value = registry.avro().frame(order);
    headers.push(headerOf('content-type', 'application/avro'));
    expect(await read({ key: value, value, headers })).toMatchObject({
      event: { ...attributes, datacontenttype: 'application/json' },
      data: order,
    });
  });

  it('stays a structured event, and never becomes one', async () => {
    const envelope = { specversion: '1.0', id: '7', source: '/s', type: 't', tenant: 'acme' };
    const id = registry.register({ schema: '{}', schemaType: 'JSON' });
    const text = Buffer.from(JSON.stringify({ ...envelope, data: order }));
    const structured = { event: { tenant: 'acme' }, data: order };
    expect(await read({ value: framed(id, text) })).toMatchObject(structured);
    expect(await read({ value: text, headers: [idHeader('value', id)] })).toMatchObject(structured);
    const fields = Object.keys(envelope).map((name) => ({ name, type: 'string' }));
    const value = registry.avro({ type: 'record', name: 'E', fields }).frame(envelope);
    expect(await read({ value })).toMatchObject({ event: { tenant: undefined }, data: envelope });
  });

  it('has its key as text, also as a tombstone', async () => {
    const tombstone = await read({ key: registry.avro().frame(order) });
    expect(tombstone).toMatchObject({ key: JSON.stringify(order), tombstone: true });
    expect(tombstone.event.extensions).toEqual({ millracetombstone: true });
    const { id, encode } = registry.avro('string');
    // Its length is a printable byte, so it looks like text.
    const key = 'k'.repeat(20);
    expect(await read({ key: encode(key), headers: [idHeader('key', id)] })).toMatchObject({ key });
  });

  it('keeps a key that looks like a frame, if its topic decodes only values', async () => {
    const { decoder, topics } = setUp();
    const state = { uid: 'a', name: place.topic, decode: 'registry-values' } as TopicState;
    topics.apply({ uid: 'a', version: 1, state });
    const value = registry.avro().frame(order);
    const record = recordOf({ key: value, value });
    await decoder.resolve([record]);
    const event = decoder.eventOf(record);
    expect([decoder.decodes(place.topic), keyFieldsOf(event), event.data?.value]).toEqual([
      true,
      { key: null, keyBase64: value.toString('base64') },
      order,
    ]);
  });

  it('is marked for a key that fails, unless that may be a Java long', async () => {
    const value = registry.avro().frame(order);
    const [long, other] = [framed(9_999, 'abc'), framed(9_999, 'abcd')];
    expect(await read({ key: long, value })).toMatchObject({ error: undefined, data: order });
    expect(await read({ key: other, value })).toMatchObject({
      error: 'unknown-schema',
      keyBase64: other.toString('base64'),
      data: order,
    });
  });

  it.each([
    ['unknown-schema', () => framed(9_999, '{}')],
    ['unusable-schema', () => framed(registry.register({ schema: '{"type":"x"}' }), 'a')],
    ['does-not-fit', () => registry.avro().frame(order).subarray(0, -2)],
  ])('keeps all its bytes with %s', async (error, make) => {
    const value = make();
    expect(await read({ value })).toMatchObject({
      event: { extensions: { millracedecodeerror: error } },
      data: value,
      error,
    });
  });
});

describe('the decoder', () => {
  it('asks nothing for a record without a frame, or an opaque one', () => {
    const forged = [headerOf('ce_millracedecodeerror', 'too-large')];
    const value = framed(1, '\0');
    const records = [
      recordOf({ value: Buffer.from('{"a":1}'), headers: forged }),
      recordOf({ key: value, value, headers: [headerOf('ce_millraceopaque', 'true')] }),
    ];
    const { decoder, counted } = setUp({}, null);
    expect(decoder.resolveCached(records)).toBe(-1);
    expect(records.map((record) => decoder.eventOf(record).data?.value)).toEqual([{ a: 1 }, value]);
    expect([decoder.errorOf(records[0]!), counted]).toEqual([undefined, []]);
  });

  it('stops at the first new id while the registry is away, and gives no bytes', async () => {
    const [old, fresh] = [registry.avro(), registry.avro()];
    const { decoder } = setUp();
    await decoder.resolve([recordOf({ value: old.frame(order) })]);
    registry.stop();
    const records = [
      recordOf({ value: old.frame(order) }),
      recordOf({ value: old.frame(order), key: fresh.frame(order) }),
    ];
    expect(decoder.resolveCached(records)).toBe(1);
    await expect(decoder.resolve(records)).rejects.toThrow(RegistryUnavailable);
    expect(decoder.eventOf(records[0]!).data?.value).toEqual(order);
    expect(() => decoder.eventOf(records[1]!)).toThrow('not resolved');
    await expect(setUp({}, null).decoder.resolve(records)).rejects.toThrow('not configured');
  });

  it('compiles an unusable schema once', async () => {
    const value = framed(registry.register({ schema: '{"type":"x"}' }), 'a');
    const { decoder } = setUp();
    await decoder.resolve([recordOf({ value })]);
    expect(decoder.resolveCached([recordOf({ value, offset: place.offset + 1 })])).toBe(-1);
  });

  it('decodes a record once, also after its schema has left the cache', async () => {
    const { decoder, counted } = setUp({ schemas: 1 });
    const records = [1, 2, 3].map(() => recordOf({ value: registry.avro().frame(order) }));
    await Promise.all([decoder.resolve(records), decoder.resolve(records)]);
    const events = records.map((record) => decoder.eventOf(record));
    expect(events.map(({ data }) => data?.value)).toEqual([order, order, order]);
    expect(decoder.eventOf(records[0]!)).toBe(events[0]);
    expect(counted).toHaveLength(3);
  });

  it('follows the catalog, but keeps decoding a deleted topic until it has a successor', () => {
    const { decoder, topics } = setUp();
    const seen: boolean[] = [];
    decoder.onChange((name) => seen.push(decoder.decodes(name)));
    const put = (uid: string, version: number, decode?: string) =>
      topics.apply({ uid, version, state: decode ? ({ name: 'a', decode } as TopicState) : null });
    put('old', 1, 'none');
    put('old', 2, 'registry');
    put('new', 1, 'registry');
    put('old', 3);
    put('new', 2);
    expect([seen, decoder.decodes('a'), decoder.topics.size]).toEqual([[true], true, 0]);
    put('third', 1, 'none');
    expect(seen).toEqual([true, false]);
  });
});

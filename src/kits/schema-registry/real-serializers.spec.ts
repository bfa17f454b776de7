import { StateTable } from '#kafka/transport/state/state-table.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { place } from '../../../test/support/foreign-record.js';
import {
  exactly,
  readByPython,
  recording,
  replay,
  shownKey,
  written,
  type RecordedRecord,
} from '../../../test/support/recorded-topics.js';
import { RegistryStandIn, type StoredSchema } from '../../../test/support/registry-stand-in.js';
import { RecordDecoder } from './record-decoder.js';
import { SchemaCache } from './schema-cache.js';
import { SchemaRegistry } from './schema-registry.js';

/** Moves the schemas to the paths of Apicurio's two APIs. @returns its URL for Millrace */
function asApicurio({ replies, url }: RegistryStandIn): string {
  for (const [path, reply] of new Map(replies)) {
    replies.set(`/apis/ccompat/v7${path}`, reply);
    const global = path.replace('/schemas/ids/', '/apis/registry/v2/ids/globalIds/');
    replies.set(global, { ...reply, body: (reply.body as StoredSchema).schema });
  }
  return `${url}/apis/ccompat/v7`;
}

describe.each(['confluent-kafka', 'apicurio', 'debezium'] as const)('a record of %s', (name) => {
  const recorded = recording(name);
  let registry: RegistryStandIn;
  let decoder: RecordDecoder;

  beforeAll(async () => {
    registry = await RegistryStandIn.start();
    replay(recorded, registry);
    const url = name === 'apicurio' ? asApicurio(registry) : registry.url;
    const source = new SchemaRegistry({ connection: { url } }, new TaskRunner());
    const topics = new StateTable<TopicState>(async () => true);
    decoder = new RecordDecoder(topics, new SchemaCache((id) => source.load(id)));
  });
  afterAll(() => registry.close());

  async function decode(given: RecordedRecord) {
    const record = { ...place, ...written(given) };
    await decoder.resolve([record]);
    const { partitionkey, data } = decoder.eventOf(record);
    const error = decoder.errorOf(record);
    if (error !== undefined) return { error };
    return { key: shownKey(partitionkey), data: data && exactly(data.bytes.toString()) };
  }

  it.each(recorded.records.map((record) => [record.name, record] as const))(
    'is what Python reads: %s',
    async (_, record) => expect(await decode(record)).toEqual(readByPython(record)),
  );

  it('is marked if Karapace does not know its id', async () => {
    const value = Buffer.from('00000f423f02', 'hex').toString('base64');
    expect(await decode({ ...recorded.records[0]!, value })).toEqual({ error: 'unknown-schema' });
  });
});

import { CODEC } from '@millrace/kafka-protocol/compression/codec.js';
import { batchesIn } from '@millrace/kafka-protocol/records/batches.js';
import { fetchAll } from '../../../packages/broker/test/conformance/support/batches.js';
import { foreignBroker } from '../../../packages/broker/test/conformance/support/broker-under-test.js';
import { unique } from '../../../packages/broker/test/conformance/support/names.js';
import { RawClient } from '../../../packages/broker/test/conformance/support/raw-client.js';
import { createTopic } from '../../../packages/broker/test/conformance/support/topics.js';
import { RealMillrace } from '../../crash/support/real-millrace.js';
import { call } from '../../crash/support/rest.js';
import { untilPasses } from '../../support/until-passes.js';
import { brokerAddress } from './broker.js';

/** What a producer packs its batches with. */
export type Codec = keyof typeof CODEC;
export const CODECS = Object.keys(CODEC) as readonly Codec[];

/** A record as any producer can write it. */
export interface PlainRecord {
  readonly partition: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: ReadonlyArray<readonly [string, string]>;
}

/** Writes records in their order, and resolves once all are acknowledged. */
export type Produce = (
  topic: string,
  codec: Codec,
  records: readonly PlainRecord[],
) => Promise<void>;

interface ReadEvent {
  readonly partition: number;
  readonly offset: number;
  readonly event: { readonly id: string; readonly partitionkey?: string; readonly data?: unknown };
}

const PARTITIONS = [0, 1];
const COUNT = 500;

/** What records of every kind hold, and what is read of them. */
function recordAt(at: number): Omit<PlainRecord, 'partition'> & { readonly data: unknown } {
  const key = at % 3 === 0 ? null : `key ${at}`;
  const text = `${at} ${'lorem ipsum '.repeat(at % 40)}`;
  const json = { key, value: JSON.stringify({ at, text }), headers: [], data: { at, text } };
  const event = ['specversion:1.0', `id:${at}`, 'source:/shop', 'type:sold'].map(
    (attribute) => attribute.split(':') as [string, string],
  );
  const headers = event.map(([name, value]) => [`ce_${name}`, value] as const);
  const kinds = [
    json,
    { ...json, value: text, data: text },
    { ...json, key: `key ${at}`, value: null, data: undefined },
    { ...json, headers: [...headers, ['content-type', 'application/json'] as const] },
  ];
  return kinds[at % kinds.length]!;
}

const written = PARTITIONS.flatMap((partition) =>
  Array.from({ length: COUNT }, (_, at) => ({ partition, ...recordAt(at) })),
);

/** The part of an event that its producer decides. */
const essence = ({ partition, event }: ReadEvent) => ({
  partition,
  key: event.partitionkey ?? null,
  data: event.data,
});

/** Reads a stream until it has given the last record of each partition. */
async function readAll(millrace: RealMillrace, stream: string): Promise<readonly ReadEvent[]> {
  const read: ReadEvent[] = [];
  const isWhole = (partition: number): boolean =>
    read.some((each) => each.partition === partition && each.offset === COUNT - 1);
  for (let query = ''; !PARTITIONS.every(isWhole);) {
    const path = `/v1/streams/${stream}/events?limit=1000&waitSeconds=5${query}`;
    type Page = { readonly events: readonly ReadEvent[]; readonly cursor: string };
    const { events, cursor } = await call<Page>(millrace, 'GET', path);
    read.push(...events);
    query = `&cursor=${encodeURIComponent(cursor)}`;
  }
  return PARTITIONS.flatMap((partition) => read.filter((each) => each.partition === partition));
}

/** Codecs of the batches as they are stored. */
async function storedCodecs(client: RawClient, topic: string): Promise<ReadonlySet<number>> {
  const answers = await fetchAll(client, topic, { partitions: PARTITIONS });
  const batches = answers.flatMap(({ records }) => [...batchesIn(Buffer.concat(records ?? []))]);
  return new Set(batches.map(({ header }) => header.attributes & 0x07));
}

/**
 * What a producer writes into a topic that Millrace adopted arrives: each record once, in its order,
 * with its key and content, both while it is written and from the earliest on.
 */
export function recordsArrive(produce: Produce, codecs: readonly Codec[] = CODECS): void {
  let millrace: RealMillrace;
  let client: RawClient;

  beforeAll(async () => {
    millrace = await RealMillrace.create(undefined, {
      KAFKA_BROKERS: brokerAddress(),
      MILLRACE_KAFKA_PREFIX: `${unique('millrace')}.`,
    });
    client = await RawClient.open(foreignBroker(brokerAddress()));
  });
  afterAll(async () => {
    client.close();
    await millrace.remove();
  });

  const newStream = async (topic: string, start: string): Promise<string> => {
    const id = `${start}-${topic.slice(-12)}`;
    // A Kafka that is busy with the topics of other tests can take longer than a write waits.
    const definition = { topic, kind: 'stream', start };
    await untilPasses(() => call(millrace, 'PUT', `/v1/subscriptions/${id}`, definition));
    await untilPasses(() => call(millrace, 'GET', `/v1/subscriptions/${id}/stats`));
    return id;
  };

  it.each(codecs)('arrives whole, packed with %s', async (codec) => {
    const topic = await createTopic(client, { partitions: PARTITIONS.length });
    await call(millrace, 'PUT', `/v1/topics/${topic}`, {});
    const live = readAll(millrace, await newStream(topic, 'latest'));
    const [read] = await Promise.all([live, produce(topic, codec, written)]);
    const expected = written.map(({ partition, key, data }) => ({ partition, key, data }));
    expect(read.map(essence)).toEqual(expected);
    expect(await readAll(millrace, await newStream(topic, 'earliest'))).toEqual(read);
    expect(await storedCodecs(client, topic)).toContain(CODEC[codec]);
  });
}

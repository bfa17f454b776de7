import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { unique } from '../../packages/broker/test/conformance/support/names.js';
import { RealMillrace } from '../crash/support/real-millrace.js';
import { call } from '../crash/support/rest.js';
import { confluentKafka } from '../kafka/cached-tools.mjs';
import { eventually } from '../support/eventually.js';
import { parquetRowsOf } from '../support/file-rows.js';
import { Receiver } from '../support/receiver.js';
import {
  exactly,
  readByPython,
  recording,
  replay,
  shownKey,
  type RecordedRecord,
} from '../support/recorded-topics.js';
import { RegistryStandIn } from '../support/registry-stand-in.js';
import { untilPasses } from '../support/until-passes.js';
import { brokerAddress } from './support/broker.js';
import { describeOnce } from './support/describe-once.js';

/** The fields of an envelope, or of a webhook's body. */
interface Delivered {
  readonly key?: string | null;
  readonly tombstone?: true;
  readonly data?: unknown;
  readonly event?: { readonly data?: unknown };
}

const essence = ({ key, tombstone, data, event }: Delivered) => ({
  key: shownKey(key),
  data: event === undefined ? data : event.data,
  tombstone,
});

describeOnce("what confluent-kafka's serializers write", () => {
  const topic = unique('orders');
  let standIn: RegistryStandIn;
  let receiver: Receiver;
  let files: string;
  let millrace: RealMillrace;
  let expected: readonly object[];

  beforeAll(async () => {
    standIn = await RegistryStandIn.start();
    receiver = await Receiver.listen();
    files = await mkdtemp(join(tmpdir(), 'millrace-files-'));
    replay(recording('confluent-kafka'), standIn);
    const registry = process.env['MILLRACE_TEST_SCHEMA_REGISTRY_URL'] ?? standIn.url;
    const python = join(await confluentKafka(), 'bin/python');
    const run = (script: string) =>
      promisify(execFile)(python, ['-B', script, brokerAddress(), registry, topic], {
        cwd: join(import.meta.dirname, 'registry'),
      });
    millrace = await RealMillrace.create(undefined, {
      KAFKA_BROKERS: brokerAddress(),
      MILLRACE_KAFKA_PREFIX: `${unique('millrace')}.`,
      MILLRACE_FILES_DIR: files,
      SCHEMA_REGISTRY_URL: registry,
    });
    await call(millrace, 'PUT', `/v1/topics/${topic}`, { partitions: 1, decode: 'registry' });
    await run('produce.py');
    const records = JSON.parse((await run('read.py')).stdout) as RecordedRecord[];
    expected = records.map((record) => ({
      ...readByPython(record),
      tombstone: record.value === null || undefined,
    }));
  }, 600_000);
  afterAll(async () => {
    await millrace?.remove();
    await Promise.all([standIn.close(), receiver.close(), rm(files, { recursive: true })]);
  });

  const subscribe = (kind: string, settings?: object) => {
    const definition = { topic, kind, start: 'earliest', [kind]: settings };
    return untilPasses(() => call(millrace, 'PUT', `/v1/subscriptions/${kind}`, definition));
  };

  /** Reads a response with all digits of its numbers. */
  async function ask<Body>(path: string, json?: object): Promise<Body> {
    const response = await fetch(millrace.url + path, {
      headers: { authorization: `Bearer ${millrace.adminKey}`, 'content-type': 'application/json' },
      ...(json && { method: 'POST', body: JSON.stringify(json) }),
    });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return exactly(await response.text());
  }

  /** Asks for more until there is an item for each record. */
  async function collect<Item>(more: () => Promise<readonly Item[]>): Promise<Item[]> {
    const all: Item[] = [];
    await eventually(
      async () => all.push(...(await untilPasses(more))),
      (count) => count >= expected.length,
    );
    return all;
  }

  it('reaches a stream as Python reads it', async () => {
    await subscribe('stream');
    let query = '';
    const events = await collect(async () => {
      const path = `/v1/streams/stream/events?waitSeconds=5${query}`;
      const page = await ask<{ events: Delivered[]; cursor: string }>(path);
      query = `&cursor=${encodeURIComponent(page.cursor)}`;
      return page.events;
    });
    expect(events.map(essence)).toEqual(expected);
  });

  it('reaches a queue as Python reads it', async () => {
    await subscribe('queue');
    const messages = await collect(async () => {
      const wish = { max: 100, waitSeconds: 5, leaseSeconds: 600 };
      return (await ask<{ messages: Delivered[] }>('/v1/queues/queue/receive', wish)).messages;
    });
    expect(messages.map(essence)).toEqual(expected);
  });

  it('reaches a webhook as Python reads it', async () => {
    await subscribe('webhook', { url: receiver.url });
    const bodies = await eventually(
      () => new Map(receiver.requests.map(({ headers, body }) => [headers['webhook-id'], body])),
      ({ size }) => size >= expected.length,
    );
    const delivered = [...bodies.values()].map((body) => essence(exactly(body.toString())));
    // Requests overtake each other.
    expect(delivered).toEqual(expect.arrayContaining([...expected]));
    expect(expected).toEqual(expect.arrayContaining(delivered));
  });

  it('reaches a Parquet file as Python reads it', async () => {
    await subscribe('batch', { files: { url: 'file:lake' } });
    await untilPasses(() => call(millrace, 'POST', '/v1/subscriptions/batch/flush'));
    const rows = await eventually(
      async () => {
        const names = await readdir(files, { recursive: true });
        const paths = names.filter((name) => name.endsWith('.parquet')).toSorted();
        const read = async (path: string) => parquetRowsOf(await readFile(join(files, path)));
        return (await Promise.all(paths.map(read))).flat();
      },
      ({ length }) => length >= expected.length,
    );
    const delivered = rows.map(({ key, data }) =>
      essence(data === null ? { key, tombstone: true } : { key, data: exactly(data) }),
    );
    expect(delivered).toEqual(expected);
  });
});

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';

import { fileFormats } from '#model/subscriptions/batch-settings.js';
import { hasPython, motoAndDuckDb } from '../kafka/cached-tools.mjs';
import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { freshDatabase, type TestDatabase } from '../support/fresh-database.js';
import { S3StandIn, type S3Call } from '../support/s3-stand-in.js';
import { Moto } from './support/moto.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

const TIME_LIMIT_MS = 900_000;
/** Two subscriptions in four partitions. */
const WRITERS = 8;
const describeWithPython = (await hasPython()) ? describe : describe.skip;
const until = (holds: () => boolean | Promise<boolean>) => eventually(holds, Boolean, 180);

type Row = [partition: number, offset: number, payloadHex: string, url?: string];
type ListedFile = Record<
  'partition' | 'fromOffset' | 'toOffset' | 'events' | 'sizeBytes',
  number
> & { url: string };

describeWithPython('files in an S3 server, as DuckDB reads them', () => {
  const cleanUps: (() => Promise<unknown>)[] = [];
  const topic = uniqueName('lake');
  let python: string;
  let moto: Moto;
  let relay: S3StandIn;
  let database: TestDatabase;
  let api: RealMillrace;
  /** The files that the server has accepted, and those that it has refused to replace. */
  const [accepted, refused] = [new Set<string>(), new Set<string>()];

  async function start(modules: string): Promise<RealMillrace> {
    const millrace = await RealMillrace.create(undefined, {
      MILLRACE_MODULES: modules,
      DATABASE_URL: database.url,
      KAFKA_BROKERS: process.env['MILLRACE_TEST_KAFKA']!,
      MILLRACE_KAFKA_PREFIX: `millrace.${database.name}.`,
      MILLRACE_ENCRYPTION_KEY: Buffer.alloc(32, 7).toString('base64'),
      MILLRACE_FILES_ALLOW_CIDRS: '127.0.0.0/8',
    });
    cleanUps.unshift(() => millrace.remove());
    return millrace;
  }

  async function pass(request: S3Call) {
    const reply = await moto.pass(request);
    if (request.method === 'PUT' && reply.status === 200) accepted.add(request.url);
    if (reply.status === 412) refused.add(request.url);
    return reply;
  }

  beforeAll(async () => {
    python = await motoAndDuckDb();
    moto = await Moto.start(python);
    cleanUps.unshift(() => moto.stop());
    [relay, database] = await Promise.all([S3StandIn.start(), freshDatabase()]);
    cleanUps.unshift(() => Promise.all([relay.stop(), database.drop()]));
    relay.script = pass;
    api = await start('access,catalog,ingest,subscriptions');
    await createLoadTopic(api, topic, []);
    for (const format of fileFormats) {
      const files = { url: 's3://lake', format, s3: relay.settings };
      const batch = { maxEvents: 100, maxSeconds: 1, files };
      await call(api, 'PUT', `/v1/subscriptions/${format}`, { topic, kind: 'batch', batch });
    }
  }, TIME_LIMIT_MS);
  afterAll(async () => {
    for (const cleanUp of cleanUps) await cleanUp();
  });

  /** Publishes payloads that parsing and writing JSON again would change. */
  async function publishUntil(signal: AbortSignal): Promise<Row[]> {
    const published: Row[] = [];
    for (let n = 0; !signal.aborted; n++) {
      const body = `{ "n":${n}.0,\n\t"long": 12345678901234567890, "text":"\\u00e9 é 🌊" }`;
      const answer = await fetch(`${api.url}/v1/topics/${topic}/events`, {
        method: 'POST',
        headers: { authorization: `Bearer ${api.adminKey}`, 'content-type': 'application/json' },
        body,
      });
      expect(answer.status).toBe(202);
      const { partition, offset } = (await answer.json()) as { partition: number; offset: number };
      published.push([partition, offset, Buffer.from(body).toString('hex')]);
      await pause(20);
    }
    return published.toSorted((a, b) => a[0] - b[0] || a[1] - b[1]);
  }

  /**
   * Holds one upload of each writer: every other one before the server has it, the rest before the
   * answer. @returns their URLs, and a function that lets them continue
   */
  async function holdUploads() {
    const urls = new Set<string>();
    const gates: (() => void)[] = [];
    relay.script = async (request) => {
      if (request.method !== 'PUT' || !request.isFile) return pass(request);
      const stored = urls.add(request.url).size % 2 === 0 ? pass(request) : undefined;
      await new Promise<void>((resolve) => void gates.push(resolve));
      return stored ?? pass(request);
    };
    await until(() => urls.size >= WRITERS);
    relay.script = pass;
    return { urls: [...urls], release: () => gates.forEach((open) => open()) };
  }

  /** Waits until each writer has written a new file. */
  async function filesFlow(): Promise<void> {
    const before = accepted.size;
    const writers = () =>
      [...accepted]
        .slice(before)
        .flatMap((url) => /\/(p\d)-[^.]*(.*)/.exec(url)?.slice(1).join() ?? []);
    await until(() => new Set(writers()).size === WRITERS);
  }

  /** The successor writes the sealed files. Only then do the former owner's uploads arrive. */
  async function replaceOwner(replace: () => Promise<void>): Promise<void> {
    await filesFlow();
    const { urls, release } = await holdUploads();
    await replace();
    await until(() => urls.every((url) => accepted.has(url)));
    release();
    await until(() => urls.every((url) => refused.has(url)));
  }

  async function killAndFreeze(): Promise<void> {
    const owner = await start('batches');
    await replaceOwner(async () => {
      await owner.stop('SIGKILL');
      await owner.start();
    });
    await replaceOwner(async () => {
      owner.freeze();
      await start('batches');
    });
    owner.thaw();
    // Now at any step, while both processes share the partitions.
    for (let round = 0; round < 5; round++) await filesFlow();
    await owner.stop('SIGKILL');
    await filesFlow();
  }

  async function listFiles(id: string, query = ''): Promise<ListedFile[]> {
    const path = `/v1/subscriptions/${id}/files?limit=100${query}`;
    const page = await call<{ data: ListedFile[]; nextCursor: string | null }>(api, 'GET', path);
    if (page.nextCursor === null) return page.data;
    return [...page.data, ...(await listFiles(id, `&cursor=${page.nextCursor}`))];
  }

  async function flush(id: string): Promise<void> {
    // Requests time out until the group has noticed the killed process.
    await until(() => call(api, 'GET', `/v1/subscriptions/${id}/stats`).then(Boolean, () => false));
    const operation = await call<{ id: string }>(api, 'POST', `/v1/subscriptions/${id}/flush`);
    await eventually(
      () => call<{ status: string }>(api, 'GET', `/v1/operations/${operation.id}`),
      ({ status }) => status === 'done',
      180,
    );
  }

  async function readLake(format: string) {
    const { stdout } = await promisify(execFile)(
      join(python, 'bin/python'),
      [join(import.meta.dirname, 'checker/read-lake.py'), moto.url, format, format],
      { maxBuffer: 2 ** 28 },
    );
    return JSON.parse(stdout) as { versions: string[]; distinct: number; rows: Row[] };
  }

  it(
    'hold each event once after kill -9 and a frozen owner, and are never rewritten',
    async () => {
      const ended = new AbortController();
      const [published] = await Promise.all([
        publishUntil(ended.signal),
        killAndFreeze().finally(() => ended.abort()),
      ]);
      for (const format of fileFormats) {
        await flush(format);
        const [files, { versions, distinct, rows }] = await Promise.all([
          listFiles(format),
          readLake(format),
        ]);
        expect([distinct, rows.length]).toEqual([published.length, published.length]);
        expect(rows.map((row) => row.slice(0, 3))).toEqual(published);
        // A rewritten object would have two versions.
        const listed = files.map(({ url, sizeBytes }) => `${url} ${sizeBytes}`);
        expect(versions.toSorted()).toEqual(
          [`s3://lake/${format}/_millrace/probe 0`, ...listed].toSorted(),
        );
        for (const { url, partition, fromOffset, toOffset, events } of files) {
          const places = Array.from({ length: events }, (_, at) => [partition, fromOffset + at]);
          expect(rows.filter((row) => row[3] === url).map((row) => row.slice(0, 2))).toEqual(
            places,
          );
          expect(toOffset).toBe(fromOffset + events);
        }
      }
    },
    TIME_LIMIT_MS,
  );
});

import { execFile, fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

import { lockedPackages } from '../kafka/cached-tools.mjs';
import { eventually } from '../support/eventually.js';
import { freshDatabase, type TestDatabase } from '../support/fresh-database.js';
import { useMillrace } from '../support/use-millrace.js';

const millrace = useMillrace();
const ROOT = resolve(import.meta.dirname, '../..');
const EXAMPLE = join(ROOT, 'examples/vendure');
const JOB = `{ id queueName state progress result error attempts retries
  createdAt startedAt settledAt isSettled duration }`;

type Job = Record<'id' | 'queueName' | 'state' | 'createdAt', string> &
  Record<'progress' | 'duration', number> & { isSettled: boolean };
type List<Item> = { items: Item[]; totalItems: number };

const named = (name: string) =>
  `translations: [{ languageCode: en, name: "${name}", slug: "${name}", description: "" }]`;
const idsOf = ({ items }: List<Job>) => items.map(({ id }) => id);

async function expectToCompile(...args: string[]): Promise<void> {
  const tsc = join(ROOT, 'node_modules/typescript-native/bin/tsc');
  await promisify(execFile)(process.execPath, [tsc, ...args]).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
}

/** A process of the shop. */
class Program {
  private readonly ended: Promise<unknown>;
  private output = '';

  constructor(readonly child: ChildProcess) {
    this.ended = once(child, 'close');
    for (const stream of [child.stdout!, child.stderr!])
      stream.on('data', (text) => (this.output += text));
  }

  async nextMessage(): Promise<string> {
    const failed = this.ended.then(() => Promise.reject(new Error(this.output)));
    return (await Promise.race([once(this.child, 'message'), failed]))[0];
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    this.child.kill(signal);
    await this.ended;
  }
}

describe('a Vendure shop on the strategy of examples/vendure', () => {
  let project: string;
  let database: TestDatabase;
  let server: Program;
  let worker: Program;
  let origin: string;
  let token = '';

  function start(role: string): Program {
    const { installation } = millrace();
    const env = {
      PORT: '0',
      DATABASE_URL: database.url,
      MILLRACE_URL: new URL(installation.url('GET', '/v1/topics')).origin,
      MILLRACE_API_KEY: installation.adminKey,
      VENDURE_DISABLE_TELEMETRY: 'true',
    };
    const options = { cwd: project, env, execArgv: [], silent: true };
    return new Program(fork('vendure.mjs', [role], options));
  }
  const startWorker = () => (worker = start('worker')).nextMessage();

  /** Calls the Admin API, and returns the value of the query's only field. */
  async function admin<Value>(query: string): Promise<Value> {
    const response = await fetch(`${origin}/admin-api`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` },
      body: JSON.stringify({ query }),
    });
    token = response.headers.get('vendure-auth-token') ?? token;
    const { data, errors } = (await response.json()) as { data: object; errors?: unknown };
    if (errors) throw new Error(JSON.stringify(errors));
    return Object.values(data)[0];
  }
  const create = async (entity: string, input: string) =>
    (await admin<Job>(`mutation { create${entity}(input: { ${input} }) { id } }`)).id;
  const list = (options: string) =>
    admin<List<Job>>(`{ jobs(options: { ${options} }) { totalItems items ${JOB} } }`);
  const find = (id: string) => admin<Job>(`{ job(jobId: "${id}") ${JOB} }`);
  const cancel = (id: string) => admin<Job>(`mutation { cancelJob(jobId: "${id}") ${JOB} }`);
  const until = (id: string, holds: (job: Job) => boolean) => eventually(() => find(id), holds);
  const settled = (id: string) => until(id, (job) => job.isSettled);
  const search = (input: string, count: number) =>
    eventually(
      () => admin<List<object>>(`{ search(input: { ${input} }) { items { sku } } }`),
      ({ items }) => items.length === count,
    );

  function add(data: object, retries = 0): Promise<string> {
    server.child.send({ data, retries });
    return server.nextMessage();
  }

  async function startLongJob(retries = 0): Promise<string> {
    const id = await add({ isLong: true }, retries);
    await until(id, ({ state, progress }) => state === 'RUNNING' && progress === 40);
    return id;
  }

  beforeAll(async () => {
    database = await freshDatabase();
    project = await mkdtemp(join(await lockedPackages(EXAMPLE), 'project-'));
    for (const name of ['src', 'package.json', 'tsconfig.json'])
      await cp(join(EXAMPLE, name), join(project, name), { recursive: true });
    await cp(join(import.meta.dirname, 'switching/vendure.mjs'), join(project, 'vendure.mjs'));
    await mkdir(join(project, 'node_modules'));
    await symlink(join(ROOT, 'node_modules/@millrace'), join(project, 'node_modules/@millrace'));
    await expectToCompile('-p', project, '--noCheck');
    server = start('server');
    origin = await server.nextMessage();
    await startWorker();
    await admin(
      'mutation { login(username: "superadmin", password: "superadmin") { __typename } }',
    );
    const zone = await create('Zone', 'name: "Europe"');
    await create('TaxCategory', 'name: "Standard", isDefault: true');
    await admin(
      `mutation { updateChannel(input: { id: 1, defaultTaxZoneId: ${zone} }) { __typename } }`,
    );
  }, 600_000);

  afterAll(async () => {
    await Promise.all([server?.stop('SIGKILL'), worker?.stop('SIGKILL')]);
    await database.drop();
    await rm(project, { recursive: true });
  });

  it('fits the types of Vendure and of the client', async () => {
    const paths = { '@millrace/client': [join(ROOT, 'packages/client/src/index.ts')] };
    const compilerOptions = { paths, rootDir: '/', noEmit: true, useDefineForClassFields: false };
    const file = join(project, 'check.json');
    await writeFile(file, JSON.stringify({ extends: './tsconfig.json', compilerOptions }));
    await expectToCompile('-p', file);
  });

  it("indexes new products, applies a collection's filter, and rebuilds the index", async () => {
    for (const name of ['kettle', 'teapot']) {
      const product = await create('Product', named(name));
      await admin(`mutation { createProductVariants(input: [{
        productId: ${product}, sku: "${name}", price: 100,
        translations: [{ languageCode: en, name: "${name}" }] }]) { id } }`);
    }
    expect(await search('term: "kettle"', 1)).toEqual({ items: [{ sku: 'kettle' }] });

    const filter = `{ code: "variant-name-filter", arguments: [
      { name: "operator", value: "contains" }, { name: "term", value: "tea" }] }`;
    await create('Collection', `${named('tea')}, filters: [${filter}]`);
    expect(await search('collectionSlug: "tea"', 1)).toEqual({ items: [{ sku: 'teapot' }] });

    const { id } = await admin<Job>('mutation { reindex { id } }');
    expect(await settled(id)).toMatchObject({
      state: 'COMPLETED',
      progress: 100,
      result: { success: true, indexedItemCount: 2 },
    });
  });

  it('gives each job of a queue its own retries', async () => {
    const ids = [];
    for (const retries of [0, 1, 2]) ids.push(await add({ failures: 2 }, retries));
    expect(await Promise.all(ids.map(settled))).toMatchObject([
      { state: 'FAILED', attempts: 1, retries: 0, error: expect.stringContaining('Attempt 1') },
      { state: 'FAILED', attempts: 2, retries: 1, error: expect.stringContaining('Attempt 2') },
      { state: 'COMPLETED', attempts: 3, retries: 2, result: { attempts: 3, retries: 2 } },
    ]);
    expect(idsOf(await list('filter: { state: { eq: "FAILED" } }'))).toEqual([ids[1], ids[0]]);
  });

  it('cancels a waiting job and a running one, which gets no retry', async () => {
    const running = await startLongJob(3);
    const waiting = await add({});
    const open = await list('filter: { isSettled: { eq: false }, queueName: { eq: "export" } }');
    expect(idsOf(open)).toEqual([running, waiting]);
    await cancel(waiting);
    await cancel(running);
    // The start and the attempts of a cancelled job come from the attempt log, which lags.
    const ended = await until(running, ({ isSettled, duration }) => isSettled && duration > 0);
    expect(ended).toMatchObject({ state: 'CANCELLED', attempts: 1 });
    expect(await settled(waiting)).toMatchObject({ state: 'CANCELLED', result: null });
  });

  it('hands a long job back at SIGTERM, with its progress and its only attempt', async () => {
    const id = await startLongJob();
    await worker.stop('SIGTERM');
    expect(await find(id)).toMatchObject({ state: 'PENDING', progress: 40 });
    await startWorker();
    const result = { attempts: 1, progress: 40 };
    expect(await settled(id)).toMatchObject({ state: 'COMPLETED', result });
  });

  it('runs a long job without retries again after kill -9', async () => {
    const id = await startLongJob();
    await worker.stop('SIGKILL');
    await startWorker();
    expect(await settled(id)).toMatchObject({ state: 'COMPLETED', result: { progress: 40 } });
  });

  it('lists the jobs of all queues in pages, with durations and a total', async () => {
    const ids: string[] = [];
    while (ids.length < 30) ids.unshift(await add({ ms: 50 }));
    ids.unshift((await admin<Job>('mutation { reindex { id } }')).id);
    for (const id of ids) await settled(id);

    const page = await list('take: 25');
    expect(idsOf(page)).toEqual(ids.slice(0, 25));
    expect(page.items.slice(1).filter(({ duration }) => duration < 45)).toEqual([]);
    expect(idsOf(await list('skip: 25, take: 6'))).toEqual(ids.slice(25));
    const { items } = await list('take: 1000');
    const counted = items.filter(({ state }) => state !== 'CANCELLED');
    await eventually(
      () => list('take: 1'),
      ({ totalItems }) => totalItems === counted.length,
    );
  });

  it('keeps finished jobs, and finds them by their ids', async () => {
    const { id } = await settled(await add({}));
    expect(await admin('mutation { removeSettledJobs }')).toBe(0);
    expect(await admin(`{ jobsById(jobIds: ["${id}", "7"]) { id } }`)).toEqual([{ id }]);
  });
});

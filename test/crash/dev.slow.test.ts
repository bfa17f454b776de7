import { execFile, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Kafka, logLevel } from 'kafkajs';
import { MillraceClient } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { startInstallation, type StartedInstallation } from '../support/installation.js';
import { produce } from '../support/produce.js';

const packages = join(import.meta.dirname, '../../packages');
const COMMAND = join(packages, 'cli/bin/millrace.mjs');
const env = { PATH: process.env['PATH'], KAFKA_BROKERS: 'kafka.invalid', PGSSLMODE: 'require' };
const SECRET = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;

/** The second terminal: it knows neither address nor key. */
const SCRIPT = `
  import assert from 'node:assert';
  import { once } from 'node:events';
  import { createServer } from 'node:http';
  import { buffer } from 'node:stream/consumers';
  import { Millrace, RejectMessage } from '${packages}/client/dist/index.js';
  import { verifyWebhook } from '${packages}/client/dist/webhooks.js';
  const millrace = new Millrace();
  const server = createServer().listen(0, '127.0.0.1');
  const requested = once(server, 'request');
  await millrace.publish('orders', { type: 'order.placed', data: { total: 12 } });
  const webhook = { url: 'http://localhost:' + server.address().port, secret: '${SECRET}' };
  const body = { id: 'mail', topic: 'orders', kind: 'webhook', start: 'earliest', webhook };
  await millrace.request('POST', '/v1/subscriptions', { body });
  const [request, response] = await requested;
  verifyWebhook('${SECRET}', await buffer(request), request.headers);
  response.end();
  for (const leaseSeconds of [5, 7]) await millrace.queue('exports', { leaseSeconds }).ensure();
  assert.equal((await millrace.subscriptions.get('exports')).queue.leaseSeconds, 7);
  const done = new AbortController();
  await millrace.work('invoices', ({ event }) => {
    done.abort();
    throw new RejectMessage('No invoice for ' + event.data.total);
  }, { signal: done.signal });
  process.exit();
`;

describe('millrace dev', () => {
  let cwd: string;
  let child: ReturnType<typeof spawn>;
  let closed: Promise<unknown[]>;
  let output = '';
  const node = (...args: string[]) =>
    promisify(execFile)(process.execPath, args, { cwd: join(cwd, 'src'), env });
  const printed = (part: string) =>
    eventually(
      () => output,
      (text) => text.includes(part),
      170,
    );
  const save = async (text: string) => {
    await writeFile(join(cwd, 'draft'), text);
    await rename(join(cwd, 'draft'), join(cwd, 'millrace.yaml'));
  };

  beforeAll(async () => {
    cwd = await mkdtemp(join(tmpdir(), 'millrace-dev-'));
    await mkdir(join(cwd, 'src'));
    await writeFile(
      join(cwd, '.env'),
      'DATABASE_URL=postgres://app.invalid/app\nPORT=1\nKAFKA_SSL=true\nMILLRACE_KAFKA_PORT=0\nTOPIC=orders\n',
    );
    child = spawn(process.execPath, [COMMAND, 'dev', '--port', '0'], { cwd, env });
    for (const stream of [child.stdout!, child.stderr!])
      stream.on('data', (chunk) => (output += chunk));
    closed = once(child, 'close');
    // Clients read the address before the server listens.
    const record = join(cwd, '.millrace/dev.json');
    await eventually(() => existsSync(record), Boolean);
    const { url } = JSON.parse(await readFile(record, 'utf8'));
    await printed(`Millrace listens on ${url} `);
  });
  afterAll(async () => {
    child.kill();
    await closed;
    await rm(cwd, { recursive: true });
  });

  it('creates a topic at its first event, and shows the event', async () => {
    await node(COMMAND, 'publish', 'orders', '{"total":12}', '--type', 'order.first');
    expect(await printed('order.first')).toMatch(/event +orders \d:0 +order.first.*"total":12/);
    await node(COMMAND, 'publish', 'reminders', '{}', '--in', '1h');
  });

  it('adopts a topic that another program creates in its Kafka', async () => {
    const broker = /Kafka.*?(127\.0\.0\.1:\d+)/.exec(output)![1]!;
    const admin = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING }).admin();
    await admin.createTopics({ topics: [{ topic: 'Payments' }] }).finally(() => admin.disconnect());
    await eventually(
      () => node(COMMAND, 'topics', 'list'),
      ({ stdout }) => stdout.includes('Payments'),
    );
    const { stdout } = await node(COMMAND, 'topics', 'show', 'Payments', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ managed: false });
  });

  it("does not adopt another program's internal topic for a publisher", async () => {
    const broker = /Kafka.*?(127\.0\.0\.1:\d+)/.exec(output)![1]!;
    const admin = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING }).admin();
    await admin.createTopics({ topics: [{ topic: '_schemas' }] }).finally(() => admin.disconnect());
    await expect(node(COMMAND, 'publish', '_schemas', '{}')).rejects.toThrow('_schemas');
    expect((await node(COMMAND, 'topics', 'list', '--json')).stdout).not.toContain('_schemas');
  });

  it('follows a file that appears later, and deletes nothing for a save', async () => {
    await writeFile(join(cwd, 'millrace.yml'), 'topics: { short: {}, suffix: {} }');
    await printed('+ topic suffix');
    await save('topics: {');
    await printed('millrace.yml is ignored');
    await printed('millrace.yaml:1: This is not valid YAML');
    await save('topics: { orders: { retentionSeconds: 600 } }');
    await printed('A lower retentionSeconds can delete events');
    await save(
      'owns: { topics: [reminders] }\ntopics: {}\nsubscriptions: { invoices: { topic: "${TOPIC}", kind: queue, start: earliest } }',
    );
    expect(await printed('Made 1 change.')).toContain('+ subscription invoices');
  });

  it('gives a script without settings a job and a webhook, and shows its failure', async () => {
    await node('--input-type=module', '-e', SCRIPT);
    expect(await printed('No invoice for 12')).toContain('invoices, attempt 1, now a dead letter');
  });

  it('signs one browser in with each link, and stays closed without a key', async () => {
    const link = /Console +(\S+)/.exec(output)![1]!;
    const { origin } = new URL(link);
    const opened = await fetch(link, { redirect: 'manual' });
    const session = { origin, cookie: opened.headers.get('set-cookie')!.split(';')[0]! };
    const status = async (path: string, init = {}) =>
      (await fetch(new URL(path, origin), init)).status;
    expect(await status('/v1/topics', { headers: session })).toBe(200);
    expect(await status(link)).toBe(410);
    expect(await status('/v1/topics')).toBe(401);
    for (const headers of [{}, session])
      expect(await status('/v1/dev/links', { method: 'POST', headers })).toBe(401);
    const { stdout } = await node(COMMAND, 'dev', '--link');
    expect(await status(stdout, { redirect: 'manual' })).toBe(303);
    expect(output).not.toContain((await readFile(join(cwd, '.millrace/admin.key'), 'utf8')).trim());
  });

  it('keeps the command line from sending its key to another local port', async () => {
    const keys: unknown[] = [];
    const other = createServer(({ headers }, response) => {
      keys.push(headers.authorization);
      response.writeHead(401).end();
    });
    await once(other.listen(0, '127.0.0.1').unref(), 'listening');
    const url = `http://127.0.0.1:${(other.address() as AddressInfo).port}`;
    const args = [COMMAND, 'topics', 'list', '--url', url];
    await once(spawn(process.execPath, args, { cwd, env }), 'exit');
    other.close();
    expect(keys).toEqual([undefined]);
  });

  it("copies another Millrace's record byte for byte, and writes to no other", async () => {
    const source = new MillraceClient(await startInstallation('together'));
    try {
      const topic = await source.createTopic({ partitions: 1 });
      // Its JSON is larger than other bodies may be.
      const value = Buffer.alloc(900_000, 0xfe);
      const headers = { ce_id: 'a', twice: ['x', Buffer.from([0xff])] };
      await produce(source.installation.kafka.brokers, topic, [
        { key: Buffer.from([0, 1]), value, headers },
      ]);
      const path = `/v1/topics/${topic}/events/0/0?record=true`;
      const { origin } = new URL(source.installation.url('GET', path));
      const copy = async (folder: string, rights: Parameters<typeof source.createKey>[0]) =>
        promisify(execFile)(
          process.execPath,
          [COMMAND, 'copy', topic, '0', '0', '--url', origin, '--json'],
          { cwd: folder, env: { ...env, MILLRACE_API_KEY: await source.createKey(rights) } },
        );
      await expect(copy(tmpdir(), { scopes: ['browse'] })).rejects.toThrow('No millrace dev');
      await expect(copy(cwd, { scopes: ['inspect'] })).rejects.toThrow('browse');
      await expect(copy(cwd, { scopes: ['browse'], tenant: 'acme' })).rejects.toThrow('limit');
      const { partition, offset } = JSON.parse((await copy(cwd, { scopes: ['browse'] })).stdout);
      const { url, apiKey } = JSON.parse(await readFile(join(cwd, '.millrace/dev.json'), 'utf8'));
      const copied = await fetch(
        `${url}/v1/topics/${topic}/events/${partition}/${offset}?record=true`,
        { headers: { authorization: `Bearer ${apiKey}` } },
      );
      const { record } = (await copied.json()) as { record: object };
      expect({ offset, ...record }).toEqual({
        offset: 0,
        key: 'AAE=',
        value: value.toString('base64'),
        headers: [
          { name: 'ce_id', value: 'YQ==' },
          { name: 'twice', value: 'eA==' },
          { name: 'twice', value: '/w==' },
        ],
      });
      const json = { topic, record: { key: null, value: null, headers: [] } };
      expect((await fetch(`${url}/v1/dev/records`, { method: 'POST' })).status).toBe(401);
      expect((await source.call('POST', '/v1/dev/records', { json })).status).toBe(404);
    } finally {
      await (source.installation as StartedInstallation).stop();
    }
  });

  it('refuses a port in use, and an address of the network', async () => {
    const port = /listens on \S+:(\d+)/.exec(output)![1]!;
    await expect(node(COMMAND, 'dev', '--port', port)).rejects.toThrow('is taken');
    await expect(node(COMMAND, 'dev', '--host', '0.0.0.0')).rejects.toThrow('must be a loopback');
  });

  it('cannot be imitated by serve under a process manager', async () => {
    const asDev = { PATH: env.PATH, MILLRACE_DEV: 'true', MILLRACE_DEV_ADVERTISE: 'kafka' };
    const options = { cwd: join(cwd, 'src'), env: asDev, execArgv: [], timeout: 60_000 };
    const { stderr } = fork(COMMAND, ['serve'], { ...options, silent: true });
    expect((await stderr!.toArray()).join('')).toContain('is only for "millrace dev --advertise"');
  });

  it('stops its servers at Ctrl-C', async () => {
    child.kill('SIGINT');
    expect(await closed).toEqual([0, null]);
    for (const file of ['dev.json', 'postgres/postmaster.pid'])
      expect(existsSync(join(cwd, '.millrace', file))).toBe(false);
  });
});

import { execFile } from 'node:child_process';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { withSession } from '#lib/database/session.js';
import { startCommand } from '../support/command-line.js';
import { eventually } from '../support/eventually.js';
import { newDatabaseName, privateDatabase, type TestDatabase } from '../support/fresh-database.js';
import { untilJoined } from '../support/joined.js';
import { BrokerProcess } from './support/broker-process.js';
import { RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

const TIME_LIMIT_MS = 900_000;

type Variables = Record<string, string>;

let millrace: RealMillrace;
/** Millrace reads them at each start. */
let variables: Variables;
let database: TestDatabase;
let kafka: BrokerProcess;
let portalCode: string;

function run(program: string, args: readonly string[], more: Variables = {}) {
  const ports = { MILLRACE_HTTP_PORT: '0', MILLRACE_KAFKA_PORT: '0' };
  const env = { ...process.env, ...ports, MILLRACE_DATA_DIR: millrace.dataDir, ...more };
  return new Promise<{ end: unknown; stdout: string; stderr: string }>((resolve) => {
    const line = [join(import.meta.dirname, program), ...args];
    const child = execFile(process.execPath, line, { env }, (error, stdout, stderr) =>
      resolve({ end: error?.signal ?? error?.code ?? 0, stdout, stderr }),
    );
    // A start that should have been refused.
    child.stdout!.on('data', (text: string) => text.includes('listens on') && child.kill());
  });
}

async function command(line: string, more?: Variables): Promise<string> {
  const { env } = process;
  process.env = { ...env, ...more, MILLRACE_DATA_DIR: millrace.dataDir };
  const { stdout, stderr } = await startCommand(line).ended;
  process.env = env;
  expect(stderr + stdout).not.toContain(new URL(database.url).password);
  return stderr + stdout;
}

const refusalOf = async (more?: Variables) =>
  (await run('../support/run-millrace.mjs', [], more)).stderr;

const ask = (sql: string) => withSession(database.url, (session) => session.query<unknown[]>(sql));

const publish = (id: string) => call(millrace, 'POST', `/v1/topics/orders/events?id=${id}`, {});

/** Acknowledges the queue's next message. @returns its event's id */
async function work(): Promise<string> {
  type Received = { messages: { receipt: string; event: { id: string } }[] };
  const { messages } = await eventually(
    () => call<Received>(millrace, 'POST', '/v1/queues/jobs/receive', { max: 1, waitSeconds: 5 }),
    (received) => received.messages.length > 0,
    120,
  );
  await call(millrace, 'POST', '/v1/queues/jobs/ack', { receipts: [messages[0]!.receipt] });
  return messages[0]!.event.id;
}

async function expectToGoOn(more: Variables): Promise<void> {
  Object.assign(variables, more);
  await millrace.start();
  await untilJoined(millrace.url!);
  await publish('new');
  expect([await work(), await work()]).toEqual(['waiting', 'new']);
  await call(millrace, 'POST', '/v1/portal/sessions', { code: portalCode });
}

const onTargets = () => ({ KAFKA_BROKERS: kafka.address, DATABASE_URL: database.url });

beforeEach(async () => {
  variables = {};
  [millrace, database, kafka] = await Promise.all([
    RealMillrace.create(undefined, variables),
    privateDatabase(newDatabaseName()),
    BrokerProcess.start(),
  ]);
  await call(millrace, 'PUT', '/v1/topics/orders', { partitions: 1 });
  const queue = { topic: 'orders', kind: 'queue', start: 'earliest' };
  await call(millrace, 'PUT', '/v1/subscriptions/jobs', queue);
  await publish('acknowledged');
  await work();
  await publish('waiting');
  await call(millrace, 'PUT', '/v1/tenants/acme', {});
  const link = await call<{ url: string }>(millrace, 'POST', '/v1/tenants/acme/portal-links', {});
  portalCode = link.url.split('#code=')[1]!;
}, TIME_LIMIT_MS);

afterEach(async () => {
  await millrace.remove();
  await Promise.all([database.drop(), kafka.remove()]);
});

describe('millrace migrate', () => {
  it(
    'checks first, then moves the database, and later the log',
    async () => {
      const move = `migrate --database ${database.url}`;
      expect(await command(move)).toContain('Another Millrace is running');
      await millrace.stop();
      expect(await command(move, { KAFKA_BROKERS: kafka.address })).toContain('did not last run');
      await ask(`CREATE SCHEMA queues; CREATE TABLE queues.theirs ();
        REVOKE CREATE ON DATABASE ${database.name} FROM ${database.name}`);
      const faults = await command(move);
      expect(faults).toContain('no tables in the schemas queues');
      expect(faults).toContain('needs CREATE on the database');
      await ask(`DROP TABLE queues.theirs;
        GRANT CREATE ON DATABASE ${database.name} TO ${database.name}`);
      const files = await readdir(millrace.dataDir);
      expect(await command(`${move} --dry-run`)).toContain('All checks have passed');
      expect(await readdir(millrace.dataDir)).toEqual(files);
      expect(await ask('SELECT FROM pg_stat_user_tables')).toEqual([]);

      expect(await command(move)).toContain('Moved ');

      expect(await command(move)).toMatch(/^Moved /);
      expect(await refusalOf()).toMatch(/has moved to .* Set DATABASE_URL/);
      expect(await command('backup -')).toContain('has moved');
      const next = `migrate --kafka ${kafka.address}`;
      expect(await command(next)).toContain('Set DATABASE_URL');
      expect(await command(next, { DATABASE_URL: database.url })).toContain('Moved ');
      await expectToGoOn(onTargets());
    },
    TIME_LIMIT_MS,
  );

  it(
    'moves the log, and later the database',
    async () => {
      await millrace.kill('everything');
      expect(await command(`migrate --kafka ${kafka.address}`)).toContain('Moved ');
      expect(await refusalOf()).toMatch(/has moved to .* Set KAFKA_BROKERS/);
      expect(await command(`migrate --database ${database.url}`, onTargets())).toContain('Moved ');
      await expectToGoOn(onTargets());
    },
    TIME_LIMIT_MS,
  );

  it(
    'survives a kill at each step, lets nothing start meanwhile, and leaves the old data whole',
    async () => {
      await millrace.stop();
      const options = JSON.stringify({ kafka: kafka.address, database: database.url });
      const move = `migrate --kafka ${kafka.address} --database ${database.url}`;
      const elsewhere = { ...onTargets(), MILLRACE_DATA_DIR: join(millrace.dataDir, 'other') };
      const steps: string[] = [];
      const refusals: string[] = [];
      for (;;) {
        const { end, stdout, stderr } = await run('support/killed-move.mjs', [options, ...steps]);
        if (end === 0) break;
        expect({ end, stderr }).toMatchObject({ end: 'SIGKILL', stderr: '' });
        expect(stdout).not.toContain('\n');
        steps.push(stdout);
        if (stdout === 'Copying the database') refusals.push(await refusalOf());
        if (stdout.startsWith('Binding postgres'))
          refusals.push(await command(move, { MILLRACE_KAFKA_PREFIX: 'other.' }));
        if (stdout.startsWith('Releasing')) refusals.push(await refusalOf(elsewhere));
      }

      expect(refusals).toEqual([
        expect.stringContaining(`${millrace.dataDir} has an unfinished move`),
        expect.stringContaining('Finish the move as it began'),
        expect.stringContaining(`${kafka.address} has the data of an unfinished move`),
        expect.stringContaining(`${database.name} has the data of an unfinished move`),
      ]);
      await expectToGoOn(onTargets());
      await millrace.stop();
      for (const name of ['kafka.moved', 'postgres.moved']) await rm(join(millrace.dataDir, name));
      await expectToGoOn({ KAFKA_BROKERS: '', DATABASE_URL: '' });
    },
    TIME_LIMIT_MS,
  );
});

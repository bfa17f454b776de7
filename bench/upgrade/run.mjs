/**
 * `npm run bench -- upgrade [kill] [replace] [--customers 2000] [--from COMMIT]`: this build takes
 * over from the previous release with unfinished work; see README.md. Linux only.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Pool } from 'pg';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { startTestKafka, startTestPostgres } from '../../test/support/servers.mjs';
import { buildCheckout, checkOut } from '../support/former-build.mjs';
import { freePort } from '../support/free-port.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';
import { Application, until } from './application.mjs';
import { checkHistory, customers, otherWork, startLoad } from './work.mjs';

const LOAD_MS = 5_000;
/** Holds a migration of the webhooks' tables before its commit. */
const HOLD_MIGRATION = `
  CREATE FUNCTION hold() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
    IF current_schema() = 'webhooks' AND to_regclass('breakers') IS NOT NULL
    THEN PERFORM pg_sleep(600); END IF;
  END $$;
  CREATE EVENT TRIGGER hold ON ddl_command_end EXECUTE FUNCTION hold()`;

const { values, positionals } = parseArgs({
  options: {
    customers: { type: 'string', default: '2000' },
    from: { type: 'string', default: '1ae272b7a' },
  },
  allowPositionals: true,
});
const say = (text) => console.log(`[${process.uptime().toFixed(0)} s] ${text}`);
/** Only events that flow during a stop may arrive twice. */
const isRunning = (kind) => kind.startsWith('running');

async function clientOf(root, options) {
  buildCheckout(root);
  const { Millrace } = await import(join(root, 'packages/client/dist/index.js'));
  const { outbox } = await import(join(root, 'packages/client/dist/outbox.js'));
  return { client: new Millrace({ ...options, onRetry() {} }), outbox };
}

async function query(platform, sql) {
  const { connect } = await import('../support/embedded-database.mjs');
  const database = await connect(platform, 'public');
  return database.query(sql).finally(() => database.end());
}

/** Starts a build. @returns its growing `log`, and its `state`: starting, started or ended */
function launch(platform, root) {
  platform.use(root);
  const start = { log: '', state: 'starting' };
  const env = { ...platform.environment, MILLRACE_LOG_LEVEL: 'info' };
  platform.start({ env, silent: true }).then(
    () => (start.state = 'started'),
    () => (start.state = 'ended'),
  );
  for (const output of [platform.child.stdout, platform.child.stderr])
    output.on('data', (text) => (start.log += text));
  return start;
}

async function expectState(start, state) {
  await until(() => assert.notEqual(start.state, 'starting', start.log));
  assert.equal(start.state, state, start.log);
}

async function expectRefusal(platform) {
  const start = launch(platform, former.folder);
  await expectState(start, 'ended');
  assert.match(start.log, /has a format that this Millrace cannot read/);
  say('The release refuses the migrated data.');
}

/** Each returns the `serving` instances of the release, and a function that upgrades them. */
const scenarios = {
  async kill(defer) {
    const platform = await Platform.create({ root: former.folder, without: ['DATABASE_URL'] });
    defer(() => platform.remove());
    async function upgrade() {
      await query(platform, HOLD_MIGRATION);
      await platform.kill();
      say('Killed the release.');
      const start = launch(platform);
      const held = `SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'`;
      await until(async () => assert((await query(platform, held)).rowCount, start.log));
      await until(() => assert.match(start.log, /schema webhooks: \d+ of \d+.*still running/));
      await query(platform, 'DROP FUNCTION hold CASCADE');
      await platform.kill();
      say('Killed this build in a migration, which its log has shown.');
      await expectRefusal(platform);
      platform.use();
      await platform.start();
    }
    return { serving: [platform], upgrade };
  },

  async replace(defer, DATABASE_URL) {
    const kafka = process.env.KAFKA_BROKERS ? undefined : await startTestKafka();
    defer(() => kafka?.stop());
    const root = former.folder;
    const one = await Platform.create({
      root,
      variables: { DATABASE_URL, ...(kafka && { KAFKA_BROKERS: kafka.address }) },
    });
    defer(() => one.remove());
    const { MILLRACE_DATA_DIR: _, ...shared } = one.environment;
    const other = await Platform.create({
      root,
      variables: { ...shared, MILLRACE_HTTP_PORT: String(await freePort()) },
    });
    defer(() => other.remove());
    const serving = [one, other];
    async function upgrade() {
      await serving.shift().stop();
      const start = launch(one);
      await until(() => assert.match(start.log, /Waiting for an older Millrace to stop/));
      say('This build waits for the last instance of the release.');
      await other.stop();
      await expectState(start, 'started');
      serving.splice(0, 1, one);
      await expectRefusal(other);
      await expectState(launch(other), 'started');
      serving.push(other);
    }
    return { serving, upgrade };
  },
};

async function openApplication(serving, pool) {
  const [{ origin: url, environment }] = serving;
  let turn = 0;
  const balance = (target, init) =>
    fetch(String(target).replace(url, serving[turn++ % serving.length].origin), init);
  const options = {
    url,
    apiKey: environment.MILLRACE_ADMIN_KEY,
    ...(serving.length > 1 && { fetch: balance }),
  };
  const app = new Application({
    ...(await clientOf(former.folder, options)),
    next: await clientOf(join(import.meta.dirname, '../..'), options),
    pool,
    customers: Number(values.customers),
    filesDir: environment.MILLRACE_FILES_DIR,
  });
  await app.open();
  return app;
}

function report({ ledger, waits, slowestPublishMs }) {
  console.log(`The slowest publish under load took ${(slowestPublishMs / 1000).toFixed(1)} s.`);
  const rows = ledger.balance().map(({ receiver, expected, lost, repeated }) => ({
    work: receiver,
    events: String(expected),
    missing: String(lost.length),
    repeated: String(repeated),
    'longest wait, s': /^running \w+$/.test(receiver)
      ? (waits.get(receiver) / 1000).toFixed(1)
      : '',
  }));
  if (rows.length > 0) console.log(formatTable(rows));
}

async function prove(scenario, defer) {
  const postgres = await startTestPostgres();
  defer(() => postgres.stop());
  const pool = new Pool({ connectionString: postgres.url });
  // `end` resolves before the connections have closed, so the stop of Postgres may break them.
  defer(() => pool.on('error', () => {}).end());
  const { serving, upgrade } = await scenario(defer, postgres.url);
  const app = await openApplication(serving, pool);
  defer(() => app.close());
  defer(() => report(app));

  const work = [await customers(app)];
  say(`The release has ${app.customers} customers.`);
  work.push(...(await Promise.all(otherWork.map((leave) => leave(app)))));
  const checkUnfinished = () => Promise.all(work.map(({ check }) => until(check)));
  await until(() => checkHistory(app));
  await checkUnfinished();
  say('The release has delivered the history, and shows all other work as unfinished.');
  const stopLoad = await startLoad(app);
  await pause(LOAD_MS);
  await upgrade();
  say('This build runs.');
  await checkUnfinished();
  say('It shows the same unfinished work.');
  await pause(LOAD_MS);
  stopLoad();
  await Promise.all(work.map(({ finish }) => finish()));
  await until(() => assert.deepEqual(app.ledger.faults([]), []));
  // A position that the upgrade has stored wrongly shows only when it is loaded.
  await pause(LOAD_MS);
  await Promise.all(serving.map((each) => each.stop()));
  await Promise.all(serving.map((each) => each.start()));
  await work[0].greet();
  await until(() => assert.deepEqual(app.ledger.faults([]), []));
  await pause(LOAD_MS);
  const exact = [...app.waits.keys()].filter((kind) => !isRunning(kind));
  assert.deepEqual([...app.faults, ...app.ledger.faults(exact)], []);
  say('Nothing is lost or out of order, and no history has come again.');
}

const names = Object.keys(scenarios);
assert(
  positionals.every((name) => names.includes(name)),
  `The scenarios are ${names.join(', ')}.`,
);
assert(values.customers >= 40, 'There must be at least 40 customers.');
assert(
  !process.env.KAFKA_BROKERS || positionals.length === 1,
  'With KAFKA_BROKERS, name one scenario: each needs an empty Kafka.',
);
await getReadyToRun();
const former = await checkOut(values.from);
let hasFailed = false;
for (const name of positionals.length > 0 ? positionals : names) {
  say(`Scenario: ${name}`);
  const cleanups = [];
  try {
    await prove(scenarios[name], (cleanup) => cleanups.unshift(cleanup));
  } catch (error) {
    console.error(error);
    hasFailed = true;
  }
  for (const cleanup of cleanups) await cleanup();
}
await former.remove();
// After a failure, the client would retry its calls for ever.
process.exit(hasFailed ? 1 : 0);

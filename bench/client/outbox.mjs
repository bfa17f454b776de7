/** `npm run bench -- outbox [--against COMMIT]`: the relay of the client's outbox. See ../README.md. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Pool } from 'pg';
import { connect } from '../support/embedded-database.mjs';
import { buildCheckout, checkOut } from '../support/former-build.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { showSpread } from '../webhooks/table.mjs';

const { against } = parseArgs({ options: { against: { type: 'string' } } }).values;
const [ROUNDS, PATIENCE_MS] = [3, 15_000];

async function clientIn(root) {
  buildCheckout(root);
  const load = (name) => import(join(root, 'packages/client/dist', name));
  return { ...(await load('index.js')), ...(await load('outbox.js')) };
}

const former = against && (await checkOut(against));
const builds = { now: await clientIn(join(import.meta.dirname, '../..')) };
if (former) builds.before = await clientIn(former.folder);
const platform = await Platform.create();
const first = await connect(platform, 'public');
const db = new Pool({ ...first.connectionParameters, password: first.password });
await first.end();
const logger = { warn() {}, error() {} };
const access = { url: platform.origin, apiKey: platform.environment.MILLRACE_ADMIN_KEY, logger };
let runs = 0;

/** A new topic and outbox with this many rows of a tenant, each with its own key. */
async function prepare({ Millrace, outbox }, rows, limits = {}) {
  const [name, millrace] = [`run${(runs += 1)}`, new Millrace(access)];
  await millrace.topics.put(name, { partitions: 1 });
  await millrace.tenants.put(name, { limits });
  const box = outbox(db, millrace, { schema: name });
  await box.setup();
  const add = (tenant, count) =>
    db.query(
      `INSERT INTO ${name}.millrace_outbox (topic, key, event) SELECT $1, $2 || n,
       json_build_object('id', $2 || n, 'partitionkey', $2 || n, 'tenant', $2::text, 'data', repeat('x', 200))
       FROM generate_series(1, $3) n`,
      [name, tenant, count],
    );
  await add(name, rows);
  const has = async (key) =>
    (await db.query(`SELECT FROM ${name}.millrace_outbox WHERE key LIKE $1 LIMIT 1`, [key]))
      .rowCount;
  const start = () => {
    const stop = new AbortController();
    const running = box.relay({ signal: stop.signal });
    return () => (stop.abort(), running);
  };
  return { name, millrace, add, has, start };
}

/** Milliseconds until no row has such a key, at most `PATIENCE_MS`. */
async function timeUntilGone({ has }, key) {
  const began = performance.now();
  while ((await has(key)) && performance.now() - began < PATIENCE_MS) await sleep(50);
  return performance.now() - began;
}

async function otherTenant(build, rows) {
  const run = await prepare(build, rows, { eventsPerSecond: 10 });
  await run.add('other', 1);
  const stop = run.start();
  const other = await timeUntilGone(run, 'other%');
  await run.add('later', 1);
  const later = await timeUntilGone(run, 'later%');
  await stop();
  return {
    [`ms for a row behind ${rows} limited ones`]: other,
    [`ms for the next, behind ${rows}`]: later,
  };
}

async function backlog(build) {
  const run = await prepare(build, 20_000);
  const stop = run.start();
  const ms = await timeUntilGone(run, '%');
  await stop();
  return { 'ms for 20,000 rows': ms };
}

async function stops(build) {
  const run = await prepare(build, 3_000);
  for (let left = 5; left > 0; left -= 1) {
    const stop = run.start();
    await sleep(40);
    await stop();
  }
  const stop = run.start();
  await timeUntilGone(run, '%').then(stop);
  let stored = 0;
  for await (const _ of run.millrace.tail(run.name, { to: 'latest' })) stored += 1;
  return { 'repeats after five stops': stored - 3_000 };
}

try {
  for (const load of [
    backlog,
    stops,
    ...[1_000, 50_000].map((rows) => (build) => otherTenant(build, rows)),
  ]) {
    const rounds = [];
    while (rounds.length < ROUNDS) {
      const round = {};
      for (const [name, build] of Object.entries(builds)) round[name] = await load(build);
      rounds.push(round);
    }
    for (const figure of Object.keys(rounds[0].now)) {
      const of = (name) => `${name} ${showSpread(rounds.map((round) => round[name][figure]))}`;
      console.log(`${figure}: ${Object.keys(builds).map(of).join(', ')}`);
    }
  }
} finally {
  await db.end();
  await platform.remove();
  await former?.remove();
}

/**
 * An application on the packed client of 0.2.0. It ends with 0 if its publisher, its workers and its
 * outbox relay work. Arguments: the unpacked client, Millrace's URL, the admin key, a database's URL.
 */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Pool } from 'pg';

const [folder, url, adminKey, connectionString] = process.argv.slice(2);
const { Millrace, RejectMessage } = await import(pathToFileURL(`${folder}/dist/index.js`));
const { outbox } = await import(pathToFileURL(`${folder}/dist/outbox.js`));

const admin = new Millrace({ url, apiKey: adminKey });
const get = (path) => admin.request('GET', `/v1/${path}`);
const clientWith = async (scope) =>
  new Millrace({ url, apiKey: (await admin.keys.create({ scopes: [scope] })).key });
const [publisher, consumer] = [await clientWith('publish'), await clientWith('consume')];

/** The test limits the time. */
async function until(isMet) {
  while (!(await isMet())) await delay(100);
}

async function during(loop, use) {
  const stop = new AbortController();
  await Promise.all([loop(stop.signal), use().finally(() => stop.abort())]);
}

async function runJobs(client, id, definition, name) {
  const job = (type) => get(`queues/${id}/jobs/${name}-${type}`);
  const handlers = {
    async flaky({ deliveryCount }, { progress }) {
      if (deliveryCount === 1) throw new Error('Not yet.');
      progress(50);
      await until(async () => (await job('flaky')).progress === 50);
      return name;
    },
    wrong: () => Promise.reject(new RejectMessage('Never.')),
  };
  await during(
    (signal) => client.work(id, handlers, { ...definition, signal }),
    async () => {
      await until(async () => (await get('subscriptions')).data.some((each) => each.id === id));
      for (const type of Object.keys(handlers))
        await publisher.publish(definition.topic, { id: `${name}-${type}`, type });
      await until(async () => (await job('flaky')).state === 'completed');
      await until(async () => (await job('wrong')).state === 'dead');
    },
  );
}

const queue = { maxDeliveries: 2, backoffSeconds: [0], maxOutstanding: 7, resultSeconds: 600 };
for (const [name, client] of Object.entries({ admin, consumer })) {
  // The backup has the first queue. The admin's worker creates the second.
  await runJobs(client, 'work', { topic: 'orders', queue: { backoffSeconds: [] } }, name);
  await runJobs(client, 'former', { topic: 'former', queue }, name);
}

const ROWS = 'SELECT 1 FROM millrace_outbox UNION SELECT 1 FROM millrace_outbox_reminders';
const pool = new Pool({ connectionString });
const box = outbox(pool, publisher);
await box.setup();
async function commitAndRelay(write) {
  const transaction = await pool.connect();
  await transaction.query('BEGIN');
  await write(transaction);
  await transaction.query('COMMIT');
  transaction.release();
  await during(
    (signal) => box.relay({ signal }),
    () => until(async () => (await pool.query(ROWS)).rowCount === 0),
  );
  return (await get('topics/former/scheduled-events')).data.map(({ id }) => id);
}
const scheduled = await commitAndRelay(async (transaction) => {
  await box.add(transaction, 'former', { id: 'relayed' });
  await box.schedule(transaction, 'former', { id: 'reminder' }, { delaySeconds: 600 });
});
assert.deepEqual(scheduled, ['reminder']);
const left = await commitAndRelay(async (transaction) => {
  // The relay knows the refusal of the second by its code.
  for (const id of ['reminder', 'unknown']) await box.cancel(transaction, 'former', id);
});
assert.deepEqual(left, []);
await pool.end();

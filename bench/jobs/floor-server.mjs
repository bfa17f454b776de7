/**
 * The least that a server of Millrace's shape must do for a job. It has no keys, rules, leases or
 * metrics. A second process syncs the jobs to a log. Postgres stores acks, keys and scheduled jobs.
 *
 * `node floor-server.mjs PORT DATABASE_URL LOG_HOST LOG_PORT`. The second process gets only
 * `LOG_PORT`.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fdatasyncSync, openSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect, createServer as createTcpServer } from 'node:net';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { Pool } from 'pg';
import { gathering } from './gathering.mjs';

const ROUND_EVENTS = 4_000;
const TABLES = `
  CREATE TABLE acks (id int PRIMARY KEY, count int);
  CREATE TABLE keys (hash uuid PRIMARY KEY);
  CREATE TABLE later (id uuid PRIMARY KEY, at timestamptz, data json);
  CREATE INDEX ON later (at)`;
const STATEMENTS = {
  ack: 'INSERT INTO acks VALUES (1, $1) ON CONFLICT (id) DO UPDATE SET count = $1',
  keys: 'INSERT INTO keys SELECT md5(unnest($1::text[]))::uuid ON CONFLICT DO NOTHING',
  later: `INSERT INTO later SELECT gen_random_uuid(), at, data
    FROM json_to_recordset($1) AS job (at timestamptz, data json)`,
  due: `DELETE FROM later WHERE ctid = ANY(ARRAY(
    SELECT ctid FROM later WHERE at <= now() ORDER BY at LIMIT $1 FOR UPDATE SKIP LOCKED))
    RETURNING id, data::text`,
};

/** Syncs each line. It returns a line that begins with `r`, and only confirms any other. */
function keepLog(port) {
  const file = openSync('log', 'a');
  process.once('disconnect', () => process.exit());
  createTcpServer({ noDelay: true }, (socket) => {
    createInterface({ input: socket }).on('line', (line) => {
      writeSync(file, line);
      fdatasyncSync(file);
      socket.write(line.startsWith('r') ? `${line.slice(1)}\n` : 'null\n');
    });
  }).listen(Number(port), '127.0.0.1', () => console.log('listening'));
}

/** The actions of one SQS queue. Concurrent calls share a request to its owner, and a reply. */
function sqsQueue({ store, hop, query }) {
  const ready = [];
  let wake;
  const send = gathering(async (calls) => {
    ready.push(...(await store(calls.flat())));
    wake?.();
  });
  const lease = gathering(async (polls) => {
    if (ready.length === 0) await new Promise((resolve) => setTimeout((wake = resolve), 100));
    const max = await hop(polls.reduce((sum, poll) => sum + poll));
    return hop(ready.splice(0, max));
  });
  const settle = gathering(async (calls) => {
    await query('ack', (await hop(calls)).length);
    await hop(null);
  });
  return {
    SendMessage: send,
    SendMessageBatch: ({ Entries }) => send(Entries),
    async ReceiveMessage({ MaxNumberOfMessages: max, WaitTimeSeconds }) {
      const until = performance.now() + WaitTimeSeconds * 1000;
      let taken = [];
      while (taken.length === 0 && performance.now() < until)
        taken = (await lease(max)).splice(0, max);
      return {
        Messages: taken.map(({ MessageBody }) => ({ Body: MessageBody, ReceiptHandle: 'r' })),
      };
    },
    DeleteMessage: settle,
    DeleteMessageBatch: settle,
    DeleteQueue() {},
  };
}

async function serve(port, connectionString, logHost, logPort) {
  await once(fork(import.meta.filename, [logPort], { silent: true }).stdout, 'data');
  const log = connect({ host: logHost, port: Number(logPort), noDelay: true });
  const database = new Pool({ connectionString });
  await database.query(TABLES);
  const query = (name, value) => database.query({ name, text: STATEMENTS[name], values: [value] });
  /** The log answers in order. */
  const waiting = [];
  createInterface({ input: log }).on('line', (text) => waiting.shift()(JSON.parse(text)));
  function append(jobs, isRead) {
    log.write(`${isRead ? 'r' : 'w'}${JSON.stringify(jobs)}\n`);
    return new Promise((resolve) => waiting.push(resolve));
  }
  const appendAndRead = gathering((records) => append(records, true));
  /** A record from one module to another: synced with its concurrent ones, and read back. */
  const hop = async (record) => (await appendAndRead(record)).shift();
  async function publishDue(left) {
    const client = await database.connect();
    while (left.count > 0) {
      await client.query('BEGIN');
      const { rows } = await client.query(STATEMENTS.due, [ROUND_EVENTS]);
      left.count -= rows.length;
      // Stands for the commit that marks a round as taken.
      await query('ack', rows.length);
      const events = await hop(rows);
      const ids = events.map(({ id }) => id);
      await query('keys', ids);
      await append(events);
      await hop(ids);
      await client.query('COMMIT');
    }
    client.release();
  }
  const ready = [];
  let wake;
  /** The number of the newest acknowledged job, and the request that waits for one. */
  let [lastAcked, onAck] = [0, undefined];
  const routes = {
    async '/add'(jobs) {
      await append(jobs);
      ready.push(...jobs);
      wake?.();
    },
    async '/add-once'(jobs) {
      await query(
        'keys',
        jobs.map(({ key }) => key),
      );
      await append(jobs);
    },
    async '/schedule'(jobs) {
      await query('later', JSON.stringify(jobs));
    },
    async '/receive'({ acks, last = lastAcked, max }) {
      if (acks > 0) await query('ack', acks);
      lastAcked = last;
      onAck?.();
      if (ready.length === 0) await new Promise((resolve) => (wake = resolve));
      return ready.splice(-max);
    },
    async '/result'(n) {
      const isAcked = () => lastAcked >= n;
      while (!isAcked()) await new Promise((resolve) => (onAck = resolve));
      return { sent: n };
    },
    async '/ack'(acks) {
      await query('ack', acks);
    },
    '/clear': () => (ready.length = 0),
    '/wake': () => wake?.(),
    /** Two loops, so that Postgres works while a round is on its way. */
    '/due': (left) => Promise.all([publishDue(left), publishDue(left)]),
    CreateQueue({ QueueName }) {
      const toOwner = QueueName === 'direct' ? (record) => record : hop;
      Object.assign(routes, sqsQueue({ store: hop, hop: toOwner, query }));
    },
  };
  createServer(async (request, response) => {
    const route = request.headers['x-amz-target']?.replace('AmazonSQS.', '') ?? request.url;
    const result = await routes[route](await json(request));
    response.end(JSON.stringify(result ?? {}));
  }).listen(Number(port), '127.0.0.1', () => console.log('listening'));
}

if (process.argv.length > 3) await serve(...process.argv.slice(2));
else keepLog(process.argv[2]);

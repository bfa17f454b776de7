/**
 * The floor of a queue: the loop that turns stored events into JSON, and a bare HTTP server for the
 * two requests of a round. That server has no keys, leases or signatures, and stores no ack.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { JsonClient } from '../../queues/clients.mjs';
import { cpuSecondsOf } from '../../support/cpu-seconds.mjs';
import { storedToNdjson } from './stored-to-ndjson.mjs';

const MESSAGES = 100;
const WORKERS = 8;
const WARM_UP_ROUNDS = 300;
const HEADERS = { 'content-type': 'application/json' };

function serve() {
  const message = { receipt: 'r'.repeat(85), event: 'e'.repeat(650) };
  const received = Buffer.from(
    JSON.stringify({ messages: Array.from({ length: MESSAGES }, () => message) }),
  );
  const server = createServer((request, response) => {
    const chunks = [];
    request.on('data', (chunk) => chunks.push(chunk));
    request.on('end', () => {
      const { receipts } = JSON.parse(Buffer.concat(chunks).toString());
      const results = receipts?.map((_, index) => ({ index, ok: true }));
      response.end(results ? JSON.stringify({ results }) : received);
    });
  });
  server.listen(0, '127.0.0.1', () => process.send(server.address().port));
  process.on('disconnect', () => process.exit());
}

async function work(client, rounds) {
  const call = (body) => client.send('POST', '/', HEADERS, JSON.stringify(body));
  let left = rounds;
  const worker = async () => {
    while (left-- > 0) {
      const { messages } = await call({ max: MESSAGES });
      await call({ receipts: messages.map(({ receipt }) => receipt) });
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, worker));
}

/** @returns CPU microseconds a message */
export async function bareQueue(backlog) {
  const server = fork(import.meta.filename);
  const [port] = await once(server, 'message');
  const client = new JsonClient(`http://127.0.0.1:${port}`);
  try {
    await work(client, WARM_UP_ROUNDS);
    const before = await cpuSecondsOf(server.pid);
    await work(client, backlog.count / MESSAGES);
    const seconds = (await cpuSecondsOf(server.pid)) - before;
    return (seconds * 1e6) / backlog.count + (await storedToNdjson(backlog));
  } finally {
    await client.close();
    server.disconnect();
  }
}

if (process.argv[1] === import.meta.filename) serve();

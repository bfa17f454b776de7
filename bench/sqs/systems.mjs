import { join } from 'node:path';
import { JsonClient } from '../queues/clients.mjs';
import { startServer } from '../queues/servers.mjs';
import { elasticmq } from '../queues/systems/elasticmq.mjs';
import { millrace } from '../queues/systems/millrace.mjs';
import { freePort } from '../support/free-port.mjs';
import { openSqsQueue } from './open-queue.mjs';
import { FIXED_CREDENTIALS } from './signature.mjs';

/** Gives a queue a stored key, because the admin key has no credentials for SQS. */
async function withKey({ origin, authorization }) {
  const client = new JsonClient(origin);
  const headers = { authorization, 'content-type': 'application/json' };
  const body = JSON.stringify({ scopes: ['publish', 'consume', 'manage'], sqs: true });
  const credentials = await client.send('POST', '/v1/keys', headers, body);
  await client.close();
  return { origin, credentials };
}

async function startFloor() {
  const port = await freePort();
  const args = [join(import.meta.dirname, 'floor-server.mjs'), port];
  const { pid, stop } = await startServer(process.execPath, args, { ready: /listening/ });
  const target = { origin: `http://127.0.0.1:${port}` };
  return {
    title: 'a server that only verifies signatures',
    target,
    processes: { server: pid },
    stop,
  };
}

const openSigned = ({ origin }, name) =>
  openSqsQueue({ origin, credentials: FIXED_CREDENTIALS }, name);

/** @type {Record<string, import('../queues/systems/index.mjs').System>} */
export const systems = {
  sqs: {
    start: millrace.start,
    open: async (target, name) => openSqsQueue(await withKey(target), name),
  },
  rest: {
    start: millrace.start,
    open: (target, name) => millrace.open(target, name, { partitions: 1, separateAcks: true }),
  },
  elasticmq: { start: elasticmq.start, open: openSigned },
  floor: { start: startFloor, open: openSigned },
};

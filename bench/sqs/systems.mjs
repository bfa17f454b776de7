import { floor } from '../jobs/floor.mjs';
import { JsonClient } from '../queues/clients.mjs';
import { millrace } from '../queues/systems/millrace.mjs';
import { openSqsQueue } from './open-queue.mjs';

/** Gives a queue a stored key, because the admin key has no credentials for SQS. */
async function withKey({ origin, authorization }) {
  const client = new JsonClient(origin);
  const headers = { authorization, 'content-type': 'application/json' };
  const body = JSON.stringify({ scopes: ['publish', 'consume', 'manage'], sqs: true });
  const credentials = await client.send('POST', '/v1/keys', headers, body);
  await client.close();
  return { origin, credentials };
}

const floorQueue = (name, credentials) => ({
  start: floor.start,
  open: ({ host, port }) => openSqsQueue({ origin: `http://${host}:${port}`, credentials }, name),
});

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
  // The floor checks no signature, but the client pays for it as it does with Millrace.
  'floor-sqs': floorQueue('hops', { accessKeyId: 'floor', secretAccessKey: 'floor' }),
  'floor-rest': floorQueue('direct'),
};

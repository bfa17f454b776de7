/**
 * The way from the floor to Millrace, for one awaited `add` after the other. Each system has one more
 * real layer than the one before it, so the difference between two is that layer's whole cost.
 */
import { join } from 'node:path';
import { startServer } from '../queues/servers.mjs';
import { millrace } from '../queues/systems/millrace.mjs';
import { freePort } from '../support/free-port.mjs';
import { startArguments } from '../support/start-arguments.mjs';
import { floor } from './floor.mjs';

const ROOT = join(import.meta.dirname, '../..');

const startNode = (file, ...args) =>
  startServer(process.execPath, [...startArguments(ROOT), join(ROOT, file), ...args], {
    ready: /listen/,
  });

async function startLayers(layers) {
  const [port, logPort] = [await freePort(), await freePort()];
  const log = await (layers.includes('kafka')
    ? startNode(
        'packages/broker/bin/millrace-broker.mjs',
        '--port',
        logPort,
        '--data-dir',
        '.',
        '--fsync',
        'always',
      )
    : startNode('bench/jobs/floor-server.mjs', logPort));
  const server = await startNode('bench/jobs/layer-server.mjs', port, logPort, ...layers);
  return {
    title: `a bare server with: ${layers.join(', ') || 'nothing'}`,
    target: { origin: `http://127.0.0.1:${port}`, apiKey: 'none', host: '127.0.0.1', port },
    processes: { application: server.pid, broker: log.pid },
    stop: () => server.stop().then(log.stop),
  };
}

async function openClient({ origin, apiKey }, topic) {
  const { Millrace } = await import('@millrace/client');
  const client = new Millrace({ url: origin, apiKey });
  return { client, add: (data) => client.publish(topic, { type: 'job', data }) };
}

const layer = (name, ...layers) => ({ name, start: () => startLayers(layers), open: openClient });

/** The systems in their order. After the last comes Millrace itself, with a queue's reader. */
export const layerSystems = {
  bare: {
    ...layer('the floor'),
    open: ({ host, port }) => floor.open({ host, port, method: 'POST' }),
  },
  client: layer('our client'),
  fastify: layer('Fastify', 'fastify'),
  hooks: layer("Nest's adapter with our hooks", 'fastify', 'hooks'),
  telemetry: layer('the metrics of requests', 'fastify', 'hooks', 'telemetry'),
  kafka: layer('our Kafka client and the broker', 'fastify', 'hooks', 'telemetry', 'kafka'),
  'no-queue': {
    name: 'the key check, the use case and the other modules',
    start: millrace.start,
    async open(target, topic) {
      const queue = await openClient(target, topic);
      await queue.client.request('PUT', '/v1/topics/{topic}', { params: { topic }, body: {} });
      return queue;
    },
  },
};

/**
 * A server between the floor and Millrace: it stores one job for each request, with the real layers
 * that its arguments name, and the floor's parts in place of the others.
 *
 * `node layer-server.mjs PORT LOG_PORT [fastify] [hooks] [telemetry] [kafka]`. With `kafka`, the log
 * is a broker. Otherwise it is that of `floor-server.mjs`.
 */
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import fastify from 'fastify';
import { KafkaEventLog } from '../../dist/kafka/client/kafka-event-log.js';
import { useRawBodies } from '../../dist/lib/http/body-parsers.js';
import { httpAdapter } from '../../dist/lib/http/http-adapter.js';
import { HttpMetrics } from '../../dist/lib/metrics/http-metrics.js';
import { MetricsRegistry } from '../../dist/lib/metrics/metrics-registry.js';

const [port, logPort, ...layers] = process.argv.slice(2);
const TOPIC = 'jobs';

function bareLog() {
  let confirm;
  const log = connect({ host: '127.0.0.1', port: Number(logPort), noDelay: true });
  log.on('data', () => confirm({ partition: 0, offset: 1 }));
  return (event) => {
    log.write(`w${JSON.stringify(event)}\n`);
    return new Promise((resolve) => (confirm = resolve));
  };
}

async function kafkaLog() {
  const log = new KafkaEventLog({ brokers: [`127.0.0.1:${logPort}`], ssl: false });
  await log.admin.createTopic({ name: TOPIC, partitions: 4 });
  return async (event) => {
    const value = Buffer.from(JSON.stringify(event));
    const record = { key: null, value, headers: [], partitionBy: Buffer.from(event.id) };
    const [position] = await log.publisher.publish(TOPIC, [record]);
    if (position instanceof Error) throw position;
    return position;
  };
}

const append = layers.includes('kafka') ? await kafkaLog() : bareLog();
const store = async ([event]) =>
  JSON.stringify({ events: [{ id: event.id, topic: TOPIC, ...(await append(event)) }] });

if (layers.includes('fastify')) {
  const server = layers.includes('hooks') ? httpAdapter().getInstance() : fastify();
  if (layers.includes('telemetry')) new HttpMetrics(new MetricsRegistry()).attach(server);
  useRawBodies(server);
  server.post('/v1/topics/:topic/events', async ({ body }, reply) =>
    reply.type('application/json; charset=utf-8').send(await store(JSON.parse(body))),
  );
  await server.listen({ port: Number(port), host: '127.0.0.1' });
  console.log('listening');
} else {
  createServer(async (request, response) => {
    const body = await store(await json(request));
    response.setHeader('content-type', 'application/json').end(body);
  }).listen(Number(port), '127.0.0.1', () => console.log('listening'));
}

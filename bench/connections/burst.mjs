/** Work at full speed that needs Postgres in five modules at once. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import pLimit from 'p-limit';

const PUBLISHERS = 32;
const ARRIVED_WITHIN_MS = 180_000;

/**
 * Publishes single events with deduplication to a queue, a webhook and a stream, and schedules every
 * fourth one again for tomorrow.
 * @returns events/s, until each receiver has them all
 */
export async function burst({ installation: { call, client }, failUnlessPlanned }, topic, count) {
  const arrived = { queue: new Set(), webhook: new Set(), stream: new Set() };
  const server = createServer(async (request, response) => {
    // A kill may cut a request off.
    const { data } = await json(request).catch(() => ({}));
    if (!data) return void response.destroy();
    arrived.webhook.add(data.number);
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const settings = { webhook: { url: `http://127.0.0.1:${server.address().port}/` } };
  await call('PUT', `/v1/topics/${topic}`, { partitions: 4, deduplicationSeconds: 600 });
  for (const kind of Object.keys(arrived)) {
    const definition = { topic, kind, start: 'earliest', [kind]: settings[kind] };
    await call('PUT', `/v1/subscriptions/${topic}-${kind}`, definition);
  }
  const stop = new AbortController();
  const { signal } = stop;
  const into = (numbers) => (message) => void numbers.add(message.event.data.number);
  const worker = { signal, concurrency: 32, onError: failUnlessPlanned };
  const receiving = Promise.all([
    client.work(`${topic}-queue`, into(arrived.queue), worker),
    client.subscribe(`${topic}-stream`, into(arrived.stream), { signal }),
  ]);
  const began = performance.now();
  try {
    await pLimit(PUBLISHERS).map(Array.from({ length: count }).keys(), async (number) => {
      const data = { number, padding: '.'.repeat(250) };
      await client.publish(topic, { id: `now-${number}`, data });
      if (number % 4 === 0)
        await client.schedule(topic, { id: `later-${number}`, data }, { delaySeconds: 86_400 });
    });
    for (const [kind, numbers] of Object.entries(arrived))
      for (; numbers.size < count; await pause(10))
        if (performance.now() > began + ARRIVED_WITHIN_MS)
          throw new Error(`The ${kind} has got only ${numbers.size} of ${count} events.`);
    return (count * 1000) / (performance.now() - began);
  } finally {
    stop.abort();
    await receiving;
    server.close().closeAllConnections();
  }
}

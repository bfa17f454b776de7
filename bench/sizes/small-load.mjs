/** The application of the case `small`, in a process of its own: a publisher and four subscribers. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Millrace } from '@millrace/client';
import { answerCalls } from '../support/worker.mjs';

const CALLS = 64;
const PATIENCE_MS = 300_000;
const FLUSH_MS = 1_000;
const topic = 'documents';

async function until(isDone, problem) {
  for (const end = Date.now() + PATIENCE_MS; !(await isDone()); await pause(50))
    if (Date.now() > end) throw new Error(problem());
}

/** @returns the events a second, from the first publish until all four subscriptions have all */
async function deliver({ url, apiKey, filesDir, count, bytes }) {
  const client = new Millrace({ url, apiKey });
  const seen = { webhook: new Set(), queue: new Set(), stream: new Set() };
  const receiver = createServer(async (request, response) => {
    seen.webhook.add((await json(request)).data.n);
    response.end();
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  await mkdir(filesDir, { recursive: true });
  await client.request('PUT', '/v1/topics/{topic}', { params: { topic }, body: {} });
  const settings = {
    webhook: { webhook: { url: `http://127.0.0.1:${receiver.address().port}` } },
    queue: {},
    stream: {},
    batch: { batch: { files: { url: pathToFileURL(filesDir).href } } },
  };
  for (const [kind, own] of Object.entries(settings))
    await client.request('POST', '/v1/subscriptions', { body: { id: kind, topic, kind, ...own } });

  const stop = new AbortController();
  const { signal } = stop;
  const note = (kind) => (message) => void seen[kind].add(message.event.data.n);
  const read = async () => {
    for await (const message of client.subscribe('stream', { signal })) note('stream')(message);
  };
  let next = 0;
  const publish = async () => {
    while (next < count) {
      // Random, so that no compression makes it smaller than it is said to be.
      const data = { n: next++, text: randomBytes(bytes * 0.75).toString('base64') };
      await client.publish(topic, { type: 'document', data });
    }
  };
  const batch = (method, action) =>
    client.request(method, `/v1/subscriptions/{id}/${action}`, { params: { id: 'batch' } });
  let flushedAt = -Infinity;
  const isWritten = async () => {
    // A flush ends only the files that are open, and reading may lag behind.
    if (performance.now() - flushedAt > FLUSH_MS) {
      flushedAt = performance.now();
      await batch('POST', 'flush');
    }
    return (await batch('GET', 'stats')).written.events >= count;
  };
  const measure = async () => {
    const began = performance.now();
    await Promise.all(Array.from({ length: CALLS }, publish));
    for (const [kind, numbers] of Object.entries(seen))
      await until(
        () => numbers.size === count,
        () => `The ${kind} has delivered ${numbers.size} of ${count} events.`,
      );
    await until(isWritten, () => 'The files lack events.');
    return (count * 1000) / (performance.now() - began);
  };
  const [perSecond] = await Promise.all([
    measure().finally(() => stop.abort()),
    client.work('queue', note('queue'), { concurrency: CALLS, signal }),
    read(),
  ]);
  return perSecond;
}

answerCalls({ deliver });

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Platform } from '../../webhooks/platform.mjs';
import { JsonClient, pull } from '../clients.mjs';
import { buildCheckout } from '../../support/former-build.mjs';

const BATCH = 'application/cloudevents-batch+json';

const eventOf = (data) => ({
  specversion: '1.0',
  id: `${data.n}`,
  source: '/bench',
  type: 'job',
  data,
});

/** With `KAFKA_BROKERS` or `DATABASE_URL`, that server is not ours, and has no figure. */
async function processesOf({ pid, dataDir }) {
  const processes = { application: pid };
  const files = { broker: 'broker.pid', Postgres: 'postgres/postmaster.pid' };
  for (const [name, file] of Object.entries(files)) {
    const text = await readFile(join(dataDir, file), 'utf8').catch(() => '');
    if (text !== '') processes[name] = Number.parseInt(text, 10);
  }
  return processes;
}

/** Sends and receives as an application does: with `publish` and `work` of `@millrace/client`. */
async function throughLibrary({ origin, apiKey }, name) {
  const { Millrace } = await import('@millrace/client');
  const client = new Millrace({ url: origin, apiKey });
  return {
    send: ([data]) => client.publish(name, { type: 'job', data }),
    async work(concurrency, tally) {
      const stop = new AbortController();
      const handle = ({ event }) => {
        tally.received(event.data.n);
        tally.acknowledged(event.data.n);
      };
      const onError = (error) => {
        throw error;
      };
      await Promise.all([
        client.work(name, handle, { concurrency, signal: stop.signal, onError }),
        tally.completed.finally(() => stop.abort()),
      ]);
    },
  };
}

/** Receives and acknowledges in two calls, as a client of SQS must. */
const separateCalls = (call, name, max) => ({
  receive: async () =>
    (await call('POST', `/v1/queues/${name}/receive`, { max, waitSeconds: 1 })).messages,
  dataOf: ({ event }) => event.data,
  async ack(messages) {
    const receipts = messages.map(({ receipt }) => receipt);
    const { results } = await call('POST', `/v1/queues/${name}/ack`, { receipts });
    if (!results.every(({ ok }) => ok)) throw new Error(`ack: ${JSON.stringify(results)}`);
  },
});

/** Millrace as `npm start` runs it: a topic of four partitions, and a queue with default settings. */
export const millrace = {
  async start({ root = join(import.meta.dirname, '../../..'), variables } = {}) {
    buildCheckout(root);
    const platform = await Platform.create({ root, variables });
    const { origin, authorization } = platform;
    return {
      title: 'Millrace',
      target: { origin, authorization, apiKey: platform.environment.MILLRACE_ADMIN_KEY, root },
      processes: await processesOf(platform),
      platform,
      stop: () => platform.remove(),
    };
  },

  async open(
    { origin, authorization, apiKey },
    name,
    { viaLibrary, partitions = 4, separateAcks },
  ) {
    const client = new JsonClient(origin);
    const call = (method, path, body, type = 'application/json') =>
      client.send(method, path, { authorization, 'content-type': type }, JSON.stringify(body));
    const topic = `/v1/topics/${name}`;
    /** Each `receive` carries the acks of the one before. */
    async function work(max, tally) {
      for (let held = []; !tally.isComplete;) {
        const body = { max, waitSeconds: 1, ack: held.map(({ receipt }) => receipt) };
        const { messages, results } = await call('POST', `/v1/queues/${name}/receive`, body);
        held.forEach(({ event }, index) => {
          if (!results[index].ok) throw new Error(`ack: ${JSON.stringify(results[index])}`);
          tally.acknowledged(event.data.n);
        });
        for (const { event } of messages) tally.received(event.data.n);
        held = messages;
      }
    }
    await call('PUT', topic, { partitions });
    await call('POST', '/v1/subscriptions', { id: name, topic: name, kind: 'queue' });
    return {
      send: (messages) =>
        messages.length === 1
          ? call('POST', `${topic}/events`, messages[0])
          : call('POST', `${topic}/events`, messages.map(eventOf), BATCH),
      work: separateAcks ? (max, tally) => pull(tally, separateCalls(call, name, max)) : work,
      ...(viaLibrary && (await throughLibrary({ origin, apiKey }, name))),
      async remove() {
        await client.send('DELETE', `/v1/subscriptions/${name}`, { authorization });
        await client.send('DELETE', `${topic}?data=delete`, { authorization });
        await client.close();
      },
    };
  },
};

import { Platform } from '../../webhooks/platform.mjs';
import { JsonClient, pull } from '../clients.mjs';

const BATCH = 'application/cloudevents-batch+json';

const eventOf = (data) => ({
  specversion: '1.0',
  id: `${data.n}`,
  source: '/bench',
  type: 'job',
  data,
});

/** Millrace as `npm start` runs it: a topic of four partitions, and a queue with default settings. */
export const millrace = {
  async start() {
    const platform = await Platform.create();
    const { origin, authorization } = platform;
    return {
      title: 'Millrace',
      target: { origin, authorization },
      platform,
      stop: () => platform.remove(),
    };
  },

  async open({ origin, authorization }, name) {
    const client = new JsonClient(origin);
    const call = (method, path, body, type = 'application/json') =>
      client.send(method, path, { authorization, 'content-type': type }, JSON.stringify(body));
    const topic = `/v1/topics/${name}`;
    const receive = async (max) =>
      (await call('POST', `/v1/queues/${name}/receive`, { max, waitSeconds: 1 })).messages;
    const ack = async (messages) => {
      const receipts = messages.map(({ receipt }) => receipt);
      const { results } = await call('POST', `/v1/queues/${name}/ack`, { receipts });
      const failed = results.find(({ ok }) => !ok);
      if (failed) throw new Error(`ack: ${JSON.stringify(failed)}`);
    };
    await call('PUT', topic, { partitions: 4 });
    await call('POST', '/v1/subscriptions', { id: name, topic: name, kind: 'queue' });
    return {
      send: (messages) =>
        messages.length === 1
          ? call('POST', `${topic}/events`, messages[0])
          : call('POST', `${topic}/events`, messages.map(eventOf), BATCH),
      work: (max, tally) =>
        pull(tally, { receive: () => receive(max), dataOf: ({ event }) => event.data, ack }),
      async remove() {
        await client.send('DELETE', `/v1/subscriptions/${name}`, { authorization });
        await client.send('DELETE', `${topic}?data=delete`, { authorization });
        await client.close();
      },
    };
  },
};

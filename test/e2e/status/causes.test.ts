import { RejectMessage, type CloudEvent, type Message, type WorkHandler } from '@millrace/client';
import { expressWebhook, type WebhookMessage } from '@millrace/client/webhooks';
import express from 'express';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';

import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';
import { backgroundLoops } from '../support/background.js';

const millrace = useMillrace();
const secret = `whsec_${Buffer.alloc(32, 5).toString('base64')}`;

async function setUp(options = {}) {
  const create = () => millrace().createTopic({ partitions: 1 });
  const [topic, next] = await Promise.all([create(), create()]);
  const client = millrace().library(options);
  async function effects(count: number): Promise<CloudEvent[]> {
    const events: CloudEvent[] = [];
    for await (const { event } of client.tail(next, { from: 'earliest' }))
      if (events.push(event) === count) break;
    return events;
  }
  return { client, topic, next, id: `${topic}-jobs`, effects };
}

describe('the cause of an event', () => {
  const inBackground = backgroundLoops();

  it("is its own handler's message, also if 20 handlers share a request", async () => {
    const { client, topic, next, id, effects } = await setUp();
    await Promise.all(Array.from({ length: 20 }, () => client.publish(topic, {})));
    const all = Promise.withResolvers<void>();
    let running = 0;
    async function handle({ messageId: data }: Message): Promise<void> {
      if (++running === 20) all.resolve();
      await all.promise;
      await client.publish(next, { data });
      await client.schedule(next, { data }, { delaySeconds: 0 });
    }
    inBackground((signal) => client.queue(id, { topic }).work(handle, { concurrency: 20, signal }));

    for (const { data, ...event } of await effects(40))
      expect(event).toMatchObject({
        correlationid: data,
        causationid: data,
        causationsubscription: id,
      });
  });

  it("is a handler's message in its own `publish`, also when another job calls it", async () => {
    const { client, topic, next, id, effects } = await setUp();
    await Promise.all([client.publish(topic, {}), client.publish(topic, {})]);
    // Like a shared rate limiter or emitter, it runs each callback in the context of the last caller.
    const callbacks: (() => unknown)[] = [];
    const handle: WorkHandler = async ({ messageId: data }, { publish }) => {
      if (callbacks.push(() => publish(next, { data })) === 2)
        await Promise.all(callbacks.map((call) => call()));
    };
    inBackground((signal) => client.queue(id, { topic }).work(handle, { concurrency: 2, signal }));

    for (const { data, ...event } of await effects(2))
      expect(event).toMatchObject({ causationid: data, causationsubscription: id });
  });

  it.each([true, false])("is set in a stream's handler: %s", async (correlation) => {
    const { client, topic, next, effects } = await setUp({ correlation });
    const id = await millrace().createStream(topic);
    await client.publish(topic, { correlationId: 'order 7' });
    inBackground((signal) => client.subscribe(id, () => client.publish(next, {}), { signal }));

    expect((await effects(1))[0]!.correlationid).toBe(correlation ? 'order 7' : undefined);
  });

  it.each(['outcomeTopic', 'deadLetterTopic'])('in the %s is the job', async (setting) => {
    const { client, topic, next, id, effects } = await setUp();
    const first = await client.publish(topic, {});
    const second = await client.publish(topic, { cause: { messageId: 'm', event: {} } });
    const reject = () => Promise.reject(new RejectMessage('No.'));
    const queue = { [setting]: next, shareOutcomes: true };
    inBackground((signal) =>
      client.queue(id, { topic, ...queue }).work(reject, { signal, onError() {} }),
    );

    const links = (await effects(2)).map((event) => [event.causationid, event.correlationid]);
    expect(Object.fromEntries(links)).toEqual({
      [first.messageId]: first.messageId,
      [second.messageId]: 'm',
    });
  });

  it.concurrent.each([true, undefined])(
    "shows its webhook handler's error with exposeErrors: %s",
    async (exposeErrors) => {
      const { client, topic } = await setUp();
      const fail = () => Promise.reject(new Error('No room.'));
      const server = express()
        .use(expressWebhook(secret, fail, { exposeErrors, onError() {} }))
        .listen(0, '127.0.0.1');
      await once(server, 'listening');
      try {
        const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
        const id = await millrace().createWebhook(topic, { url, secret });
        const booked = await client.publish(topic, {});
        const look = async () => (await client.timeline(booked)).events[0]?.deliveries[0];
        const { answer = '' } = (await eventually(look, (step) => Boolean(step?.attempts.length)))!;
        await client.subscriptions.delete(id);
        expect(answer).toBe(exposeErrors ? '{"detail":"No room."}' : '');
      } finally {
        server.close().closeAllConnections();
      }
    },
  );

  it.concurrent('may differ in a repeat', async () => {
    const { client, topic } = await setUp();
    const send = (messageId: string) => {
      const event = { id: '1', cause: { messageId, event: {}, subscription: messageId } };
      return Promise.all([
        client.publish(topic, event, { idempotencyKey: 'once' }),
        client.schedule(topic, event, { delaySeconds: 3600 }),
      ]);
    };
    await send('a');
    expect(await send('b')).toMatchObject([{ duplicate: true }, { duplicate: true }]);
  });

  it.concurrent.each([
    { payload: 'standard' },
    { payload: 'cloudevents-binary' },
    { payload: 'cloudevents-structured' },
    { batch: { maxEvents: 2 } },
  ])("passes the operator's webhook, and reaches no customer's, with %j", async (format) => {
    const { client, topic, next, effects } = await setUp();
    const seen: WebhookMessage[] = [];
    const options = { allowBinary: true };
    const server = express()
      .use(
        '/own',
        expressWebhook(secret, () => client.publish(next, {}), options),
      )
      .use(
        '/red',
        expressWebhook(secret, (message) => seen.push(message), options),
      )
      .listen(0, '127.0.0.1');
    await once(server, 'listening');
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const hook = (path: string, more = {}) =>
      millrace().createWebhook(topic, { url: origin + path, secret, ...format }, more);
    try {
      await Promise.all([hook('/own', { allTenants: true }), hook('/red', { tenant: 'red' })]);
      const cause = { messageId: 'inner 100% ö', event: {}, subscription: 'inner' };
      const { messageId } = await client.publish(topic, { tenant: 'red', data: 1, cause });

      expect(await effects(1)).toMatchObject([
        { correlationid: cause.messageId, causationid: messageId },
      ]);
      expect(await eventually(() => seen[0], Boolean)).toMatchObject({ event: { data: 1 } });
      expect(JSON.stringify(seen)).not.toContain('inner');
    } finally {
      server.close().closeAllConnections();
    }
  });
});

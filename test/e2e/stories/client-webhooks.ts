import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import {
  expressWebhook,
  fastifyWebhook,
  type WebhookHandler,
  type WebhookMessage,
} from '@millrace/client/webhooks';
import express from 'express';
import Fastify from 'fastify';

import type { MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { publishLabels } from '../support/webhooks.js';

const secret = `whsec_${Buffer.alloc(32, 5).toString('base64')}`;
const options = { allowBinary: true, maxBytes: 300_000, onError() {} };
const LARGE = 'ö'.repeat(100_000);

async function withExpress(handler: WebhookHandler): Promise<Server> {
  const app = express();
  app.use((_request, _response, next) => void setImmediate(next), express.json());
  app.use('/hook', expressWebhook(secret, handler, options));
  app.post('/echo', (request, response) => void response.json(request.body));
  return createServer(app);
}

async function withFastify(handler: WebhookHandler): Promise<Server> {
  const app = Fastify({ bodyLimit: 100_000 });
  app.register(fastifyWebhook(secret, handler, options), { prefix: '/hook' });
  app.post('/echo', (request, reply) => void reply.send(request.body));
  await app.ready();
  return app.server;
}

/** Content type and body of an event, and its payload in a handler. */
const PAYLOADS = [
  ['application/json', '{ "total": 12.50 }', { data: { total: 12.5 } }],
  ['application/json', `["${LARGE}"]`, { data: [LARGE] }],
  ['application/json', '42', { data: 42 }],
  ['text/plain', 'Köln', { data: 'Köln' }],
  ['image/png', Buffer.of(0xff, 0), { data_base64: '/wA=' }],
  ['application/json', '', {}],
] as const;

/** Receivers that use `@millrace/client/webhooks`. */
export function clientWebhooksStory(millrace: () => MillraceClient): void {
  describe.each([
    ['Express', withExpress],
    ['Fastify', withFastify],
  ])("the client's webhook in %s", (_, serve) => {
    let server: Server;
    let url: string;
    const handled: WebhookMessage[] = [];
    const subscriptions: string[] = [];

    beforeAll(async () => {
      server = await serve((message) => {
        if (message.event.data === 'bad') throw Object.assign(new Error('Gone.'), { status: 410 });
        handled.push(message);
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    });
    afterAll(async () => {
      for (const id of subscriptions) await millrace().must('DELETE', `/v1/subscriptions/${id}`);
      server.close().closeAllConnections();
    });

    async function subscribe(topic: string, settings: object): Promise<string> {
      handled.length = 0;
      const webhook = { url: `${url}/hook`, secret, ...settings };
      subscriptions.push(await millrace().createWebhook(topic, webhook, { start: 'earliest' }));
      return subscriptions.at(-1)!;
    }

    it('gets every payload in every form', async () => {
      const topic = await millrace().createTopic({ partitions: 1 });
      const wanted = [];
      for (const [id, [type, body, payload]] of PAYLOADS.entries()) {
        const headers = {
          'content-type': type,
          'ce-specversion': '1.0',
          'ce-id': `${id}`,
          'ce-source': '/shop',
          'ce-type': 'gr%C3%BCn',
        };
        const { messageId } = await millrace().must('POST', `/v1/topics/${topic}/events`, {
          body,
          headers,
        });
        wanted.push({ messageId, event: { type: 'grün', ...payload } });
      }
      const forms = ['standard', 'cloudevents-structured', 'cloudevents-binary'].map((payload) => ({
        payload,
      }));
      for (const form of [...forms, { batch: { maxSeconds: 0 } }]) {
        await subscribe(topic, form);
        await eventually(
          () => handled.length,
          (length) => length >= wanted.length,
        );
        expect(
          wanted.map((one) => handled.find(({ messageId }) => messageId === one.messageId)),
        ).toMatchObject(wanted);
      }
    });

    it.each([null, { maxSeconds: 0 }])(
      'fails only the bad event with the batch %j',
      async (batch) => {
        const topic = await millrace().createTopic({ partitions: 1 });
        await publishLabels(millrace(), topic, 'first', 'bad', 'last');
        const id = await subscribe(topic, { batch, retry: { scheduleSeconds: [] } });
        const dead = await eventually(
          () => millrace().must<{ data: object[] }>('GET', `/v1/subscriptions/${id}/dead-letters`),
          ({ data }) => data.length > 0 && handled.length >= 2,
        );
        expect(dead.data).toMatchObject([{ eventId: 'bad' }]);
        expect(handled.map(({ event }) => event.data).sort()).toEqual(['first', 'last']);
      },
    );

    it('rejects forged and large requests, and leaves other routes alone', async () => {
      const headers = { 'content-type': 'application/json', 'webhook-signature': 'v1,x' };
      const post = (path: string, ...texts: string[]) =>
        fetch(url + path, { method: 'POST', headers, body: JSON.stringify(texts) });
      expect((await post('/hook')).status).toBe(401);
      expect(await (await post('/echo', 'a')).json()).toEqual(['a']);
      // Fastify closes the connection at once, which a sender may notice before the status.
      if (serve === withFastify) return;
      expect((await post('/hook', LARGE, LARGE)).status).toBe(413);
      expect((await post('/echo', LARGE)).status).toBe(413);
    });
  });
}

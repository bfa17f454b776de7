/** Subscribes to the quick start's orders with a webhook, and checks the signature of each. */
import { Millrace } from '@millrace/client';
import { expressWebhook } from '@millrace/client/webhooks';
import express from 'express';
import { once } from 'node:events';

const app = express();
const server = app.listen(0, '127.0.0.1');
await once(server, 'listening');
const url = `http://127.0.0.1:${server.address().port}`;

const millrace = new Millrace();
await millrace.topics.put('orders', {});
await millrace.subscriptions.put('partner', { topic: 'orders', kind: 'webhook', webhook: { url } });

// A request with a wrong signature never reaches the handler.
const secret = await millrace.webhook('partner').secret();
app.use(expressWebhook(secret, ({ event }) => console.log('verified', event.type, event.data)));

await millrace.publish('orders', { type: 'order.placed', key: '43', data: { total: 99 } });

import { currentCause } from '@millrace/client';
import type { WebhookMessage } from '@millrace/client/webhooks';
import { Controller, Post, type INestApplication } from '@nestjs/common';
import { ExpressAdapter } from 'nest-platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { Webhook } from 'standardwebhooks';

import {
  MillraceModule,
  VerifyWebhook,
  WebhookMessages,
  type MillraceModuleOptions,
} from '../index.js';
import { LogLines } from '../testing/fake-millrace.js';

const secretOf = (letter: string): string => `whsec_${letter.repeat(32)}`;
const WEBHOOKS = { mail: { secret: secretOf('a') }, audit: { secret: secretOf('b') } };
const STANDARD = '{ "type": "a",  "data": "é" }';
const cloudEvent = (data: string) => ({ specversion: '1.0', type: 'a', data });

@Controller()
class Hooks {
  @Post('mail')
  @VerifyWebhook('mail')
  mail(@WebhookMessages() messages: WebhookMessage[]): unknown[] {
    return messages.map(({ event }) => event.data);
  }

  @VerifyWebhook('audit')
  @Post('audit')
  audit(): void {}

  @Post('cause')
  @VerifyWebhook('mail')
  cause(): string | undefined {
    return currentCause()?.messageId;
  }

  @Post('unguarded')
  unguarded(@WebhookMessages() _messages: WebhookMessage[]): void {}
}

describe.each([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
])('@VerifyWebhook on %s', (_, adapter) => {
  let app: INestApplication;

  async function start(rawBody = false, webhooks: MillraceModuleOptions['webhooks'] = WEBHOOKS) {
    const metadata = { imports: [MillraceModule.forRoot({ webhooks })], controllers: [Hooks] };
    const module = await Test.createTestingModule(metadata).setLogger(new LogLines()).compile();
    app = module.createNestApplication(adapter(), { rawBody });
    await app.listen(0, '127.0.0.1');
  }
  afterEach(() => app.close());

  async function send(path: string, body: string, change: Record<string, string> = {}) {
    const { id = 'msg_1', signed = body, ...more } = change;
    const now = new Date();
    const headers = {
      connection: 'close',
      'content-type': 'application/json',
      'webhook-id': id,
      'webhook-timestamp': String(Math.floor(now.getTime() / 1000)),
      'webhook-signature': new Webhook(secretOf('a')).sign(id, now, signed),
      ...more,
    };
    const response = await fetch(`${await app.getUrl()}/${path}`, {
      method: 'POST',
      headers,
      body,
    });
    return [response.status, await response.text()];
  }
  const as = (type: string, more = {}) => ({ 'content-type': `application/${type}+json`, ...more });

  it('passes a signed event, a CloudEvent, and a batch above the limit of the parsers', async () => {
    await start();
    const data = ['x'.repeat(1_200_000), 'y'];
    const batch = JSON.stringify(data.map(cloudEvent));
    expect(await send('mail', STANDARD)).toEqual([201, '["é"]']);
    expect(await send('mail', JSON.stringify(cloudEvent('c')), as('cloudevents'))).toEqual([
      201,
      '["c"]',
    ]);
    expect(await send('mail', batch, as('cloudevents-batch', { id: 'batch_1' }))).toEqual([
      201,
      JSON.stringify(data),
    ]);
  });

  it.each([
    ['a changed body', 'mail', { signed: STANDARD.replace('  ', ' ') }],
    ['a changed CloudEvent', 'mail', as('cloudevents', { signed: '{}' })],
    ['no signature', 'mail', { 'webhook-signature': '' }],
    ["another webhook's signature", 'audit', {}],
  ])('refuses %s', async (_case, path, change: Record<string, string>) => {
    await start();
    expect(await send(path, STANDARD, change)).toEqual([
      401,
      expect.stringContaining('CLIENT.WEBHOOK_INVALID'),
    ]);
  });

  it("makes a single message the cause of the route's events, but none of a batch", async () => {
    await start();
    const batch = JSON.stringify(
      ['a', 'b'].map((id) => ({ ...cloudEvent(id), millracemessageid: id })),
    );
    expect(await send('cause', STANDARD)).toEqual([201, 'msg_1']);
    expect(await send('cause', batch, as('cloudevents-batch', { id: 'batch_1' }))).toEqual([
      201,
      '',
    ]);
  });

  it('keeps no more than 8 MiB', async () => {
    await start();
    const change: Record<string, string> = as('cloudevents', { signed: '' });
    expect((await send('mail', 'x'.repeat(8 * 2 ** 20 + 1), change))[0]).toBe(413);
  });

  it.each([true, false])('passes JSON and text in binary mode with rawBody: %s', async (raw) => {
    await start(raw, { ...WEBHOOKS, mail: { ...WEBHOOKS.mail, allowBinary: true } });
    const binary = { 'content-type': 'text/plain', 'ce-specversion': '1.0' };
    expect(await send('mail', STANDARD)).toEqual([201, '["é"]']);
    expect(await send('mail', 'text', binary)).toEqual([201, '["text"]']);
    expect((await send('mail', 'text', { ...binary, signed: 'other' }))[0]).toBe(401);
  });

  it('gives an unguarded route no messages', async () => {
    await start();
    expect((await send('unguarded', STANDARD))[0]).toBe(500);
  });

  it('fails the start without a secret', async () => {
    await expect(start(true, { ...WEBHOOKS, audit: { secret: undefined } })).rejects.toThrow(
      "Hooks.audit needs MillraceModule's webhooks.audit.secret.",
    );
  });
});

it('fails the start if another decorator has dropped the guard', async () => {
  const Wrapped: MethodDecorator = (_prototype, _method, descriptor) => {
    Object.assign(descriptor, { value: () => {} });
  };
  @Controller()
  class Open {
    @Post()
    @Wrapped
    @VerifyWebhook('mail')
    mail(): void {}
  }
  const imports = [MillraceModule.forRoot({ webhooks: WEBHOOKS })];
  const module = await Test.createTestingModule({ imports, controllers: [Open] }).compile();
  await expect(module.init()).rejects.toThrow('Open.mail has lost its guard');
});

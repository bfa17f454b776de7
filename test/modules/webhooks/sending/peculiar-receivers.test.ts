import { AddressGuard } from '#lib/net/address-guard.js';
import { WebhookSender } from '#modules/webhooks/sending/webhook-sender.js';
import { misbehave, verifySignature } from '../../../support/receiver.js';
import { outgoing, secret, SendingHarness, targetAt } from './sending-harness.js';

const lines = (...text: readonly string[]): string => [...text, '', ''].join('\r\n');
const ok = `${lines('HTTP/1.1 200 OK', 'Content-Length: 2')}ok`;
const goOn = lines('HTTP/1.1 100 Continue');

describe('a receiver that has the event and', () => {
  let harness: SendingHarness;
  beforeEach(async () => {
    harness = await SendingHarness.start();
  });
  afterEach(() => harness.stop());

  it.each([
    ['sends an unexpected 100', goOn + ok],
    ['sends several', goOn + goOn + ok],
    [
      'sends all kinds of interim responses',
      lines('HTTP/1.1 102 P') + lines('HTTP/1.1 103 E', 'Link: </a>') + goOn + ok,
    ],
    ['gives a 204 a length', lines('HTTP/1.1 204 No Content', 'Content-Length: 5')],
    ['gives a 204 a body', `${lines('HTTP/1.1 204 No Content', 'Content-Length: 5')}hello`],
    ['sends more than it announced', `${ok}, thanks`],
    [
      'gives a length and chunks',
      `${lines('HTTP/1.1 200 OK', 'Transfer-Encoding: chunked', 'Content-Length: 2')}2\r\nok\r\n0\r\n\r\n`,
    ],
    ['ends its lines as Unix does', 'HTTP/1.1 200 OK\nContent-Length: 2\n\nok'],
    ['folds a header', `${lines('HTTP/1.1 200 OK', 'X-A: b', '  c', 'Content-Length: 2')}ok`],
    [
      'sends long headers',
      lines('HTTP/1.1 200 OK', `X-A: ${'a'.repeat(40_000)}`, 'Content-Length: 0'),
    ],
  ])('%s has accepted it', async (_, answer) => {
    harness.receiver.respond(() => misbehave.say(answer));
    for (let sent = 0; sent < 4; sent += 1)
      expect(await harness.send({ timeoutSeconds: 50 })).toMatchObject({ outcome: 'delivered' });
    expect(harness.receiver.requests.length).toBeLessThanOrEqual(5);
    for (const request of harness.receiver.requests) verifySignature(request, secret);
  });

  it('neither sends the length of its response nor disconnects has accepted it', async () => {
    harness.receiver.respond(() => misbehave.say(`${lines('HTTP/1.1 200 OK')}ok`));
    expect(await harness.send({ timeoutSeconds: 50 })).toMatchObject({ outcome: 'delivered' });
  });
});

describe('a receiver whose responses undici cannot parse', () => {
  let harness: SendingHarness;
  beforeEach(async () => {
    harness = await SendingHarness.start();
    harness.receiver.respond(() => misbehave.say(goOn + ok));
  });
  afterEach(() => harness.stop());

  it('gets the same request over a connection of its own', async () => {
    await harness.send({ headers: { 'x-team': 'a b' } });
    const [first, second] = harness.receiver.requests;
    expect(second).toMatchObject({ method: 'POST', path: '/hook', body: first!.body });
    expect(second!.headers).toEqual({
      ...first!.headers,
      connection: 'close',
      'webhook-timestamp': expect.stringMatching(/^\d+$/),
      'webhook-signature': expect.any(String),
    });
  });

  it('gets a connection for each request for an hour, and then a pooled one again', async () => {
    let nowMs = 0;
    const clock = { now: () => new Date(), monotonicMs: () => nowMs };
    const sender = new WebhookSender(new AddressGuard(['127.0.0.0/8']), clock);
    const connectionsAfter = async () => {
      const target = targetAt(harness.receiver.url);
      await sender.send({ target, event: outgoing() });
      return harness.receiver.connections;
    };
    expect(await connectionsAfter()).toBe(2);
    harness.receiver.respond(() => ({ status: 200 }));
    nowMs = 3_599_999;
    expect([await connectionsAfter(), await connectionsAfter()]).toEqual([3, 4]);
    nowMs = 3_600_000;
    expect([await connectionsAfter(), await connectionsAfter()]).toEqual([5, 5]);
    await sender.close();
  });
});

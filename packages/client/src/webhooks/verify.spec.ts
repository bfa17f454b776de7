import { createHmac } from 'node:crypto';

import { verifyWebhook } from './verify.js';

const secretOf = (fill: number) => `whsec_${Buffer.alloc(32, fill).toString('base64')}`;
const BODY = '{"type": "paid", "data": 1.0}';

function signed(body: string | Buffer, ageSeconds = 0) {
  const time = `${Math.floor(Date.now() / 1000) - ageSeconds}`;
  const hmac = createHmac('sha256', Buffer.alloc(32, 1)).update(`msg_1.${time}.`).update(body);
  return {
    'Webhook-Id': 'msg_1',
    'webhook-timestamp': time,
    'webhook-signature': `v1,other v1,${hmac.digest('base64')}`,
  };
}

describe('verifyWebhook', () => {
  it('accepts a match of any secret with any signature', () => {
    expect(verifyWebhook([secretOf(2), secretOf(1)], BODY, new Headers(signed(BODY)))).toEqual([
      { messageId: 'msg_1', event: { type: 'paid', data: 1 } },
    ]);
  });

  it.each([
    ['no signature', BODY, () => ({}), 'not signed'],
    ['another body', `${BODY} `, () => signed(BODY), 'No signature'],
    ['other bytes', Buffer.of(0xfe), () => signed(Buffer.of(0xff)), 'No signature'],
    ['another id', BODY, () => ({ ...signed(BODY), 'Webhook-Id': 'msg_2' }), 'No signature'],
    ['an old request', BODY, () => signed(BODY, 600), 'clocks'],
    ['a future request', BODY, () => signed(BODY, -600), 'clocks'],
    [
      'unsigned attributes',
      BODY,
      () => ({ ...signed(BODY), 'ce-specversion': '1.0' }),
      'allowBinary',
    ],
    ['a parsed body', JSON.parse(BODY), () => signed(BODY), 'unparsed'],
  ])('rejects %s', (_, body, headers, message) => {
    expect(() => verifyWebhook(secretOf(1), body, headers())).toThrow(message);
  });

  it.each([[undefined], ['whsec_'], [[]]])('rejects the secret %j', (secret) => {
    expect(() => verifyWebhook(secret as string, BODY, signed(BODY))).toThrow('Pass the secret');
  });
});

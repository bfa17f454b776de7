import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';

import { Quota } from '#lib/quota/quota.js';
import { BodyBudget } from './body-budget.js';
import { TooManyBodies } from './request-errors.js';

const bodyOf = (length?: number): IncomingMessage => {
  const body = new IncomingMessage(new Socket());
  if (length !== undefined) body.headers['content-length'] = String(length);
  return body;
};

describe('the budget of bodies', () => {
  let quota: Quota;
  const admit = (body: IncomingMessage, key = 'a') => new BodyBudget(quota).admit(body, [key], 100);
  beforeEach(() => {
    quota = new Quota(100);
  });

  it('reserves the declared length of bodies and releases it after the request', () => {
    const release = admit(bodyOf(60));
    expect(() => admit(bodyOf(40))).toThrow(TooManyBodies);
    admit(bodyOf(40), 'b');
    expect(quota.used).toBe(100);
    release();
    expect(quota.used).toBe(40);
    admit(bodyOf(60));
  });

  it('ignores a body that exceeds the limit of its route, which rejects it', () => {
    admit(bodyOf(1_000));
    expect(quota.used).toBe(0);
  });

  it('counts a body without a declared length, and ends it with an error at the limit', () => {
    const body = bodyOf();
    const release = admit(body);
    const errors: unknown[] = [];
    body.on('error', (error) => errors.push(error));
    body.emit('data', Buffer.alloc(70));
    expect(quota.used).toBe(70);
    body.emit('data', Buffer.alloc(20));
    expect(errors).toEqual([expect.any(TooManyBodies)]);
    release();
    expect(quota.used).toBe(0);
  });
});

import { jest } from '@jest/globals';

import { Millrace } from '../millrace.js';
import { Connection } from './connection.js';
import { readLines } from './lines.js';

const headers = { 'content-type': 'application/x-ndjson' };
const call = { path: '/' };

/** Returns the outcome that the work has after the time. */
async function outcomeAfter(ms: number, work: Promise<unknown>): Promise<unknown> {
  const outcome = work.catch((error) => error);
  await jest.advanceTimersByTimeAsync(ms);
  return Promise.race([outcome, 'pending']);
}

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask'] }));
afterEach(() => void jest.useRealTimers());

describe.each([
  ['response', () => new Promise<Response>(() => {})],
  ['body', async () => new Response(new ReadableStream(), { headers })],
])('a fetch whose %s ignores the abort', (_, fetch) => {
  it('fails an attempt at its time limit', async () => {
    const attempt = new Connection({ fetch }).attempt(call);
    expect(await outcomeAfter(30_000, attempt)).toMatchObject({
      transient: true,
      mayBeStored: true,
    });
  });

  it('lets a stream connect again, and stop', async () => {
    const counted = jest.fn(fetch);
    const stop = new AbortController();
    const connection = new Connection({ fetch: counted, onRetry: () => {} });
    const next = readLines(connection, () => call, stop.signal).next();
    expect(await outcomeAfter(41_000, next)).toBe('pending');
    expect(counted).toHaveBeenCalledTimes(2);
    stop.abort();
    expect(await outcomeAfter(0, next)).toEqual({ done: true });
  });
});

describe('a call that must not act twice', () => {
  it.each([
    ['REQUEST.SHUTTING_DOWN', undefined, { id: 'a' }],
    ['REQUEST.SHUTTING_DOWN', false, { status: 503 }],
    ['LOG.UNAVAILABLE', undefined, { status: 503 }],
  ])('ends before the Retry-After of %s (retry: %s) with %j', async (code, retry, outcome) => {
    const responses = [
      Response.json({ code, detail: '' }, { status: 503, headers: { 'retry-after': '1' } }),
      Response.json({ id: 'a' }),
    ];
    const client = new Millrace({ fetch: async () => responses.shift()!, onRetry: () => {} });
    const creating = client.subscriptions.create({ topic: 'orders', kind: 'stream' }, { retry });
    expect(await outcomeAfter(500, creating)).toMatchObject(outcome);
  });
});

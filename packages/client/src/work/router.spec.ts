import { jest } from '@jest/globals';

import { Millrace } from '../index.js';
import { sleep } from '../signals.js';

const respond = (body: object) => Object.assign(Response.json(null), { json: async () => body });

/** A client whose queue has a message of each type. */
function queueWith(types: string[]) {
  const [settled, warnings]: [string[], string[]] = [[], []];
  const requests: { max?: number; prefetch?: number }[] = [];
  async function fetch(url: string, init: RequestInit) {
    const { max, ack, receipts = ack, unhandledSeconds } = JSON.parse(init.body as string);
    requests.push(JSON.parse(init.body as string));
    const verb = ack ? 'ack' : url.split('/').at(-1);
    const results = receipts?.map((receipt: string) => {
      settled.push([verb, receipt, unhandledSeconds].join(' ').trim());
      return {};
    });
    if (max === 0 || (max && types.length === 0)) await sleep(100);
    const messages = types
      .splice(0, max)
      .map((type) => ({ receipt: type, leaseSeconds: 600, event: { type, data: 1 } }));
    return respond({ results, messages, ready: types.length > 0 });
  }
  const logger = { warn: (text: string) => warnings.push(text), error: () => {} };
  return { client: new Millrace({ fetch, logger }), settled, warnings, requests };
}

let stop: AbortController;
let signal: AbortSignal;
beforeEach(() => {
  jest.useFakeTimers();
  ({ signal } = stop = new AbortController());
});
afterEach(async () => {
  stop.abort();
  await jest.advanceTimersByTimeAsync(1_000);
  jest.useRealTimers();
});

describe('handlers by type', () => {
  it('get only their own types, and inherited names are none', async () => {
    const { client, settled, warnings } = queueWith(['constructor', '__proto__', 'b', 'b', 'a']);
    const seen: number[] = [];
    const typed: Millrace<{ a: number; b: string }> = client;
    void typed.work('queue', { a: ({ event }) => seen.push(event.data) }, { signal });
    await jest.advanceTimersByTimeAsync(1_000);
    expect(seen).toEqual([1]);
    const released = ['constructor', '__proto__', 'b', 'b'].map((type) => `release ${type} 3600`);
    expect(settled).toEqual([...released, 'ack a']);
    expect(warnings).toHaveLength(3);
  });

  it.each([[{}], [{ a: undefined }], [[() => {}]], [null]])('cannot be %j', async (handlers) => {
    await expect(queueWith([]).client.work('queue', handlers as never)).rejects.toThrow(
      'Pass a handler',
    );
  });

  it.each([['one'], [['one', 'two']]])(
    'share a concurrency that can change, for %j',
    async (queues) => {
      const running: (() => void)[] = [];
      const hold = () => new Promise<void>((resolve) => running.push(resolve));
      const worker = queueWith([...'abababab']).client.work(
        queues,
        { a: hold, b: hold },
        { signal },
      );
      const runningAfter = async (ended: number) => {
        for (const end of running.splice(0, ended)) end();
        await jest.advanceTimersByTimeAsync(1_000);
        return running.length;
      };
      expect(await runningAfter(0)).toBe(1);
      worker.setConcurrency(4);
      expect(await runningAfter(0)).toBe(4);
      worker.setConcurrency(2);
      expect([await runningAfter(1), await runningAfter(1), await runningAfter(2)]).toEqual([
        3, 2, 2,
      ]);
      expect(() => worker.setConcurrency(0)).toThrow('Set concurrency');
    },
  );
});

describe('a lower concurrency', () => {
  it('within a batch holds back neither acks nor the jobs without a place', async () => {
    const { client, settled } = queueWith([...'abc']);
    const b = (): Promise<void> => new Promise(() => worker.setConcurrency(1));
    const worker = client.work(
      'queue',
      { a: () => {}, b, c: () => {} },
      { signal, concurrency: 3 },
    );
    await jest.advanceTimersByTimeAsync(1_000);
    expect(settled).toEqual(['ack a', 'release c']);
  });

  it('during a watch applies to the next poll', async () => {
    const types: string[] = [];
    const { client, requests } = queueWith(types);
    const worker = client.work('queue', () => {}, { signal, concurrency: 50, prefetch: 0 });
    await jest.advanceTimersByTimeAsync(1_050);
    expect(requests.splice(0).at(-1)).toMatchObject({ max: 0 });
    worker.setConcurrency(1);
    types.push('a');
    await jest.advanceTimersByTimeAsync(1_000);
    expect([requests[0]!.max, requests[0]!.prefetch]).toEqual([1, undefined]);
  });
});

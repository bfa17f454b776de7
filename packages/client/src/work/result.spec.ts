import { jest } from '@jest/globals';

import { Millrace, type WorkHandler } from '../index.js';
import { sleep } from '../signals.js';

interface Body {
  receipts: string[];
  progress?: unknown;
  results?: { value?: unknown; error?: string }[];
}

/** Works on the messages `0`, `1`, … @returns the bodies of settlements, and the codes of errors */
async function work(
  count: number,
  handler: WorkHandler,
  maxResultBytes?: number,
  refuses: (body: Body) => boolean = () => false,
) {
  const ready = Array.from({ length: count }, (_, at) => ({ receipt: `${at}`, leaseSeconds: 30 }));
  const [bodies, errors]: [Body[], string[]] = [[], []];
  const respond = (body: object, status = 200) =>
    Object.assign(Response.json(null, { status }), { json: async () => body });
  async function fetch(url: string, init: RequestInit) {
    if (url.endsWith('receive')) {
      if (ready.length === 0) await sleep(100);
      return respond({ messages: ready.splice(0), maxResultBytes });
    }
    const body: Body = JSON.parse(init.body as string);
    if (refuses(body)) return respond({ status: 400, code: 'REFUSED', detail: '' }, 400);
    bodies.push(body);
    return respond({
      results: body.receipts.map((_, at) => ({ resultError: body.results?.[at]?.error })),
    });
  }
  const stop = new AbortController();
  const done = new Millrace({ fetch }).work('queue', handler, {
    concurrency: count,
    signal: stop.signal,
    onError: (error) => errors.push((error as { code: string }).code),
  });
  await jest.advanceTimersByTimeAsync(5_000);
  stop.abort();
  await jest.runAllTimersAsync();
  await done;
  return { bodies, errors };
}

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

describe("a handler's return value", () => {
  it('is not even read if the queue keeps no results', async () => {
    const toJSON = jest.fn();
    expect(await work(1, () => ({ toJSON }))).toEqual({
      bodies: [{ receipts: ['0'] }],
      errors: [],
    });
    expect(toJSON).not.toHaveBeenCalled();
  });

  it('shares a request with others, and becomes a reason if it is unusable', async () => {
    const circle: unknown[] = [];
    circle.push(circle);
    const unusable = [
      circle,
      { tags: new Set() },
      () => {},
      'ä'.repeat(50),
      JSON.parse('{"__proto__":1}'),
    ];
    const values = [0, null, ...unusable];
    const { bodies, errors } = await work(7, ({ receipt }) => values[Number(receipt)], 100);
    const reasons = unusable.map(() => ({ error: expect.any(String) }));
    expect(bodies).toMatchObject([{ results: [{ value: 0 }, { value: null }, ...reasons] }]);
    expect(errors).toEqual(unusable.map(() => 'CLIENT.VALUE_DROPPED'));
  });

  it('never makes a request too large', async () => {
    const { bodies } = await work(20, () => 'x'.repeat(60_000), 65_536);
    expect(bodies.map(({ receipts }) => receipts.length)).toEqual([4, 4, 4, 4, 4]);
  });

  it('does not cost the ack if a proxy refuses it', async () => {
    const { bodies, errors } = await work(
      1,
      () => 1,
      100,
      (body) => 'results' in body,
    );
    expect(bodies).toEqual([{ receipts: ['0'] }]);
    expect(errors).toContain('REFUSED');
  });
});

describe('progress', () => {
  it('is sent four times a second at most, and the newest wins', async () => {
    const { bodies } = await work(1, async (_, { progress }) => {
      for (let percent = 1; percent <= 100; percent += 1) {
        void progress(percent);
        await sleep(9);
      }
      await sleep(2_000);
    });
    const sent = bodies.flatMap(({ progress }) => progress ?? []);
    expect([sent.length, sent.at(-1)]).toEqual([4, 100]);
  });

  it.each([false, true])("goes with each job's failure; refused: %s", async (refused) => {
    const handler: WorkHandler = ({ receipt }, { progress }) => {
      void progress(receipt);
      throw new Error('No.');
    };
    const { bodies } = await work(2, handler, undefined, (body) => refused && 'progress' in body);
    const sent = bodies.flatMap(({ receipts, progress }) => receipts.map(() => progress));
    expect(sent).toEqual(refused ? [undefined, undefined] : ['0', '1']);
    expect(bodies[0]).toHaveProperty('stack');
  });

  it.each([1n, 'refused'])('%s is reported once, and does not end the lease', async (value) => {
    const handler: WorkHandler = async (_, { progress }) => {
      for (const ms of [500, 500]) await sleep(ms).then(() => progress(value));
      await sleep(500);
    };
    const { errors } = await work(1, handler, undefined, (body) => 'progress' in body);
    expect(errors).toEqual(['CLIENT.VALUE_DROPPED']);
  });
});

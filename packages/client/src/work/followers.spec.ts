import { AsyncLocalStorage } from 'node:async_hooks';
import { jest } from '@jest/globals';

import { Millrace } from '../index.js';
import { sleep } from '../signals.js';

const ROUND_TRIP_MS = 5;
const respond = (body: object) => Object.assign(Response.json(null), { json: async () => body });

/** Runs a worker for a second on one endless key, whose next jobs wait for all earlier results. */
async function run(handle: (number: number) => unknown, followers = true) {
  const log = {
    started: [] as number[],
    ack: [] as number[],
    release: [] as number[],
    nack: [] as number[],
  };
  const leased = new Set<number>();
  let [polls, running, mostRunning] = [0, 0, 0];
  async function fetch(url: string, init: RequestInit) {
    const body = JSON.parse(`${init.body}`);
    const { ack = [], receipts = ack } = body;
    const verb = url.split('/').at(-1)!;
    await sleep(ROUND_TRIP_MS);
    log[verb === 'receive' ? 'ack' : (verb as 'ack')].push(...receipts);
    for (const receipt of receipts) leased.delete(receipt);
    const gives = verb === 'receive' && leased.size === 0 && log.nack.length === 0;
    const messages = Array.from({ length: gives ? 1 + (body.followers ?? 0) : 0 }, (_, at) => {
      const offset = log.ack.length + at;
      leased.add(offset);
      return { receipt: offset, offset, leaseSeconds: 30, follows: at > 0 || undefined };
    });
    if (gives) polls += 1;
    return respond({
      messages,
      mayPrefetch: true,
      ackDelayMs: 0,
      results: receipts.map(() => ({})),
    });
  }
  const worker = new Millrace({ fetch }).work(
    'queue',
    async ({ offset }) => {
      log.started.push(offset);
      mostRunning = Math.max(mostRunning, (running += 1));
      await Promise.resolve(handle(offset)).finally(() => (running -= 1));
    },
    { concurrency: 4, followers, onError() {} },
  );
  await jest.advanceTimersByTimeAsync(1_000);
  void worker.close();
  await jest.runAllTimersAsync();
  await worker;
  expect([leased.size, mostRunning]).toEqual([0, 1]);
  expect(log.started).toEqual([...log.started.keys()]);
  expect(log.ack).toEqual([...log.ack.keys()]);
  return { ...log, polls };
}

describe('a worker with followers', () => {
  beforeEach(() => {
    jest.useFakeTimers({ now: 0 });
    jest.spyOn(performance, 'now').mockImplementation(() => jest.now());
  });
  afterEach(() => {
    jest.restoreAllMocks();
    jest.useRealTimers();
  });

  it('runs many jobs of a key for each request, one at a time and in order', async () => {
    const { started, polls } = await run(() => sleep(5));
    expect(started.length / polls).toBeGreaterThan(10);
  });

  it.each([
    ['by default', 5, false],
    ['with a slow handler', 60, true],
  ])('takes none %s', async (_, ms, followers) => {
    const { started, release, polls } = await run(() => sleep(ms), followers);
    expect(polls).toBe(started.length + release.length);
    expect(release.length).toBeLessThan(2);
  });

  it('lets no job inherit the asynchronous context of the one before it', async () => {
    const user = new AsyncLocalStorage<number>();
    const seen = new Set<number | undefined>();
    await run((number) => {
      seen.add(user.getStore());
      user.enterWith(number);
      return sleep(5);
    });
    expect([...seen]).toEqual([undefined]);
  });

  it('releases the jobs behind one that fails', async () => {
    const log = await run((number) =>
      number === 40 ? Promise.reject(new Error('No.')) : sleep(5),
    );
    expect([log.started.at(-1), log.nack]).toEqual([40, [40]]);
    expect(log.release).toContain(41);
  });

  it('releases the jobs behind one that turns out to be slow', async () => {
    const { release } = await run((number) => sleep(number === 40 ? 400 : 5));
    expect(release).toContain(41);
  });
});

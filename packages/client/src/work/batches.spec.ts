import { jest } from '@jest/globals';

import {
  Millrace,
  RejectMessage,
  RetryMessage,
  SnoozeMessage,
  type BatchHandler,
  type BatchOptions,
} from '../index.js';
import { sleep } from '../signals.js';

const respond = (body: object) => Object.assign(Response.json(null), { json: async () => body });
const range = (count: number) => Array.from({ length: count }, (_, at) => at);

interface Queue {
  /** The offsets that wait. */
  readonly waiting: number[];
  /** Whether all jobs have one key. */
  readonly isOrdered?: boolean;
  readonly alone?: number;
}

/** Runs a worker for ten seconds. A failed job comes again once. @returns each job's settlements */
async function run(queue: Queue, handle: BatchHandler, options: BatchOptions = {}) {
  const [calls, errors] = [[] as number[][], [] as string[]];
  const settled: Record<number, string[]> = {};
  const leased = new Set<number>();
  async function fetch(url: string, init: RequestInit) {
    const { receipts, max, mayBeOutage } = JSON.parse(`${init.body}`);
    const verb = url.split('/').at(-1)!;
    await sleep(5);
    if (verb !== 'receive') {
      for (const offset of verb === 'extend' ? [] : receipts) {
        const own = (settled[offset] ??= []);
        own.push(mayBeOutage ? 'spared' : verb);
        leased.delete(offset);
        if (verb === 'nack' && own.length === 1)
          setTimeout(() => queue.waiting.push(offset), 1_000);
      }
      return respond({ results: receipts.map(() => ({})) });
    }
    const room = queue.isOrdered && leased.size > 0 ? 0 : max;
    const at = queue.waiting.indexOf(queue.alone!);
    const messages = queue.waiting.splice(0, at < 0 ? room : at || 1).map((offset, index) => {
      leased.add(offset);
      const follows = (queue.isOrdered && index > 0) || undefined;
      const alone = offset === queue.alone || undefined;
      return {
        receipt: offset,
        partition: 0,
        offset,
        leaseSeconds: 30,
        deliveryCount: 1,
        follows,
        alone,
      };
    });
    if (messages.length === 0) await sleep(50);
    return respond({ messages });
  }
  const note = (error: unknown) => void errors.push(String(error));
  const worker = new Millrace({ fetch, logger: { warn: note, error: note } }).workBatches(
    'queue',
    (jobs, batch) => (calls.push(jobs.map(({ offset }) => offset)), handle(jobs, batch)),
    options,
  );
  await jest.advanceTimersByTimeAsync(10_000);
  void worker.close({ graceSeconds: 1 });
  await jest.runAllTimersAsync();
  await worker;
  const except = Object.entries(settled).filter(([, own]) => own.join() !== 'ack');
  return { calls, errors, leased: [...leased], except: Object.fromEntries(except) };
}

const failingAt =
  (bad: number, error: Error = new Error('It is bad.')): BatchHandler =>
  (jobs) => {
    if (jobs.some(({ offset }) => offset === bad)) throw error;
  };

describe('a worker of batches', () => {
  beforeEach(() => {
    jest.useFakeTimers({ now: 0 });
    jest.spyOn(performance, 'now').mockImplementation(() => jest.now());
  });
  afterEach(() => {
    jest.restoreAllMocks();
    jest.useRealTimers();
  });

  it.each([false, true])(
    'fills its batches, and acknowledges them (ordered: %s)',
    async (isOrdered) => {
      const { calls, ...rest } = await run({ waiting: range(7), isOrdered }, () => {}, {
        maxSize: 3,
      });
      expect(calls).toEqual([[0, 1, 2], [3, 4, 5], [6]]);
      expect(rest).toEqual({ errors: [], leased: [], except: {} });
    },
  );

  it('waits for more jobs, but only so long', async () => {
    const waiting = [0];
    setTimeout(() => waiting.push(1), 500);
    setTimeout(() => waiting.push(2), 1_500);
    const { calls } = await run({ waiting }, () => {}, { maxWaitSeconds: 1 });
    expect(calls).toEqual([[0, 1], [2]]);
  });

  it('halves a batch that throws, and blames a job only when it fails again after a success', async () => {
    const { calls, except, errors } = await run({ waiting: range(8) }, failingAt(2));
    expect(calls).toEqual([range(8), [0, 1, 2, 3], [0, 1], [2], [3, 4, 5, 6, 7], [2]]);
    expect(except).toEqual({ 2: ['spared', 'nack'] });
    expect(errors).toEqual([
      expect.stringContaining('halves: It is bad.'),
      'Error: It is bad.',
      'Error: It is bad.',
    ]);
  });

  it('blames no job while all fail, and gives most of them back untried', async () => {
    const { calls, except } = await run({ waiting: range(100) }, () =>
      Promise.reject(new Error('Down.')),
    );
    expect(new Set(Object.values(except).flat())).toEqual(new Set(['spared', 'release']));
    expect(calls.length).toBeLessThan(30);
  });

  it('still isolates a job after another has failed many times in a row', async () => {
    const waiting = [100];
    for (const at of [1, 2, 3, 4]) setTimeout(() => waiting.push(100), at * 1_500);
    setTimeout(() => waiting.push(...range(8)), 7_000);
    const { except } = await run({ waiting }, (jobs) => {
      if (jobs.some(({ offset }) => offset === 2 || offset === 100)) throw new Error('It is bad.');
    });
    expect([Object.keys(except), except[2]]).toEqual([
      ['2', '100'],
      ['spared', 'nack'],
    ]);
  });

  it('runs new jobs together, and before those that have failed', async () => {
    const waiting = [0];
    setTimeout(() => waiting.push(1, 0, 2), 3_000);
    const { calls } = await run({ waiting }, failingAt(0));
    expect(calls.slice(-2)).toEqual([[1, 2], [0]]);
  });

  it('delays only the job that a retry is about', async () => {
    const { except } = await run({ waiting: range(4) }, failingAt(1, new RetryMessage(9)));
    expect(except).toEqual({ 1: ['spared', 'nack'] });
  });

  it('logs an error that no job is left to carry', async () => {
    const { errors } = await run({ waiting: [0] }, (jobs, { fail }) => {
      fail(jobs[0]!, new RejectMessage('No.'));
      throw new Error('The flush has failed.');
    });
    expect(errors).toContain('Error: The flush has failed.');
  });

  it('rejects only the job that the verdict is about, but snoozes all', async () => {
    const rejected = await run({ waiting: range(4) }, failingAt(1, new RejectMessage('No.')));
    const snoozed = await run({ waiting: range(2) }, failingAt(1, new SnoozeMessage(9)));
    expect([rejected.except, snoozed.except]).toEqual([
      { 1: ['reject'] },
      { 0: ['release'], 1: ['release'] },
    ]);
  });

  it.each([
    [false, { 1: ['reject'] }],
    [true, { 1: ['reject'], 2: ['release'], 3: ['release'] }],
  ])(
    'fails a single job, which takes its followers back (ordered: %s)',
    async (isOrdered, expected) => {
      const { calls, except } = await run({ waiting: range(4), isOrdered }, (jobs, { fail }) =>
        fail(jobs[1]!, new RejectMessage('No.')),
      );
      expect([calls, except]).toEqual([[range(4)], expected]);
    },
  );

  it('halves a batch that outlasts its timeout, once its handler has ended', async () => {
    const steps: unknown[] = [];
    const handle: BatchHandler = async (jobs, { signal }) => {
      if (jobs.length > 1) await sleep(3_000);
      steps.push(signal.reason?.code ?? jobs[0]!.offset);
    };
    const { except } = await run({ waiting: range(2) }, handle, { timeoutSeconds: 1 });
    expect([except, steps]).toEqual([{}, ['CLIENT.HANDLER_TIMEOUT', 0, 1]]);
  });

  it('runs a job that may crash it with nothing beside it', async () => {
    let [running, beside] = [0, 0];
    const handle: BatchHandler = async (jobs) => {
      running += 1;
      await sleep(100);
      if (jobs[0]!.offset === 2) beside = running - 1;
      running -= 1;
    };
    const options = { concurrency: 3, maxWaitSeconds: 1 };
    const { calls } = await run({ waiting: range(5), alone: 2 }, handle, options);
    expect([calls, beside]).toEqual([[[0, 1], [2], [3, 4]], 0]);
  });

  it('leaves the jobs of a handler that outlasts the grace period to their leases', async () => {
    const { leased, except } = await run({ waiting: range(2) }, () => new Promise(() => {}));
    expect([leased, except]).toEqual([[0, 1], {}]);
  });

  it.each([{ maxSize: 1_001 }, { maxWaitSeconds: -1 }, { middleware: [] }])(
    'refuses %j',
    (options) =>
      expect(new Millrace().workBatches('queue', () => {}, options)).rejects.toMatchObject({
        code: 'CLIENT.ARGUMENT_INVALID',
      }),
  );
});

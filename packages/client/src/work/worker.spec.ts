import { jest } from '@jest/globals';
import { AsyncLocalStorage } from 'node:async_hooks';

import {
  Millrace,
  RejectMessage,
  RetryMessage,
  SnoozeMessage,
  type WorkHandler,
  type WorkOptions,
} from '../index.js';
import { abortable, sleep } from '../signals.js';
import { hang } from '../testing/responses.js';

const pass = (seconds: number) => jest.advanceTimersByTimeAsync(seconds * 1000);
const takes =
  (seconds: number): WorkHandler =>
  () =>
    sleep(seconds * 1000);
/** Stands for the status of an extension that succeeds, and whose job is cancelled. */
const CANCELLED = -1;
const hangs: WorkHandler = () => new Promise(() => {});
const wrapped = (cause: unknown) => new Error('The import failed.', { cause });
const problem = (status: number) => ({ status, code: `STATUS_${status}`, detail: '' });
const respond = (body: object, status = 200) =>
  Object.assign(Response.json(null, { status }), { json: async () => body });

/** Stands for synchronous work: the clock moves on, and no timer fires meanwhile. */
function block(seconds: number): void {
  const clock = jest.spyOn(performance, 'now');
  blockedMs += seconds * 1000;
  clock.mockImplementation(() => jest.now() - startedAt + blockedMs);
}
let [startedAt, blockedMs] = [0, 0];

/**
 * Starts a worker on a queue with a lease of 30 s. `statuses` has the failures of `receive` and of
 * settlements such as `ack a`. A message whose name ends with `!` is marked `alone`.
 * The status of `carry` is that of a `receive` with acks: 0 is silence, and 200 ignores the acks.
 */
function start(ready: string[], handler: WorkHandler, options: WorkOptions = {}, queueLease = 30) {
  const bodies: Record<string, unknown>[] = [];
  const [settlements, errors]: [string[], unknown[]] = [[], []];
  const statuses = new Map<string, number>();
  const requests: string[] = [];
  const announcements: object[] = [];
  const resultsOf = (verb: string, receipts: string[]) => {
    settlements.push(`${verb} ${receipts}`);
    return receipts
      .map((one) => statuses.get(`${verb} ${one}`))
      .map((status) =>
        status === CANCELLED
          ? { cancelled: true }
          : { problem: status ? problem(status) : undefined },
      );
  };
  const stop = new AbortController();
  async function fetch(url: string, init: RequestInit) {
    const verb = url.split('/').at(-1)!;
    const body = JSON.parse(init.body as string);
    const {
      max,
      receipts,
      ack,
      leaseSeconds = queueLease,
    } = body as {
      max: number;
      receipts: string[];
      ack?: string[];
      leaseSeconds?: number;
    };
    if (body.stopping && !('progress' in body)) {
      announcements.push(body);
      return respond({ results: receipts.map(() => ({})) });
    }
    requests.push([verb, max, ack ?? receipts].filter(Boolean).join(' '));
    // As behind a firewall, this Millrace takes results and nacks only on their own routes.
    if (verb === 'receive' && (body.results ?? body.nack)) return respond(problem(400), 400);
    if (verb !== 'receive') bodies.push(body);
    if (verb === 'ack' && 'progress' in body) return respond(problem(400), 400);
    if (body.delaySeconds > 604_800) return respond(problem(400), 400);
    if (statuses.has(verb)) return respond(problem(statuses.get(verb)!), statuses.get(verb));
    if (verb === 'receive') {
      const fault = ack && (statuses.get('carry') ?? statuses.get('ack'));
      if (fault === 0) await hang(init);
      if (fault && fault !== 200) return respond(problem(fault), fault);
      const results = ack && !fault ? resultsOf('ack', ack) : undefined;
      if (ready.length === 0 && !ack) await sleep(2_000);
      if (ready[0]?.startsWith('too-many'))
        return respond({
          messages: [],
          results,
          status: 'stalled',
          reason: ready.shift(),
          message: 'Full.',
        });
      const alone = ready[0]?.endsWith('!');
      const given = ready.splice(0, alone ? 1 : max);
      const messages = given.map((receipt) => ({ receipt, key: receipt[0], leaseSeconds, alone }));
      const maxResultBytes = statuses.get('maxResultBytes');
      return respond({ messages, results, maxResultBytes });
    }
    const results = resultsOf(verb, receipts);
    const first = results.every((result) => result.problem) ? results[0]!.problem : undefined;
    return respond({ ...first, results }, first?.status);
  }
  const worker = new Millrace({ fetch, onRetry() {} }).work('queue', handler, {
    concurrency: 2,
    signal: stop.signal,
    onError: (error) => errors.push(error),
    ...options,
  });
  const done = worker.catch((error: unknown) => error);
  async function drain() {
    stop.abort();
    await jest.runAllTimersAsync();
    return done;
  }
  return { ready, requests, settlements, bodies, announcements, errors, statuses, drain, worker };
}

describe('a worker', () => {
  beforeEach(() => {
    jest.useFakeTimers();
    [startedAt, blockedMs] = [jest.now(), 0];
  });
  afterEach(() => void jest.restoreAllMocks().useRealTimers());

  it('leases up to its concurrency, and extends until the end, whatever the wall clock says', async () => {
    const done = sleep(35_000);
    const worker = start(['a', 'b', 'c'], () => done);
    await pass(1);
    jest.setSystemTime(Date.now() + 3_600_000);
    await worker.drain();
    expect(worker.settlements).toEqual(['extend a,b', 'extend a,b', 'extend a,b', 'ack a,b']);
    expect(worker.errors).toEqual([]);
  });

  it('needs one request for each round of a backlog, and two timers for all messages', async () => {
    const timers: number[] = [];
    const worker = start([...'abcdef'], () => void timers.push(jest.getTimerCount()));
    worker.statuses.set('ack c', 409);
    await pass(1);
    expect(worker.requests).toEqual([
      'receive 2',
      'receive 2 a,b',
      'receive 2 c,d',
      'receive 2 e,f',
      'receive 2',
    ]);
    // One serves the leases, and one the timeouts.
    expect(timers).toEqual(Array(6).fill(2));
    expect(worker.errors).toMatchObject([{ status: 409 }]);
    await worker.drain();
  });

  it('asks only for the room of finished handlers, and keeps no ack for a slow one', async () => {
    const worker = start([...'abcd'], ({ receipt }) => sleep(receipt === 'a' ? 5_000 : 100));
    await pass(1);
    expect(worker.requests.slice(1, 4)).toEqual(['receive 1 b', 'receive 1 c', 'receive 1 d']);
    await worker.drain();
  });

  it('lets neither an ack wait for a long poll, nor the poll for the ack', async () => {
    const worker = start(['a'], takes(0.1));
    await pass(0.2);
    expect(worker.requests).toEqual(['receive 2', 'receive 1', 'ack a']);
    await worker.drain();
  });

  it.each([0, 200, 400, 404, 429])(
    'saves acks on their own route if the receive that carries them gets %i',
    async (status) => {
      const worker = start(['a', 'b'], ({ receipt }) => sleep(receipt === 'a' ? 100 : 200));
      worker.statuses.set('carry', status);
      await pass(0.7);
      expect(worker.requests[1]).toBe('receive 1 a');
      expect(worker.settlements.join().replaceAll('ack ', '')).toBe('a,b');
      expect(await worker.drain()).toEqual(
        status === 404 ? expect.objectContaining({ status }) : undefined,
      );
      expect(worker.errors).toEqual([]);
    },
  );

  it('gives a handler that asks late an aborted signal', async () => {
    const reasons: unknown[] = [];
    const handler: WorkHandler = async (_, lease) => {
      await sleep(9_000);
      reasons.push({ ...lease }.signal.reason);
    };
    const worker = start(['a'], handler, { timeoutSeconds: 5 });
    await pass(10);
    await worker.drain();
    expect(reasons).toMatchObject([{ code: 'CLIENT.HANDLER_TIMEOUT' }]);
    expect(worker.settlements).toEqual(['nack a']);
  });

  it('sends different errors in one request', async () => {
    const worker = start(['a', 'b'], ({ receipt }) => Promise.reject(new Error(receipt)));
    await pass(1);
    await worker.drain();
    expect(worker.bodies).toMatchObject([{ receipts: ['a', 'b'], reasons: ['a', 'b'] }]);
  });

  it('lets no handler inherit the asynchronous context of another', async () => {
    const tenant = new AsyncLocalStorage<string>();
    const inherited: unknown[] = [];
    const worker = start([...'abcd'], ({ receipt }) => {
      inherited.push(tenant.getStore());
      tenant.enterWith(receipt);
    });
    await pass(1);
    await worker.drain();
    tenant.disable();
    expect(inherited).toEqual(Array(4).fill(undefined));
  });

  it("aborts a cancelled job's signal within seconds, and keeps its long lease while it cleans up", async () => {
    let reason: unknown;
    const handler: WorkHandler = async (_, { signal }) => {
      await sleep(800_000, signal);
      reason = signal.reason;
      await sleep(250_000);
      throw new Error('Aborted.', { cause: reason });
    };
    const worker = start(['a'], handler, {}, 600);
    worker.statuses.set('extend a', CANCELLED);
    await pass(4);
    expect(reason).toMatchObject({ code: 'CLIENT.JOB_CANCELLED' });
    await pass(250);
    await worker.drain();
    expect(worker.settlements).toEqual(['extend a', 'extend a', 'nack a']);
    expect(worker.errors).toEqual([]);
  });

  it('reports a stall once, and again if it returns or has another reason', async () => {
    const stalls: string[] = [];
    const responses = ['too-many-a', 'too-many-a', 'too-many-b', 'm!', 'too-many-b'];
    const worker = start(responses, takes(1), {
      onStall: ({ reason, message }) => stalls.push(`${reason} ${message}`),
    });
    await pass(5);
    await worker.drain();
    expect(stalls).toEqual(['too-many-a Full.', 'too-many-b Full.', 'too-many-b Full.']);
  });

  it.each([
    [1, 'fails'],
    [2, 'works'],
  ])('reports an open circuit breaker %i times around a probe that %s', async (times, probe) => {
    const open = 'too-many-failures';
    const responses = [open, 'probe!'];
    const onStall = jest.fn();
    const handler = async () => {
      responses.push(open);
      if (probe === 'fails') throw new Error('The database is down.');
    };
    const worker = start(responses, handler, { onStall, concurrency: 1 });
    await pass(5);
    await worker.drain();
    expect([responses, onStall.mock.calls.length]).toEqual([[], times]);
  });

  it('releases messages that arrive while it stops', async () => {
    const ready: string[] = [];
    const worker = start(ready, takes(1));
    await pass(1);
    ready.push('a');
    await worker.drain();
    expect(worker.settlements).toEqual(['release a']);
  });

  it('repeats only the receipts that got 503, through a long outage', async () => {
    const done = sleep(1_000);
    const worker = start(['a', 'b'], () => done);
    worker.statuses.set('ack a', 409).set('ack b', 503).set('receive', 503);
    await pass(100);
    worker.statuses.clear();
    expect(worker.settlements.splice(0)[0]).toBe('ack a,b');
    expect(await worker.drain()).toBeUndefined();
    expect(worker.settlements).toEqual(['ack b']);
    expect(worker.errors).toMatchObject([{ status: 409 }]);
  });

  it.each([
    [409, 3],
    [503, 30],
  ])('aborts the handler whose extension gets %i after %i s', async (status, seconds) => {
    const signals: AbortSignal[] = [];
    const worker = start(['a', 'b'], async (_, { signal }) => {
      signals.push(signal);
      await sleep(60_000, signal);
      signal.throwIfAborted();
    });
    worker.statuses.set('extend a', status);
    await pass(seconds - 1);
    expect(signals[0]!.aborted).toBe(false);
    await pass(2);
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
    await worker.drain();
    expect(worker.errors).toMatchObject([{ code: 'CLIENT.LEASE_LOST' }]);
    expect(worker.settlements.filter((one) => !one.startsWith('extend'))).toEqual(['ack b']);
  });

  it('stops during an outage, and reports the unsaved result', async () => {
    const worker = start(['a'], takes(2));
    worker.statuses.set('ack', 503);
    await pass(1);
    await worker.drain();
    expect(worker.errors).toMatchObject([{ code: 'CLIENT.LEASE_LOST' }]);
  });

  it('finishes its handlers before it throws a lasting error', async () => {
    const worker = start(['a'], takes(5));
    worker.statuses.set('receive', 404);
    await pass(1);
    expect(await worker.drain()).toMatchObject({ status: 404 });
    expect(worker.settlements).toEqual(['ack a']);
  });

  it.each([
    [undefined, 600],
    [450, 450],
  ])(
    'with leaseSeconds %s extends by %i s if the queue says 600',
    async (leaseSeconds, seconds) => {
      const worker = start(['a'], takes(250), { leaseSeconds }, 600);
      await pass(1);
      await worker.drain();
      expect(worker.bodies).toEqual([
        { leaseSeconds: seconds, receipts: ['a'] },
        { receipts: ['a'] },
      ]);
    },
  );

  const refused = new Error('connect ECONNREFUSED');
  const circle = new Error('round');
  circle.cause = circle;
  it.each<[unknown, object]>([
    [new Error('No database.'), { reason: 'No database.' }],
    ['text', { reason: 'text' }],
    [undefined, { reason: 'undefined' }],
    [Object.create(null), { reason: 'The handler threw an error without a message.' }],
    [new AggregateError([refused]), { reason: 'AggregateError; caused by: connect ECONNREFUSED' }],
    [
      new TypeError('fetch failed', { cause: refused }),
      { reason: 'TypeError: fetch failed; caused by: connect ECONNREFUSED' },
    ],
    [circle, { reason: Array(4).fill('round').join('; caused by: ') }],
    [new Error('😀'.repeat(900)), { reason: `${'😀'.repeat(125)}…${'😀'.repeat(125)}` }],
    [
      new RetryMessage(59.5, 'Too many requests.'),
      { reason: 'Too many requests.', delaySeconds: 60 },
    ],
  ])('returns a message with the error of its handler (%#)', async (thrown, fields) => {
    const worker = start(['a'], () => Promise.reject(thrown));
    await pass(1);
    await worker.drain();
    expect(worker.settlements).toEqual(['nack a']);
    const stack = thrown instanceof Error ? expect.stringContaining('worker.spec.ts') : undefined;
    expect(worker.bodies).toEqual([{ ...fields, stack, receipts: ['a'] }]);
  });

  it('reports a delay that Millrace refuses, and returns the message without it', async () => {
    const worker = start(['a'], () => Promise.reject(new RetryMessage(1e9, 'Later.')));
    await pass(1);
    await worker.drain();
    expect(worker.bodies.at(-1)).toEqual({ reason: 'Later.', receipts: ['a'] });
    expect(worker.errors).toMatchObject([{ code: 'CLIENT.RETRY_REQUESTED' }, { status: 400 }]);
  });

  it.each<[string, WorkOptions, WorkHandler, number]>([
    ['hangs', { timeoutSeconds: 5 }, hangs, 5],
    ['returns at the abort', { timeoutSeconds: 5 }, (_, { signal }) => sleep(9_000, signal), 5],
    ['hangs, by default', {}, hangs, 900],
    ['hangs under a long lease', { leaseSeconds: 3_600 }, hangs, 3_600],
  ])('gives up a handler that %s, and can stop', async (_, options, handler, seconds) => {
    const worker = start(['a'], handler, options);
    await pass(1);
    await worker.drain();
    expect(worker.errors).toMatchObject([{ code: 'CLIENT.HANDLER_TIMEOUT' }]);
    expect(worker.settlements.at(-1)).toBe('nack a');
    expect(worker.bodies.at(-1)!['reason']).toContain(`within ${seconds} s`);
  });

  it.each<[string, WorkOptions]>([
    ['timeout', { timeoutSeconds: 5 }],
    ['lease', {}],
  ])('warns while a handler that has outlived its %s runs beside its key', async (_, options) => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    const worker = start(['a1'], ({ receipt }) => receipt === 'a1' && sleep(20_000), options);
    worker.statuses.set('extend a1', 409);
    for (const next of ['b1', 'a2', 'b2', 'a3']) {
      await pass(6);
      worker.ready.push(next);
    }
    await pass(3);
    await worker.drain();
    expect(worker.settlements).toContain('ack a3');
    expect(warn.mock.calls).toEqual([[expect.stringContaining('the key "a" still runs')]]);
  });

  it('runs nothing beside a message that is marked alone', async () => {
    const [ready, steps] = [['a'], [] as string[]];
    const handler: WorkHandler = async ({ receipt }) => {
      const saved = worker.settlements.filter((one) => one.startsWith('ack'));
      steps.push(`${receipt} after [${saved}]`);
      await sleep(40_000);
    };
    const worker = start(ready, handler, { concurrency: 8 });
    await pass(1);
    ready.push('b!', 'c');
    await pass(100);
    await worker.drain();
    expect(steps).toEqual(['a after []', 'b! after [ack a]', 'c after [ack a,ack b!]']);
    expect(worker.errors).toEqual([]);
  });

  it('releases a message that waits to run alone when it stops', async () => {
    const worker = start(['a'], takes(9));
    await pass(1);
    worker.ready.push('b!');
    await pass(2);
    await worker.drain();
    expect(worker.settlements).toEqual(['release b!', 'ack a']);
  });

  it('starts no handler on a lease that synchronous work has outlasted', async () => {
    const seen: [string, boolean][] = [];
    const worker = start(['a', 'b'], ({ receipt }, { signal }) => {
      block(31);
      seen.push([receipt, signal.aborted]);
    });
    await pass(1);
    await worker.drain();
    expect(seen).toEqual([['a', true]]);
    expect(worker.settlements).toEqual(['ack a']);
    expect(worker.errors).toMatchObject([
      { code: 'CLIENT.LEASE_LOST' },
      { code: 'CLIENT.LEASE_LOST' },
    ]);
  });

  it('extends the leases between synchronous handlers', async () => {
    const aborted: boolean[] = [];
    const handler: WorkHandler = (_, { signal }) => {
      block(1);
      aborted.push(signal.aborted);
    };
    const worker = start([...'abcdefgh'], handler, { concurrency: 8 }, 3);
    await pass(1);
    await worker.drain();
    expect(aborted).toEqual(Array(8).fill(false));
    expect(worker.errors).toEqual([]);
  });

  it.each([
    [undefined, ['extend a', 'ack a']],
    [409, ['extend a']],
  ])('asks Millrace before it trusts a lease from a long poll (%s)', async (status, expected) => {
    const handler = jest.fn();
    const worker = start([], handler, {}, 1);
    if (status) worker.statuses.set('extend a', status);
    await pass(1);
    worker.ready.push('a');
    await pass(2);
    await worker.drain();
    expect(worker.settlements).toEqual(expected);
    expect(handler).toHaveBeenCalledTimes(status ? 0 : 1);
  });

  it('gives a job back with its progress at the deadline, whatever error the abort causes', async () => {
    const seen: string[] = [];
    const { worker, requests, bodies } = start(['a'], async (_, { signal, stopping, progress }) => {
      await sleep(1e6, stopping);
      seen.push('stopping');
      await sleep(1e6, signal);
      seen.push(signal.reason.code);
      void progress({ row: 7 });
      throw new Error('canceled');
    });
    await pass(1);
    const closed = worker.close({ graceSeconds: 10 });
    await pass(9);
    expect(seen).toEqual(['stopping']);
    await pass(1.1);
    await closed;
    expect(seen).toEqual(['stopping', 'CLIENT.WORKER_STOPPED']);
    expect(requests.at(-1)).toBe('release a');
    expect(bodies.at(-1)).toEqual({ receipts: ['a'], progress: { row: 7 } });
    expect(jest.getTimerCount()).toBe(0);
  });

  it('counts a failure before the deadline, but not the reason of `stopping`', async () => {
    const { drain, settlements, errors } = start(['a', 'b'], async ({ key }, { stopping }) => {
      if (key === 'a') await abortable(new Promise(() => {}), stopping);
      await sleep(5_000);
      throw new Error('No funds.');
    });
    await pass(1);
    await drain();
    expect(settlements).toEqual(['release a', 'nack b']);
    expect(errors).toMatchObject([{ message: 'No funds.' }]);
  });

  it.each<[string, (reason: unknown) => unknown]>([
    ['deep among the causes', (reason) => wrapped(wrapped(wrapped(wrapped(wrapped(reason)))))],
    ['in an AggregateError', (reason) => wrapped(new AggregateError([new Error('No.'), reason]))],
    ['replaced by an AbortError', () => wrapped(new DOMException('Aborted.', 'AbortError'))],
    ['replaced by a code', () => Object.assign(new Error('canceled'), { code: 'ERR_CANCELED' })],
    ['replaced by a class', () => new (class APIUserAbortError extends Error {})()],
  ])('gives a job back if the abort of `stopping` is %s', async (_, errorOf) => {
    const { drain, settlements, errors } = start(['a'], async (_job, { stopping }) => {
      await sleep(1e6, stopping);
      throw errorOf(stopping.reason);
    });
    await pass(1);
    await drain();
    expect([settlements, errors]).toEqual([['release a'], []]);
  });

  it('counts an abort error before a stop, and a circle of causes during one', async () => {
    const { drain, settlements } = start(['a', 'b'], async ({ key }, { stopping }) => {
      if (key === 'a') throw new DOMException('Aborted.', 'AbortError');
      await sleep(1e6, stopping);
      const error = new Error('No funds.');
      throw Object.assign(error, { cause: error });
    });
    await pass(1);
    await drain();
    expect(settlements).toEqual(['nack a', 'nack b']);
  });

  it('announces its stop at once, because the process may be killed before any deadline', async () => {
    const { worker, announcements, drain } = start(['a', 'b'], takes(5));
    await pass(1);
    void worker.close();
    await pass(0.1);
    expect(announcements).toEqual([{ receipts: ['a', 'b'], leaseSeconds: 30, stopping: true }]);
    await drain();
  });

  it('reports a rejection during a stop, and an error that only sounds like an abort', async () => {
    const { drain, settlements } = start(['a', 'b'], async ({ key }, { stopping }) => {
      await sleep(1e6, stopping);
      if (key === 'a') throw new RejectMessage('Too late.', { cause: stopping.reason });
      throw new (class OrderCancelledError extends Error {})();
    });
    await pass(1);
    await drain();
    expect(settlements.toSorted()).toEqual(['nack b', 'reject a']);
  });

  it.each([['a'], ['a', 'b']])('keeps its deadline while a poll is silent (%#)', async (...ids) => {
    const fetch = (_: string, init: RequestInit) => hang(init);
    const worker = new Millrace({ fetch }).work(ids, hangs);
    const closed = jest.fn();
    await pass(1);
    void worker.close({ graceSeconds: 1 }).then(closed);
    await pass(3.1);
    expect([closed.mock.calls.length, jest.getTimerCount()]).toEqual([1, 0]);
  });

  it('lets the lease of a handler that ignores the deadline run out', async () => {
    const { worker, settlements, errors } = start(['a', 'b'], ({ key }) =>
      sleep(key === 'a' ? 60_000 : 3_000),
    );
    await pass(1);
    const closed = worker.close({ graceSeconds: 1 });
    await pass(3.1);
    await closed;
    await pass(100);
    expect(settlements).toEqual(['ack b']);
    expect(errors).toMatchObject([{ code: 'CLIENT.LEASE_LOST' }]);
  });

  it('keeps its deadline while Millrace saves nothing', async () => {
    const { worker, statuses, errors } = start(['a'], takes(2));
    statuses.set('ack', 503);
    await pass(1);
    void worker.close({ graceSeconds: 3 });
    await pass(5.1);
    expect(errors).toMatchObject([{ code: 'CLIENT.LEASE_LOST' }]);
    await worker;
  });

  it('snoozes without an error, and rejects with the stack of the cause', async () => {
    const cause = new TypeError('No such column.');
    const { drain, settlements, bodies, errors } = start(['a', 'b'], ({ key }, { progress }) => {
      if (key === 'b') throw new RejectMessage('A bad file.', { cause });
      void progress('polled');
      throw new SnoozeMessage(30);
    });
    await pass(1);
    await drain();
    expect(settlements).toEqual(['release a', 'reject b']);
    expect(bodies).toMatchObject([
      { delaySeconds: 30, progress: 'polled' },
      { stack: expect.stringContaining('Caused by: TypeError: No such column.\n    at ') },
    ]);
    expect(errors).toMatchObject([{ cause }]);
  });

  it('returns a promise for progress, whose `catch` alone sends nothing early', async () => {
    const seen: unknown[] = [];
    const { drain, bodies } = start(['a'], async (_, { progress }) => {
      seen.push(progress(1).catch(() => 'failed') instanceof Promise);
      await sleep(10);
      seen.push(await progress(2).catch(() => 'failed'), await progress(3).finally(() => {}));
    });
    await pass(0.1);
    await drain();
    expect(seen).toEqual([true, true, true]);
    expect(bodies.flatMap(({ progress }) => progress ?? [])).toEqual([2, 3]);
  });

  it('repeats an ack with its result alone if an older server refuses its progress', async () => {
    const ready: string[] = [];
    const { drain, statuses, bodies, errors } = start(ready, (_, { progress }) => {
      void progress(100);
      return 'done';
    });
    statuses.set('maxResultBytes', 1_000);
    ready.push('a');
    await pass(3);
    await drain();
    const ack = { receipts: ['a'], results: [{ value: 'done' }] };
    expect([bodies, errors]).toEqual([[{ ...ack, progress: 100 }, ack], []]);
  });

  it('leaves progress that is stored out of the ack', async () => {
    const ready: string[] = [];
    const { drain, statuses, bodies } = start(ready, async (_, { progress }) => {
      await progress({ page: 9 });
    });
    statuses.set('maxResultBytes', 1_000);
    ready.push('a');
    await pass(3);
    await drain();
    expect(bodies.flatMap(({ progress }) => progress ?? [])).toEqual([{ page: 9 }]);
  });

  it('sends awaited progress at once, and says whether it is stored', async () => {
    const stored: boolean[] = [];
    const { drain, statuses, bodies } = start(['a'], async (_, { progress }) => {
      for (const value of [1, 'x'.repeat(2_000), 2]) stored.push(await progress(value));
      statuses.set('extend a', 503);
      stored.push(await progress(3));
      statuses.set('extend a', 409);
      stored.push(await progress(4), await progress(5));
    });
    await pass(0.1);
    expect(stored).toEqual([true, false, true]);
    await pass(3);
    expect(stored).toHaveLength(3);
    statuses.clear();
    await drain();
    expect(stored.slice(3)).toEqual([true, false, false]);
    expect([...new Set(bodies.flatMap(({ progress }) => progress ?? []))]).toEqual([1, 2, 3, 4]);
  });
});

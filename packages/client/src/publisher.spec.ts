import { jest } from '@jest/globals';
import { AsyncLocalStorage } from 'node:async_hooks';
import { runInNewContext } from 'node:vm';

import { Millrace, type CloudEvent, type MillraceOptions, type Retry } from './index.js';
import { outbox } from './outbox.js';
import { hang, problem, refuse } from './testing/responses.js';

type Answer = (init: RequestInit) => Response | Promise<Response>;

/** A client whose server gives these answers, and then accepts everything. */
function setUp(answers: Answer[] = [], options: MillraceOptions = {}) {
  const sent: CloudEvent[][] = [];
  const retries: Retry[] = [];
  const millrace = new Millrace({
    onRetry: (retry) => retries.push(retry),
    fetch: async (_, init) => {
      sent.push(JSON.parse(init.body as string));
      return answers.shift()?.(init) ?? Response.json({ events: sent.at(-1) });
    },
    ...options,
  });
  const publish = (id: string, signal?: AbortSignal) =>
    millrace.publish('t', { id }, { signal }).then(
      (stored) => stored.id,
      (error) => `${error.code} ${error.mayBeStored}`,
    );
  const publishAll = (ids: string) => finish([...ids].map((id) => publish(id)));
  const batches = () => sent.map((events) => events.map(({ id }) => id).join(''));
  return { millrace, sent, retries, publish, publishAll, batches };
}

const finish = async <T>(calls: Promise<T>[]) =>
  (await Promise.all([Promise.all(calls), jest.runAllTimersAsync()]))[0];

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask'] }));
afterEach(() => void jest.useRealTimers());

describe('publish', () => {
  it('holds back only the tenant that is over its rate, and keeps its order', async () => {
    const overRate = () =>
      problem(429, 'INGEST.TENANT_RATE_EXCEEDED', { tenant: 'slow' }, { 'retry-after': '60' });
    const { millrace, batches } = setUp([overRate]);
    const publish = (id: string, tenant: string) => millrace.publish('t', { id, tenant });
    const calls = [publish('a', 'slow'), publish('b', 'fast')];
    await jest.advanceTimersByTimeAsync(1_000);
    calls.push(publish('c', 'slow'), publish('d', 'fast'));
    await finish(calls);
    expect(batches()).toEqual(['ab', 'b', 'd', 'ac']);
  });

  it('sends the same id and data after refusals, silence and the errors of a proxy', async () => {
    const { millrace, sent, retries } = setUp([
      refuse,
      hang,
      () => new Response('<p>', { status: 502 }),
    ]);
    const data = { n: 1 };
    const call = millrace.publish('t', { data });
    data.n = 2;
    const [stored] = await finish([call]);
    expect(sent).toMatchObject(
      Array.from({ length: 4 }, () => [{ id: stored!.id, data: { n: 1 } }]),
    );
    expect(retries.map(({ attempt }) => attempt)).toEqual([1, 2, 3]);
  });

  it('gives an event with an idempotency key its own request without an id, the same for each attempt and call', async () => {
    const requests: unknown[] = [];
    const noting =
      (answer: Answer): Answer =>
      (init) => {
        requests.push([new Headers(init.headers).get('idempotency-key'), init.body]);
        return answer(init);
      };
    const accept = noting(({ body }) => Response.json({ events: JSON.parse(body as string) }));
    const { millrace, publish, batches } = setUp([accept, noting(hang), accept, accept, accept]);
    const click = () => millrace.publish('t', { data: 1 }, { idempotencyKey: 'K' });
    await finish<unknown>([
      publish('a'),
      publish('b'),
      click(),
      click(),
      publish('c'),
      publish('d'),
    ]);
    expect(batches()).toEqual(['ab', '', '', '', 'cd']);
    const [plain, keyed] = [
      [null, expect.any(String)],
      ['K', (requests[1] as string[])[1]],
    ];
    expect(requests).toEqual([plain, keyed, keyed, keyed, plain]);
  });

  it.each(['', 'a b', 'ü', 'a\n', 7, null])('rejects the idempotency key %j', async (key) => {
    const call = setUp().millrace.publish('t', {}, { idempotencyKey: key as string });
    await expect(call).rejects.toMatchObject({ code: 'CLIENT.ARGUMENT_INVALID' });
  });

  it("sends another realm's Uint8Array as bytes", async () => {
    const { millrace, sent } = setUp();
    await finish([millrace.publish('t', { data: runInNewContext('Uint8Array.of(1, 2, 3)') })]);
    expect(sent).toMatchObject([[{ data_base64: 'AQID' }]]);
  });

  it('repeats only the failed events, after Retry-After and before later ones', async () => {
    const events = [
      { id: 'a' },
      { error: { code: 'LOG.UNAVAILABLE' } },
      { error: { code: 'LOG.RECORD_TOO_LARGE' } },
    ];
    const { publish, batches } = setUp([
      () => problem(503, 'INGEST.PARTLY_STORED', { events }, { 'retry-after': '9' }),
    ]);
    const calls = [publish('a'), publish('b'), publish('c')];
    await jest.advanceTimersByTimeAsync(1);
    calls.push(publish('d'));
    await jest.advanceTimersByTimeAsync(8_900);
    expect(batches()).toEqual(['abc']);
    expect(await finish(calls)).toEqual(['a', 'b', 'INGEST.EVENT_TOO_LARGE false', 'd']);
    expect(batches()).toEqual(['abc', 'bd']);
  });

  it.each(['DATABASE.UNAVAILABLE', 'INGEST.REPEAT_UNDECIDED'])(
    'repeats an event after %s',
    async (code) => {
      const events = [{ id: 'a', duplicate: true }, { error: { code } }];
      const { publishAll, batches } = setUp([
        () => problem(503, 'INGEST.PARTLY_STORED', { events }),
      ]);
      expect(await publishAll('ab')).toEqual(['a', 'b']);
      expect(batches()).toEqual(['ab', 'b']);
    },
  );

  it('gathers callers into one request again after they have come apart', async () => {
    const { publish, batches } = setUp();
    const caller = async (id: string, lateBySteps: number) => {
      for (let step = 0; step < lateBySteps; step += 1) await Promise.resolve();
      for (let round = 0; round < 3; round += 1) await publish(id);
    };
    await finish([caller('a', 0), caller('b', 2)]);
    expect(batches()).toEqual(['a', 'ba', 'ba', 'b']);
  });

  it('bounds batches in count and in bytes', async () => {
    const { millrace, publishAll, sent } = setUp();
    await publishAll('a'.repeat(1001));
    await finish([1, 2, 3].map(() => millrace.publish('t', { data: 'ü'.repeat(100_000) })));
    expect(sent.map(({ length }) => length)).toEqual([1000, 1, 2, 1]);
  });

  it.each([400, 413])('halves a batch until it finds the cause of a %i', async (status) => {
    const { publishAll, batches } = setUp(Array(3).fill(() => new Response('', { status })));
    expect(await publishAll('abcd')).toEqual(['CLIENT.UNEXPECTED_RESPONSE false', ...'bcd']);
    expect(batches().slice(0, 3)).toEqual(['abcd', 'ab', 'a']);
  });

  it.each<[string, Answer[]]>([
    ['AUTH.KEY_INVALID false', [refuse, () => problem(401, 'AUTH.KEY_INVALID')]],
    ['AUTH.KEY_INVALID true', [hang, () => problem(401, 'AUTH.KEY_INVALID')]],
    ['CLIENT.UNEXPECTED_RESPONSE true', [() => Response.json({})]],
  ])('says whether any attempt may have stored the event: %s', async (result, answers) => {
    expect(await setUp(answers).publishAll('ab')).toEqual([result, result]);
  });

  it('drops aborted events and goes on with the others', async () => {
    const { publish, batches } = setUp([hang]);
    const stop = new AbortController();
    const calls = [publish('a', stop.signal), publish('b')];
    await jest.advanceTimersByTimeAsync(1);
    calls.push(publish('c', stop.signal));
    stop.abort();
    expect(await finish(calls)).toEqual(['CLIENT.ABORTED true', 'b', 'CLIENT.ABORTED false']);
    expect(batches()).toEqual(['ab', 'b']);
  });

  it.each([hang, refuse])('leaves no timer when the last call is aborted', async (answer) => {
    const stop = new AbortController();
    void setUp([answer]).publish('a', stop.signal);
    await jest.advanceTimersByTimeAsync(1);
    stop.abort();
    await jest.advanceTimersByTimeAsync(1);
    expect(jest.getTimerCount()).toBe(0);
  });

  it('rejects events while its memory is full', async () => {
    const { publishAll } = setUp([], { maxPendingBytes: 1_200 });
    expect(await publishAll('abc')).toEqual(['a', 'b', 'CLIENT.BUFFER_FULL false']);
    expect(await publishAll('de')).toEqual(['d', 'e']);
  });

  it.each<object>([
    { total: 1 },
    { data: 1n },
    { data: new ArrayBuffer(1) },
    { data: new Map([['total', 1]]) },
    { data: Promise.resolve(1) },
    { extensions: { id: 'x' } },
    { time: new Date(NaN) },
  ])('rejects an event that it cannot send whole: %#', async (event) => {
    await expect(setUp().millrace.publish('t', event)).rejects.toMatchObject({
      code: 'CLIENT.EVENT_INVALID',
    });
  });

  it('spells an unknown field as an extension', async () => {
    const event: object = { orderId: 60 };
    await expect(setUp().millrace.publish('t', event)).rejects.toThrow('as "orderid"');
  });

  it('warns about retries by default, but not about each', async () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    await setUp([refuse, refuse], { onRetry: undefined }).publishAll('a');
    expect(warn.mock.calls).toEqual([[expect.stringContaining('ECONNREFUSED')]]);
    warn.mockRestore();
  });
});

describe('schedule', () => {
  function setUpScheduler(isAway: (attempt: number) => boolean) {
    const requests: string[] = [];
    const fetch = async (url: string, { body }: RequestInit) => {
      const events = (JSON.parse(body as string) as CloudEvent[]).map(({ id }) => ({
        id,
        error: null,
      }));
      const route = decodeURIComponent(url.split('/').at(-1)!);
      const attempt = requests.push(`${events.map(({ id }) => id).join('')} ${route}`);
      return route !== 'events' && isAway(attempt) ? refuse() : Response.json({ events });
    };
    return { requests, millrace: setUp([], { fetch }).millrace };
  }

  it('keeps the order of the calls through a retry, and shares a request only for one time', async () => {
    const { millrace, requests } = setUpScheduler((attempt) => attempt === 1);
    const times = [
      { delaySeconds: 0 },
      { delaySeconds: 0 },
      { delaySeconds: 9 },
      { publishAt: new Date(0) },
      { publishAt: new Date(0) },
      { publishAt: '2030-01-01T00:00:00+01:00' },
    ];
    const results = await finish(
      times.map((time, n) => millrace.schedule('t', { id: `${n}` }, time)),
    );
    expect(results.map(({ id }) => id).join('')).toBe('012345');
    expect(requests).toEqual([
      '01 scheduled-events?delaySeconds=0',
      '01 scheduled-events?delaySeconds=0',
      '2 scheduled-events?delaySeconds=9',
      '34 scheduled-events?publishAt=1970-01-01T00:00:00.000Z',
      '5 scheduled-events?publishAt=2030-01-01T00:00:00+01:00',
    ]);
  });

  it('does not hold up publishing while the scheduler is away', async () => {
    const { millrace } = setUpScheduler(() => true);
    const stop = new AbortController();
    const later = millrace.schedule('t', {}, { delaySeconds: 1, signal: stop.signal });
    const now = millrace.publish('t', { id: 'now' }).finally(() => stop.abort());
    expect(await finish<unknown>([now, later.catch(({ code }) => code)])).toMatchObject([
      { id: 'now' },
      'CLIENT.ABORTED',
    ]);
  });

  it.each<object>([
    {},
    { publishAt: new Date(NaN) },
    { publishAt: null },
    { delaySeconds: '1' },
    { publishAt: new Date(0), delaySeconds: 0 },
  ])('rejects the time %j', async (time) => {
    await expect(setUp().millrace.schedule('t', {}, time as never)).rejects.toMatchObject({
      code: 'CLIENT.ARGUMENT_INVALID',
    });
  });
});

describe('request', () => {
  it("retries a PUT but no POST, under the address's path", async () => {
    const urls: string[] = [];
    const fetch = async (url: string) => (urls.push(url) === 2 ? Response.json({}) : refuse());
    const { millrace } = setUp([], { url: 'http://proxy/mr/', fetch });
    await finish([millrace.request('PUT', '/v1/topics/{topic}', { params: { topic: 'a/b' } })]);
    await expect(millrace.request('POST', '/v1/keys')).rejects.toThrow('ECONNREFUSED');
    expect(urls.slice(1)).toEqual(['http://proxy/mr/v1/topics/a%2Fb', 'http://proxy/mr/v1/keys']);
  });
});

describe('the trace of an event', () => {
  const trace = new AsyncLocalStorage<string>();
  const registry = Symbol.for('opentelemetry.js.api.1');
  type Setter = { set(carrier: object, name: string, value: string): void };
  const inject = (active: string | undefined, carrier: object, setter: Setter) =>
    active && setter.set(carrier, 'traceparent', active);

  beforeEach(() => {
    const context = { active: () => trace.getStore() };
    Reflect.set(globalThis, registry, { context, propagation: { inject } });
  });
  afterEach(() => {
    Reflect.deleteProperty(globalThis, registry);
    trace.disable();
  });

  it("is that of its own call, and a shared request has no caller's", async () => {
    const requests: unknown[] = [];
    const answer: Answer = ({ body }) => {
      requests.push(trace.getStore());
      return Response.json({ events: JSON.parse(body as string) });
    };
    const { millrace, sent, publish } = setUp([answer, answer]);
    const ids = [...'0123456789'];
    await finish<unknown>([
      ...ids.map((id) => trace.run(id, () => publish(id))),
      publish('untraced'),
      trace.run('x', () => millrace.publish('t', { extensions: { traceparent: 'own' } })),
    ]);
    await finish([trace.run('alone', () => publish('a'))]);
    expect(sent[0]!.map((event) => event['traceparent'])).toEqual([...ids, undefined, 'own']);
    expect(requests).toEqual([undefined, 'alone']);
  });

  it("is that of the outbox's add, and never that of its relay", async () => {
    const { millrace, sent } = setUp();
    const rows: object[] = [];
    const query = async (_: string, [topic, key, event]: unknown[] = []) =>
      rows.push({ position: `${rows.length}`, topic, key, event });
    const stop = new AbortController();
    const takeOnce = async () => {
      if (rows.length === 0) stop.abort();
      return rows.splice(0);
    };
    const box = outbox({ query: takeOnce }, millrace);
    await trace.run('request', () => box.add({ query }, 't', {}));
    await box.add({ query }, 't', {});
    await finish([trace.run('relay', () => box.relay({ signal: stop.signal }))]);
    expect(sent.flat().map((event) => event['traceparent'])).toEqual(['request', undefined]);
  });
});

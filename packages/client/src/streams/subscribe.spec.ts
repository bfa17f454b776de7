import { jest } from '@jest/globals';

import { Millrace, type Message } from '../index.js';
import { ndjson, problem, refuse } from '../testing/responses.js';

const events = (ids: string) =>
  [...ids].map((id) => `${JSON.stringify({ cursor: id, event: { id } })}\n`).join('');
const control = (name: string, cursor: string, reason?: string) =>
  `${JSON.stringify({ control: name, cursor, reason })}\n`;
const pass = (ms: number) => jest.advanceTimersByTimeAsync(ms);

/** A client whose server sends one text per connection. `log` lists what the server sees. */
function setUp(texts: string[], commits: (() => Response | Promise<Response>)[] = []) {
  const log: string[] = [];
  const fetch = async (url: string, init: RequestInit) => {
    if (init.method === 'POST') {
      log.push(`commit ${JSON.parse(init.body as string).cursor}`);
      return commits.shift()?.() ?? Response.json({});
    }
    log.push(
      `open ${new Headers(init.headers).get('last-event-id') ?? new URL(url).search}`.trim(),
    );
    init.signal!.addEventListener('abort', () => log.push('close'));
    return ndjson(texts.shift() ?? '', init);
  };
  return { millrace: new Millrace({ fetch, onRetry: () => {} }), log };
}

async function idsOf(loop: AsyncIterable<Message>, last?: string, handlerMs = 0) {
  let ids = '';
  for await (const { event } of loop) {
    ids += event.id;
    if (handlerMs > 0) await pass(handlerMs);
    if (event.id === last) break;
  }
  return ids;
}

let warnings: string[];
beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask'] });
  warnings = [];
  jest.spyOn(console, 'warn').mockImplementation((text) => void warnings.push(text));
});
afterEach(() => void jest.useRealTimers().restoreAllMocks());

describe('subscribe', () => {
  it('commits before it closes, but not the event in hand', async () => {
    const { millrace, log } = setUp([events('abc') + control('heartbeat', 'h')]);
    await idsOf(millrace.subscribe('s'), 'c');
    expect(log).toEqual(['open', 'commit b', 'close']);
    expect(jest.getTimerCount()).toBe(0);
  });

  it('calls a handler in turn, and rejects with its error without committing that event', async () => {
    const { millrace, log } = setUp([events('abc')]);
    const handling = millrace.subscribe('s', async ({ event }) => {
      if (event.id === 'b') throw new Error('failed');
    });
    await expect(handling).rejects.toThrow('failed');
    expect(log).toEqual(['open', 'commit a', 'close']);
  });

  it('commits before it closes when the signal aborts a quiet stream', async () => {
    const { millrace, log } = setUp([events('ab')]);
    const stop = new AbortController();
    const ids = idsOf(millrace.subscribe('s', { signal: stop.signal }));
    await pass(1);
    stop.abort();
    expect(await ids).toBe('ab');
    expect(log).toEqual(['open', 'commit b', 'close']);
  });

  it('commits on a quiet stream, and replaces a connection that died within a line', async () => {
    const { millrace, log } = setUp([`${events('üb')}{"cur`, events('c')], [refuse]);
    const ids = idsOf(millrace.subscribe('s'), 'c');
    await pass(41_000);
    expect(await ids).toBe('übc');
    expect(log).toEqual(['open', 'commit b', 'commit b', 'close', 'open b', 'close']);
  });

  it('does not take a slow handler for a dead connection', async () => {
    const { millrace, log } = setUp([events('abc')]);
    await idsOf(millrace.subscribe('s'), 'c', 100_000);
    expect(log).toEqual(['open', 'commit a', 'commit b', 'close']);
  });

  it('drops its buffered events when it has lost partitions', async () => {
    const lost = () => problem(409, 'STREAMS.LEASE_LOST');
    const { millrace, log } = setUp(
      [events('abcd'), control('assigned', 'w') + events('xy')],
      [lost],
    );
    expect(await idsOf(millrace.subscribe('s'), 'y', 1_000)).toBe('abxy');
    expect(log.slice(0, 4)).toEqual(['open', 'commit a', 'open b', 'close']);
  });

  it('ends with a warning if the last commit fails', async () => {
    const ids = idsOf(setUp([events('ab')], Array(99).fill(refuse)).millrace.subscribe('s'), 'b');
    await pass(5_001);
    await ids;
    expect(warnings).toEqual([expect.stringContaining('may come again')]);
  });

  it('warns about a gap, and throws at the end of the stream', async () => {
    const { millrace } = setUp([control('gap', 'g', 'expired') + control('end', 'g', 'deleted')]);
    await expect(idsOf(millrace.subscribe('s'))).rejects.toThrow('deleted');
    expect(warnings).toEqual([expect.stringContaining('expired')]);
  });

  it('does not commit a gap whose callback throws', async () => {
    const { millrace, log } = setUp([events('a') + control('gap', 'g')]);
    const onGap = () => Promise.reject(new Error('stop'));
    await expect(idsOf(millrace.subscribe('s', { onGap }))).rejects.toThrow('stop');
    expect(log).toEqual(['open', 'commit a', 'close']);
  });
});

describe('watch', () => {
  it('resumes with a new token, even if getting one fails at first', async () => {
    const { millrace, log } = setUp([events('a') + control('end', 'e', 'expired'), events('b')]);
    let calls = 0;
    const token = () => (++calls === 2 ? refuse() : `t${calls}`);
    const ids = idsOf(millrace.watch('s', { token, from: 'earliest' }), 'b');
    await pass(1_000);
    expect(await ids).toBe('ab');
    expect(log).toEqual([
      'open ?access_token=t1&from=earliest',
      'close',
      'open ?access_token=t3&cursor=e',
      'close',
    ]);
  });
});

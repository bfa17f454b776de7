import { jest } from '@jest/globals';

import { Millrace } from '../index.js';
import { nextTurn } from '../signals.js';

interface Body {
  waits: { id: string; offset: number }[];
  waitSeconds: number;
}

const at = (offset: number) => ({ topic: 't', partition: 0, offset });
const subscription = { id: 'mail', kind: 'queue', status: 'paused' };
const never = new Promise<never>(() => {});

const answer = ({ id }: { id: string }, ...states: string[]) => ({
  id,
  finished: !states.includes('waiting'),
  outcomes: states.map((state) => ({ subscription, state, finished: state !== 'waiting' })),
});

function serving(respond: (body: Body, count: number) => object[] | Response | typeof never) {
  const requests: (Body & { signal: AbortSignal })[] = [];
  const millrace = new Millrace({
    apiKey: 'key',
    onRetry() {},
    async fetch(_, init) {
      const body = JSON.parse(init!.body as string);
      const data = await respond(body, requests.push({ ...body, signal: init!.signal }));
      return data instanceof Response ? data : Response.json({ data });
    },
  });
  return { millrace, requests };
}

describe('waitFor', () => {
  it('asks again through a restart, under the same id', async () => {
    const { millrace, requests } = serving(
      ({ waits }, count) =>
        [[], new Response('', { status: 503 }), [answer(waits[0]!, 'completed')]][count - 1]!,
    );
    expect(await millrace.waitFor(at(0))).toMatchObject({ handled: true });
    expect(requests[2]!.waits).toEqual(requests[0]!.waits);
  });

  it('is not handled if one outcome is a failure, or if nothing matches', async () => {
    const { millrace } = serving(({ waits }) => [
      answer(waits[0]!, 'completed', 'skipped'),
      answer(waits[1]!),
    ]);
    expect(await Promise.all([0, 1].map((offset) => millrace.waitFor(at(offset))))).toMatchObject([
      { handled: false },
      { handled: false, error: { message: expect.stringContaining('only watched') }, outcomes: [] },
    ]);
  });

  it('gathers calls, lets a later one pass them, and ends a request with its last call', async () => {
    const { millrace, requests } = serving(({ waits }) =>
      waits.length > 1 ? never : [answer(waits[0]!, 'completed')],
    );
    const stop = new AbortController();
    const stuck = Array.from({ length: 500 }, (_, n) =>
      millrace.waitFor(at(n), { signal: stop.signal }),
    );
    await nextTurn();
    await millrace.waitFor(at(500));
    stop.abort();
    await Promise.allSettled(stuck);
    expect(requests.map(({ waits, signal }) => [waits.length, signal.aborted])).toEqual([
      [250, true],
      [250, true],
      [1, false],
    ]);
  });

  it('fails or retries each call alone', async () => {
    const problems = [404, 429].map((status) => ({ status, code: `E${status}`, detail: '' }));
    const { millrace } = serving(({ waits }, count) =>
      waits.map((wait) => ({
        ...answer(wait, 'completed'),
        problem: count === 1 ? problems[wait.offset] : undefined,
      })),
    );
    const calls = [0, 1, 2, -1].map((n) =>
      millrace.waitFor(at(n)).then(
        ({ handled }) => handled,
        ({ code }) => code,
      ),
    );
    expect(await Promise.all(calls)).toEqual(['E404', true, true, 'CLIENT.ARGUMENT_INVALID']);
  });

  it.each([0, 0.01])('says what is unfinished after %d s', async (timeoutSeconds) => {
    const { millrace } = serving(({ waits, waitSeconds }) =>
      waitSeconds ? never : [answer(waits[0]!, 'waiting')],
    );
    await expect(millrace.waitFor(at(0), { timeoutSeconds })).rejects.toMatchObject({
      code: 'CLIENT.WAIT_TIMEOUT',
      message: expect.stringContaining('In the queue mail, it is waiting (paused).'),
    });
  });

  it('keeps waits apart if Math.random is replaced', async () => {
    const { millrace, requests } = serving(({ waits }) => waits.map((wait) => answer(wait)));
    const random = jest.spyOn(Math, 'random').mockReturnValue(0.5);
    const calls = [0, 1].map((offset) => millrace.waitFor(at(offset)));
    random.mockRestore();
    await Promise.race(calls);
    expect(new Set(requests[0]!.waits.map(({ id }) => id)).size).toBe(2);
  });

  it('ends its wait before the last look', async () => {
    let hasLeft = false;
    const { millrace, requests } = serving(({ waits, waitSeconds }) => {
      hasLeft = requests.every((each) => each.waitSeconds === 0 || each.signal.aborted);
      return waitSeconds ? never : [answer(waits[0]!)];
    });
    await millrace.waitFor(at(0), { timeoutSeconds: 0.05 });
    expect(hasLeft).toBe(true);
  });
});

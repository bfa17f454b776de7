import { Millrace, type WaitOptions } from './index.js';
import { nextTurn } from './signals.js';

const page = (state: string, nextCursor: string | null = null) => {
  const subscription = { id: 'mail', kind: 'queue', status: 'paused' };
  const data = [{ subscription, match: {}, state, finished: state !== 'pending' }];
  return Response.json({ data, nextCursor });
};

function waitFor(responses: Response[], options?: WaitOptions) {
  const millrace = new Millrace({
    apiKey: 'key',
    fetch: async () => responses.shift()!,
    onRetry() {},
  });
  return millrace.waitFor({ topic: 't', partition: 0, offset: 0 }, options);
}

describe('waitFor', () => {
  it('asks again through a restart', async () => {
    const responses = [page('pending'), new Response('', { status: 503 }), page('delivered')];
    expect(await waitFor(responses)).toMatchObject({
      handled: true,
      outcomes: [{ state: 'delivered' }],
    });
  });

  it('is not handled if a later page has a failure, or if nothing matches', async () => {
    expect((await waitFor([page('written', 'next'), page('skipped')])).handled).toBe(false);
    expect(await waitFor([page('not-matched')])).toEqual({
      handled: false,
      error: { code: 'CLIENT.NOT_HANDLED', message: "The event's state is not-matched." },
      outcomes: [],
    });
  });

  it('lets 500 calls take turns, also behind events that never finish', async () => {
    let [open, most] = [0, 0];
    const fetch = async (url: string) => {
      most = Math.max(most, ++open);
      await nextTurn();
      open -= 1;
      return page(url.includes('stuck') ? 'pending' : 'delivered');
    };
    const [millrace, stop] = [new Millrace({ apiKey: 'key', fetch }), new AbortController()];
    const calls = (topic: string, length: number) =>
      Array.from({ length }, (_, offset) =>
        millrace.waitFor({ topic, partition: 0, offset }, { signal: stop.signal }),
      );
    const stuck = Promise.allSettled(calls('stuck', 40));
    await Promise.all(calls('t', 460));
    stop.abort();
    await stuck;
    expect(most).toBe(32);
  });

  it('says what is unfinished when the time is over', async () => {
    await expect(waitFor([page('pending')], { timeoutSeconds: 0 })).rejects.toMatchObject({
      code: 'CLIENT.WAIT_TIMEOUT',
      message: expect.stringContaining('In the queue mail, it is pending (paused).'),
    });
  });
});

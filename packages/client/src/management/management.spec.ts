import { Millrace } from '../index.js';
import { problem, refuse } from '../testing/responses.js';

type Answer = Response | (() => Promise<Response>);

/** A client that gets these answers in turn. */
function answering(...answers: Answer[]) {
  const requests: string[] = [];
  const millrace = new Millrace({
    url: 'http://millrace.test',
    onRetry: () => {},
    async fetch(url, { method }) {
      requests.push(`${method} ${url.split('/v1/')[1]}`);
      const answer = answers.shift() ?? problem(400, 'UNEXPECTED');
      return typeof answer === 'function' ? answer() : answer;
    },
  });
  return { millrace, requests };
}

const noQueue = () => problem(404, 'SUBSCRIPTIONS.NOT_FOUND');
const noTopic = () => problem(404, 'CATALOG.TOPIC_NOT_FOUND');
const queue = () => Response.json({ topic: 'orders' });

describe('the methods for management', () => {
  it('follow the pages of a list, also past an empty one and an outage', async () => {
    const page = (data: number[], nextCursor: string | null) => Response.json({ data, nextCursor });
    const { millrace, requests } = answering(
      page([1], 'a'),
      refuse,
      page([], 'b'),
      page([2], null),
    );
    const entries = [];
    for await (const entry of millrace.scheduledEvents.list('orders', { status: 'failed' }))
      entries.push(entry);
    expect(entries).toEqual([1, 2]);
    expect(requests.at(-1)).toBe('GET topics/orders/scheduled-events?status=failed&cursor=b');
  });

  it('do not repeat a creation', async () => {
    await expect(answering(refuse).millrace.keys.create({ scopes: ['read'] })).rejects.toThrow(
      'ECONNREFUSED',
    );
  });

  it('refuse an id that is no text, and an option that Millrace would ignore', async () => {
    const { subscriptions } = answering().millrace;
    await expect(subscriptions.get({ id: 'a' } as never)).rejects.toThrow('Pass the id');
    await expect(subscriptions.pause('a', { dryRun: true } as never)).rejects.toThrow(
      '"dryRun" is unknown',
    );
  });
});

describe('a worker that creates its queue', () => {
  const options = { topic: 'orders' };

  it('outwaits an outage, a lost response and a module that learns of the queue late', async () => {
    const taken = problem(409, 'SUBSCRIPTIONS.ID_TAKEN');
    const creation = [refuse, noQueue(), refuse, taken, queue()];
    const { millrace, requests } = answering(
      ...creation,
      queue(),
      noQueue(),
      queue(),
      Response.json({}),
    );
    await expect(millrace.queue('jobs', options).work(() => {})).rejects.toThrow('UNEXPECTED');
    expect(requests.indexOf('POST queues/jobs/receive')).toBe(9);
  });

  it('stops without an error while it waits for Millrace', async () => {
    const stop = new AbortController();
    const { millrace, requests } = answering(() => refuse().finally(() => stop.abort()));
    await millrace.queue('jobs', options).work(() => {}, { signal: stop.signal });
    expect(requests).toHaveLength(1);
  });

  it.each([
    ['adopt a topic', noTopic(), 'PUT topics/orders?adopt=false'],
    [
      'create a topic again that Kafka has lost',
      Response.json({ status: 'missing' }),
      'GET topics/orders',
    ],
  ])('does not %s', async (_, topic, last) => {
    const { millrace, requests } = answering(noQueue(), noTopic(), topic);
    await expect(millrace.queue('jobs', options).work(() => {})).rejects.toThrow('Cannot create');
    expect(requests.at(-1)).toBe(last);
  });
});

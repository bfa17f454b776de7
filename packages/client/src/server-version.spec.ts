import { Millrace, RejectMessage } from './index.js';
import { sleep } from './signals.js';
import { problem } from './testing/responses.js';

const noRoute = (more = {}) => problem(404, 'REQUEST.ROUTE_NOT_FOUND', more);
const unknown = (...fields: string[]) => problem(400, 'REQUEST.UNKNOWN_FIELD', { fields });
const answering = (response: Response) => new Millrace({ fetch: async () => response });
const tooOld = (feature: string) => ({
  code: 'CLIENT.SERVER_TOO_OLD',
  message: expect.stringContaining(`"${feature}" needs Millrace 0.2.0`),
  problem: { feature, requiredVersion: '0.2.0' },
  mayBeStored: false,
});

describe('a server of 0.1.0', () => {
  it.each<[string, (client: Millrace) => Promise<unknown>, Response?]>([
    ['waitFor', (m) => m.waitFor({ topic: 't', partition: 0, offset: 0 }), noRoute()],
    ['timeline', (m) => m.timeline('c'), noRoute()],
    ['listJobs', (m) => m.jobPage('q'), noRoute()],
    [
      'deleteDeadLetters',
      (m) => m.subscriptions.deleteDeadLetters('q', { all: true }),
      problem(405, 'REQUEST.METHOD_NOT_ALLOWED'),
    ],
    ['group', (m) => m.subscriptions.redrive('q', { group: 'g' })],
    ['queue.outcomeTopic', (m) => m.subscriptions.update('q', { queue: { outcomeTopic: 'o' } })],
    ['everySeconds', (m) => m.schedules.put('s', { topic: 't', everySeconds: 5, event: {} })],
    ['exact', (m) => m.request('GET', '/v1/events', { query: { exact: 'a' } })],
  ])('is too old for %s', async (...[feature, call, response = unknown(feature)]) => {
    await expect(call(answering(response))).rejects.toMatchObject(tooOld(feature));
  });

  it('is not blamed for a missing module or a misplaced field', async () => {
    await expect(answering(noRoute({ apiRevision: 2 })).timeline('c')).rejects.toMatchObject({
      code: 'REQUEST.ROUTE_NOT_FOUND',
    });
    await expect(answering(unknown('group')).subscriptions.update('q', {})).rejects.toMatchObject({
      code: 'REQUEST.UNKNOWN_FIELD',
    });
  });

  it('refuses only the unique jobs of a batch, until it is upgraded', async () => {
    const error = {
      status: 400,
      code: 'EVENTS.ATTRIBUTE_NAME_INVALID',
      detail: '',
      attribute: 'uniqueKey',
    };
    let isOld = true;
    const stored = (event: object) => (isOld && 'uniqueKey' in event ? { error } : event);
    const client = new Millrace({
      fetch: async (_, { body }) =>
        Response.json({ events: JSON.parse(body as string).map(stored) }),
    });
    // The outbox's relay passes the extension.
    const events = [{ uniqueKey: 'a' }, { extensions: { uniquekey: 'b' } }, { id: 'plain' }];
    const publish = () =>
      Promise.all(events.map((event) => client.publish('t', event).catch((reason) => reason)));
    expect(await publish()).toMatchObject([tooOld('uniqueKey'), tooOld('uniqueKey'), events[2]]);
    isOld = false;
    expect(await publish()).toMatchObject([{ uniqueKey: 'a' }, { uniqueKey: 'b' }, events[2]]);
  });

  it('gets failures one by one, each with its stack', async () => {
    const messages = ['a', 'b'].map((receipt) => ({ receipt, leaseSeconds: 600, event: {} }));
    const saved: object[] = [];
    const stop = new AbortController();
    const client = new Millrace({
      async fetch(url, init) {
        const body = JSON.parse(init.body as string);
        if (url.endsWith('/receive'))
          return sleep(5).then(() => Response.json({ messages: messages.splice(0) }));
        if (body.reasons) return unknown('reasons', 'stacks');
        if (saved.push(body) === 2) stop.abort();
        return Response.json({ results: [{}] });
      },
    });
    const errors: unknown[] = [];
    await client.work('q', ({ receipt }) => Promise.reject(new RejectMessage(receipt)), {
      concurrency: 2,
      signal: stop.signal,
      onError: (error) => void errors.push(error),
    });
    expect(saved).toEqual(
      ['a', 'b'].map((reason) => ({ reason, receipts: [reason], stack: expect.any(String) })),
    );
    expect(errors).toHaveLength(2);
  });
});

import { uniqueName } from '../support/client.js';
import { useMillrace } from '../support/use-millrace.js';

const millrace = useMillrace();

const defaults = {
  leaseSeconds: 30,
  maxDeliveries: 10,
  delaySeconds: 0,
  backoffSeconds: [1, 5, 15, 30, 60, 120, 300],
  ordering: 'none',
  maxOutstanding: 20_000,
  maxPerSecond: null,
  deadLetterTopic: null,
  outcomeTopic: null,
  shareOutcomes: false,
  resultSeconds: null,
  perTenant: null,
  perKey: null,
  debounce: null,
};
const utmost = {
  leaseSeconds: 43_200,
  maxDeliveries: 1_000,
  delaySeconds: 604_800,
  backoffSeconds: [0, 604_800],
  ordering: 'key',
  maxOutstanding: 100_000,
  maxPerSecond: 0.01,
  deadLetterTopic: null,
  outcomeTopic: null,
  shareOutcomes: false,
  resultSeconds: 604_800,
  perTenant: { concurrency: 2, maxPerSecond: 0.5 },
  perKey: { concurrency: 1, maxPerSecond: null },
  debounce: { seconds: 0.5, maxSeconds: 60 },
};

describe('the settings of a queue', () => {
  let topic: string;
  let unchanged: string;
  beforeAll(async () => {
    topic = await millrace().createTopic({ partitions: 1, retentionSeconds: -1 });
    unchanged = await millrace().createQueue(topic);
  });

  const call = (method: string, id: string, json?: object) =>
    millrace().call(method, `/v1/subscriptions/${id}`, { json });
  const put = (id: string, more: object) => call('PUT', id, { topic, kind: 'queue', ...more });

  it('have defaults', async () => {
    expect((await call('GET', unchanged)).body).toMatchObject({ queue: defaults, webhook: null });
  });

  it('are replaced by a PUT, unless it repeats them', async () => {
    const id = uniqueName('queue');
    const [created, repeated] = [
      await put(id, { queue: utmost }),
      await put(id, { queue: utmost }),
    ];
    expect([created.status, repeated.body['queue']]).toEqual([201, utmost]);
    expect(repeated.headers.get('etag')).toBe(created.headers.get('etag'));
    const { body } = await put(id, { queue: { maxDeliveries: 1 } });
    expect(body['queue']).toEqual({ ...defaults, maxDeliveries: 1 });
  });

  it('are merged with a PATCH, in which null means the default', async () => {
    const id = await millrace().createQueue(topic, { queue: utmost });
    const patched = async (json: object) => (await call('PATCH', id, json)).body['queue'];
    expect(await patched({ recordHeaders: ['x-a'] })).toEqual(utmost);
    const queue = { backoffSeconds: [3], leaseSeconds: null, maxPerSecond: null };
    expect(await patched({ queue })).toEqual({ ...utmost, ...queue, leaseSeconds: 30 });
    expect(await patched({ queue: null })).toEqual(defaults);
  });

  it('have no limit of deliveries with null, until a request names one', async () => {
    const id = uniqueName('queue');
    const limitOf = ({ body }: { body: object }) => Reflect.get(body, 'queue').maxDeliveries;
    const patched = async (queue: object) => limitOf(await call('PATCH', id, { queue }));
    expect(limitOf(await put(id, { queue: { maxDeliveries: null } }))).toBeNull();
    expect(await patched({ leaseSeconds: 5 })).toBeNull();
    expect(await patched({ maxDeliveries: 3 })).toBe(3);
    expect(await patched({ maxDeliveries: null })).toBeNull();
    expect(limitOf(await put(id, {}))).toBe(10);
  });

  it.each([
    [[], 'REQUEST.INVALID'],
    [{ leaseSeconds: 0 }, 'REQUEST.INVALID'],
    [{ maxDeliveries: 1.5 }, 'REQUEST.INVALID'],
    [{ delaySeconds: '1' }, 'REQUEST.INVALID'],
    [{ ordering: 'fifo' }, 'REQUEST.INVALID'],
    [{ maxOutstanding: 100_001 }, 'REQUEST.INVALID'],
    [{ maxPerSecond: 0 }, 'REQUEST.INVALID'],
    [{ backoffSeconds: [null] }, 'REQUEST.INVALID'],
    [{ backoffSeconds: [-1] }, 'SUBSCRIPTIONS.QUEUE_BACKOFF_INVALID'],
    [{ backoffSeconds: [0.5] }, 'SUBSCRIPTIONS.QUEUE_BACKOFF_INVALID'],
    [{ backoffSeconds: Array(33).fill(1) }, 'SUBSCRIPTIONS.QUEUE_BACKOFF_INVALID'],
    [{ visibilityTimeout: 1 }, 'REQUEST.UNKNOWN_FIELD'],
  ])('cannot be %j', async (queue, code) => {
    const rejected = { status: 400, body: { code } };
    expect(await put(uniqueName('queue'), { queue })).toMatchObject(rejected);
    expect(await call('PATCH', unchanged, { queue })).toMatchObject(rejected);
  });

  it('belong to no other kind, and those of a webhook to no queue', async () => {
    const answers = [
      await put(uniqueName('stream'), { kind: 'stream', queue: {} }),
      await call('PATCH', await millrace().createStream(topic), { queue: {} }),
      await call('PATCH', unchanged, { webhook: { ordering: 'key' } }),
    ];
    expect(answers.map(({ body }) => body['code'])).toEqual([
      'REQUEST.INVALID',
      'REQUEST.INVALID',
      'REQUEST.INVALID',
    ]);
  });
});

import { uniqueName } from '../../support/client.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

const defaults = {
  leaseSeconds: 30,
  retry: { maxAttempts: 10, backoffSeconds: [1, 5, 15, 30, 60, 120, 300], maxLostLeases: 3 },
  delaySeconds: 0,
  ordering: 'none',
  concurrency: 20_000,
  maxPerSecond: null,
  deadLetterTopic: null,
  outcomeTopic: null,
  shareOutcomes: false,
  payload: 'event',
  consumerGroup: null,
  breakerThreshold: null,
  enforceSchemas: null,
  resultSeconds: null,
  maxResultBytes: 65_536,
  priorities: false,
  perTenant: null,
  perKey: null,
  debounce: null,
};
const utmost = {
  leaseSeconds: 43_200,
  retry: { maxAttempts: 1_000, backoffSeconds: [0, 604_800], maxLostLeases: 1_000 },
  delaySeconds: 604_800,
  ordering: 'key',
  concurrency: 100_000,
  maxPerSecond: 0.01,
  deadLetterTopic: null,
  outcomeTopic: null,
  shareOutcomes: false,
  payload: 'event',
  consumerGroup: null,
  breakerThreshold: null,
  enforceSchemas: null,
  resultSeconds: 604_800,
  maxResultBytes: 200_000,
  priorities: false,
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
    const { body } = await put(id, { queue: { retry: { maxAttempts: 1 } } });
    expect(body['queue']).toEqual({ ...defaults, retry: { ...defaults.retry, maxAttempts: 1 } });
  });

  it('are merged with a PATCH, in which null means the default', async () => {
    const id = await millrace().createQueue(topic, { queue: utmost });
    const patched = async (json: object) => (await call('PATCH', id, json)).body['queue'];
    expect(await patched({ recordHeaders: ['x-a'] })).toEqual(utmost);
    const queue = { retry: { backoffSeconds: [3] }, leaseSeconds: null, maxPerSecond: null };
    expect(await patched({ queue })).toEqual({
      ...utmost,
      ...queue,
      retry: { maxAttempts: 1_000, backoffSeconds: [3], maxLostLeases: 1_000 },
      leaseSeconds: 30,
    });
    expect(await patched({ queue: null })).toEqual(defaults);
  });

  it('have no limit of deliveries with null, until a request names one', async () => {
    const id = uniqueName('queue');
    const limitOf = ({ body }: { body: object }) => Reflect.get(body, 'queue').retry.maxAttempts;
    const patched = async (queue: object) => limitOf(await call('PATCH', id, { queue }));
    expect(limitOf(await put(id, { queue: { retry: { maxAttempts: null } } }))).toBeNull();
    expect(await patched({ leaseSeconds: 5 })).toBeNull();
    expect(await patched({ retry: { maxAttempts: 3 } })).toBe(3);
    expect(await patched({ retry: { maxAttempts: null } })).toBeNull();
    expect(limitOf(await put(id, {}))).toBe(10);
  });

  it('take a backoff below a second', async () => {
    const settings = { queue: { retry: { backoffSeconds: [0.05, 1.5] } } };
    expect((await put(uniqueName('queue'), settings)).body).toMatchObject(settings);
  });

  it('count lost leases as attempts with null, until a request names a number', async () => {
    const id = uniqueName('queue');
    const limit = (maxLostLeases: number | null) => ({ queue: { retry: { maxLostLeases } } });
    expect((await put(id, {})).body).toMatchObject(limit(3));
    const compared = await call('POST', `${id}/compare`, { topic, kind: 'queue', ...limit(null) });
    expect(compared.body['warning']).toContain('retry.maxLostLeases 3, not null');
    const patched = await call('PATCH', id, limit(null));
    expect(patched.body).toMatchObject(limit(null));
    expect((await put(id, {})).headers.get('etag')).toBe(patched.headers.get('etag'));
    expect((await put(id, limit(5))).body).toMatchObject(limit(5));
  });

  it.each([
    [[], 'REQUEST.INVALID'],
    [{ retry: { maxLostLeases: 1 } }, 'REQUEST.INVALID'],
    [{ leaseSeconds: 0 }, 'REQUEST.INVALID'],
    [{ retry: { maxAttempts: 1.5 } }, 'REQUEST.INVALID'],
    [{ delaySeconds: '1' }, 'REQUEST.INVALID'],
    [{ ordering: 'fifo' }, 'REQUEST.INVALID'],
    [{ concurrency: 100_001 }, 'REQUEST.INVALID'],
    [{ maxPerSecond: 0 }, 'REQUEST.INVALID'],
    [{ retry: { backoffSeconds: [null] } }, 'REQUEST.INVALID'],
    [{ retry: { backoffSeconds: [-1] } }, 'REQUEST.INVALID'],
    [{ retry: { backoffSeconds: Array(33).fill(1) } }, 'REQUEST.INVALID'],
    [{ visibilityTimeout: 1 }, 'REQUEST.UNKNOWN_FIELD'],
    [{ backoffSeconds: [1] }, 'REQUEST.UNKNOWN_FIELD'],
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

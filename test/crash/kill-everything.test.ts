import { Millrace } from '@millrace/client';

import { eventually } from '../support/eventually.js';
import { checkDelivery } from './checker/check-delivery.js';
import { Load } from './support/load.js';
import { readAll } from './support/read-all.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';
import { faultsOfStreams } from './support/stream-kills.js';

// kill-parts.test.ts kills each part alone.
describe('kill -9 under load', () => {
  let millrace: RealMillrace;

  beforeAll(async () => {
    millrace = await RealMillrace.create();
  });
  afterAll(() => millrace.remove());

  it('of everything loses no acknowledged event, keeps the order of each key, deduplicates, and keeps a wait open', async () => {
    await createLoadTopic(millrace, 'once', ['once']);
    await createLoadTopic(millrace, 'keyed', ['keyed']);
    await call(millrace, 'PUT', '/v1/topics/once', { deduplicationSeconds: 3_600 });
    const client = new Millrace({
      url: 'http://millrace.invalid',
      apiKey: millrace.adminKey,
      // Each start has another port.
      fetch: (url, init) => fetch(url.replace('http://millrace.invalid', `${millrace.url}`), init),
      onRetry() {},
    });
    await client.topics.put('jobs', { partitions: 1 });
    await client.subscriptions.create({ id: 'jobs', topic: 'jobs', kind: 'queue' });
    const job = await client.publish('jobs', { data: 1 });
    const waited = client.waitFor(job, { timeoutSeconds: 200 });
    const plan = { keys: 8, batch: 3, pauseMs: 5 };
    const loads = {
      once: new Load(millrace, { ...plan, topic: 'once' }),
      keyed: new Load(millrace, { ...plan, topic: 'keyed', hasKeys: true }),
    };
    expect(await faultsOfStreams(millrace, 'everything', Object.values(loads))).toEqual([]);
    for (const [topic, { acknowledged }] of Object.entries(loads)) {
      const verdict = checkDelivery(acknowledged, await readAll(millrace, topic));
      expect(verdict).toMatchObject({ faults: [], repeats: 0 });
      expect(verdict.acknowledged).toBeGreaterThan(0);
    }

    // The job of the new leader epoch finishes while the earlier job is still leased.
    const later = await client.publish('jobs', { data: 2 });
    const params = { id: 'jobs' };
    const lease = async () => {
      const body = { waitSeconds: 20 };
      const { messages } = await eventually(
        () => client.request('POST', '/v1/queues/{id}/receive', { params, body, retry: true }),
        (received) => received.messages.length > 0,
        60,
      );
      return () =>
        call(millrace, 'POST', '/v1/queues/jobs/ack', { receipts: [messages[0]!.receipt] });
    };
    const [ackJob, ackLater] = [await lease(), await lease()];
    await ackLater();
    expect(await client.waitFor(later, { timeoutSeconds: 10 })).toMatchObject({ handled: true });
    expect(await Promise.race([waited, Promise.resolve('open')])).toBe('open');
    await ackJob();
    expect(await waited).toMatchObject({ handled: true });
  }, 240_000);
});

import { checkDelivery } from './checker/check-delivery.js';
import { Load } from './support/load.js';
import { readAll } from './support/read-all.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';
import { faultsOfStreams } from './support/stream-kills.js';

// The one crash test of `npm test`. kill-parts.test.ts kills each part alone.
describe('kill -9 under load', () => {
  let millrace: RealMillrace;

  beforeAll(async () => {
    millrace = await RealMillrace.create();
  });
  afterAll(() => millrace.remove());

  it('of everything loses no acknowledged event, keeps the order of each key, and deduplicates', async () => {
    await createLoadTopic(millrace, 'once', ['once']);
    await call(millrace, 'PUT', '/v1/topics/once', { deduplicationSeconds: 3_600 });
    const deduplicated = new Load(millrace, { topic: 'once', keys: 8, batch: 3, pauseMs: 5 });
    expect(await faultsOfStreams(millrace, 'everything')).toEqual([]);
    const verdict = checkDelivery(await deduplicated.stop(), await readAll(millrace, 'once'));
    expect(verdict).toMatchObject({ faults: [], repeats: 0 });
    expect(verdict.acknowledged).toBeGreaterThan(0);
  }, 240_000);
});

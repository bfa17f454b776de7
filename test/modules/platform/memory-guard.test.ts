import { jest } from '@jest/globals';

import { TaskRunner } from '#lib/async/task-runner.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { MemoryGuard } from '#lib/health/memory-guard.js';
import { MemoryHistory } from '#lib/health/memory-history.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { startModules, testBed } from '../../support/module-app.js';
import { IngestApp } from '../ingest/ingest-app.js';

const MODULES = ['access', 'catalog', 'ingest', 'sources', 'subscriptions'] as const;

let app: IngestApp;

beforeAll(async () => {
  const bed = await testBed();
  app = new IngestApp(await startModules(bed, MODULES), bed);
  await app.client.must('PUT', '/v1/topics/guarded', { json: { partitions: 1 } });
});
afterEach(() => void jest.restoreAllMocks());
afterAll(() => app.stop());

describe('with full memory', () => {
  const fill = () => jest.spyOn(MemoryHistory.prototype, 'state').mockReturnValue('full');
  const refusal = { status: 503, body: { code: 'HEALTH.MEMORY_FULL' } };

  it.each([
    ['tenants/', {}, { name: 'Other' }, ''],
    ['topics/guarded-', { partitions: 1 }, { retentionSeconds: 86_400 }, '?data=delete'],
    ['topics/guarded/schemas/', { schema: {} }, { schema: { title: 'Other' } }, ''],
    [
      'sources/',
      { topic: 'guarded', provider: 'stripe', secrets: [] },
      { secrets: ['whsec_other'] },
      '',
    ],
    ['subscriptions/', { topic: 'guarded', kind: 'stream' }, { name: 'Other' }, ''],
  ])('%s… can be changed and deleted, but not created', async (path, json, change, query) => {
    await app.client.must('PUT', `/v1/${path}old`, { json });
    fill();
    expect(await app.client.call('PUT', `/v1/${path}new`, { json })).toMatchObject(refusal);
    expect(await app.client.call('GET', `/v1/${path}new`)).toMatchObject({ status: 404 });
    await app.client.must('PUT', `/v1/${path}old`, { json: { ...json, ...change } });
    await app.client.must('DELETE', `/v1/${path}old${query}`);
  });

  it('a tenant gets no new key, but the operator can replace a leaked one', async () => {
    fill();
    await app.client.must('POST', '/v1/keys', { json: { scopes: ['publish'] } });
    const json = { scopes: ['publish'], tenant: 'acme' };
    expect(await app.client.call('POST', '/v1/keys', { json })).toMatchObject(refusal);
  });
});

it('measures again before it refuses', async () => {
  const metrics = new MetricsRegistry();
  const guard = new MemoryGuard(new HealthRegistry(), new TaskRunner(), metrics);
  jest.spyOn(MemoryHistory.prototype, 'state').mockReturnValueOnce('full');
  guard.admit({});
  expect(await metrics.metrics()).toMatch(/^millrace_memory_free_bytes\{limit="heap"\} \d+$/m);
});

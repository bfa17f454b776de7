import { jest } from '@jest/globals';

import { actionRecorded } from '#kafka/contracts/audit.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { Reconciliation } from '#kafka/transport/state/reconciliation.js';
import * as s from '#lib/json/schema.js';
import { optionFields } from '#model/subscriptions/subscription-options.js';
import type { SubscriptionView } from '#model/subscriptions/subscription-shapes.js';
import { SubscriptionStore } from '#modules/subscriptions/persistence/subscription.store.js';
import { uniqueName } from '../../support/client.js';
import { ForeignProgram } from '../../support/foreign-program.js';
import { produce } from '../../support/produce.js';
import { SubscriptionsApp } from './subscriptions-app.js';

let app: SubscriptionsApp;
let program: ForeignProgram;
let queue: object;

beforeAll(async () => {
  app = await SubscriptionsApp.start();
  queue = { topic: (await app.createTopic()).name, kind: 'queue' };
  // Without the module activity, the first entry creates the topic of the audit log.
  await call('PUT', 'first', queue);
  program = await ForeignProgram.start(app.client.installation, [actionRecorded]);
});
afterAll(async () => {
  await program.stop();
  await app.stop();
});

const call = (method: 'GET' | 'PUT' | 'PATCH', id: string, json?: object) =>
  app.client.must<SubscriptionView>(method, `/v1/subscriptions/${id}`, { json });

const flags = Object.entries(s.defaultsOf(optionFields)).filter(
  ([, value]) => typeof value === 'boolean',
);

describe.each(flags)('the option %s', (option, usual) => {
  it('goes from PUT and PATCH to GET, the state record and the audit log', async () => {
    const id = uniqueName('option');
    const steps = [
      ['PUT', { ...queue, [option]: !usual }, !usual],
      ['PATCH', {}, !usual],
      ['PATCH', { [option]: null }, usual],
      ['PATCH', { [option]: !usual }, !usual],
      ['PUT', queue, usual],
    ] as const;
    for (const [method, body, value] of steps) {
      const { uid } = await call(method, id, body);
      expect(await call('GET', id)).toHaveProperty(option, value);
      await app.app.get(Reconciliation, { strict: false }).settled(subscriptionsState);
      expect(app.tableOf(subscriptionsState).get(uid)).toHaveProperty(option, value);
    }
    const entry = await program.event(
      actionRecorded,
      ({ action, subject }) => action === 'subscription.changed' && subject.id === id,
    );
    expect(entry.details).toEqual({ fields: [option] });
  });

  it('has its default in a row that lacks it', async () => {
    const { id } = await call('PUT', uniqueName('older'), queue);
    await app.dataSource.query(`UPDATE subscriptions SET options = '{}' WHERE id = $1`, [id]);
    expect(await call('GET', id)).toHaveProperty(option, usual);
  });
});

describe('concurrent patches', () => {
  it('do not undo each other', async () => {
    const { id } = await call('PUT', uniqueName('patched'), queue);
    const patches = [
      { raw: true },
      { name: 'Mail' },
      { queue: { retry: { maxAttempts: null } } },
      { queue: { leaseSeconds: 5 } },
    ];
    await Promise.all(patches.map((patch) => call('PATCH', id, patch)));
    const result = await call('GET', id);
    for (const patch of patches) expect(result).toMatchObject(patch);
  });
});

describe('a filter that another request replaces just before the lock', () => {
  it('applies again from the end of the log, and not to earlier events', async () => {
    const { name: topic } = await app.createTopic();
    const filter = { exact: { type: 'paid' } };
    const { id } = await call('PUT', uniqueName('raced'), { ...queue, topic, filter });
    const store = app.app.get(SubscriptionStore, { strict: false });
    const outdated = await store.findById(id);
    await call('PATCH', id, { filter: null });
    await produce([app.bed.broker], topic, [{ value: Buffer.from('{}') }]);
    jest.spyOn(store, 'findById').mockResolvedValueOnce(outdated);
    await call('PATCH', id, { filter });
    expect((await store.findById(id))?.filters.at(-1)).toMatchObject({ filter, from: { 0: 1 } });
  });
});

describe.each([
  ['queue', {}],
  ['webhook', { url: 'https://93.184.216.34/hook' }],
] as const)('the limits and the debounce of a %s', (kind, required) => {
  const definition = (settings: object) => ({
    ...queue,
    kind,
    [kind]: { ...required, ...settings },
  });

  it('are merged by a patch, and outlast a patch of other settings', async () => {
    const perTenant = { concurrency: 2, maxPerSecond: 0.5 };
    const first = {
      perTenant: { concurrency: 2 },
      perKey: { concurrency: 1 },
      debounce: { seconds: 5 },
    };
    const { id } = await call('PUT', uniqueName('limited'), definition(first));
    await call('PATCH', id, { [kind]: { perTenant: { maxPerSecond: 0.5 }, perKey: null } });
    expect((await call('PATCH', id, { [kind]: { maxPerSecond: 9 } }))[kind]).toMatchObject({
      perTenant,
      perKey: null,
      debounce: { seconds: 5, maxSeconds: 50 },
    });
  });

  it.each([
    [{ perTenant: {} }, 'needs `concurrency` or `maxPerSecond`'],
    [{ perTenant: { concurrency: 0 } }, 'perTenant.concurrency'],
    [{ perKey: { concurrency: 1, rate: 1 } }, 'perKey.rate'],
    [{ debounce: { maxSeconds: 5 } }, 'needs `seconds`'],
    [{ debounce: { seconds: 5, maxSeconds: 4 } }, 'no key could wait'],
    [{ ordering: 'key', perKey: { concurrency: 2 } }, '`ordering: key` delivers one'],
    [{ debounce: { seconds: 0 }, perKey: { concurrency: 2 } }, '`debounce` delivers one'],
    [{ perTenant: { concurrency: 2 }, perKey: { concurrency: 3 } }, 'is above'],
    [{ perTenant: { maxPerSecond: 0.1 }, perKey: { maxPerSecond: 1 } }, 'is above'],
  ])('cannot be %j', async (settings, reason) => {
    const json = definition(settings);
    const { status, body } = await app.client.call('PUT', '/v1/subscriptions/refused', { json });
    expect([status, JSON.stringify(body)]).toEqual([400, expect.stringContaining(reason)]);
  });
});

/** The migrations that convert what earlier releases have stored about a subscription. */
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { readStateRecord } from '#kafka/transport/state/state-record.js';
import { headerNames } from '#kafka/transport/wire/headers.js';
import { newUid } from '#lib/entities/ids.js';
import { subscriptionStateOf } from '#modules/subscriptions/domain/subscription.js';
import { StoreSettingsAsWritten1798588800221 } from '#modules/subscriptions/persistence/migrations/1798588800221-store-settings-as-written.js';
import { RenameStalls1798588800236 } from '#modules/subscriptions/persistence/migrations/1798588800236-rename-stalls.js';
import { SubscriptionStore } from '#modules/subscriptions/persistence/subscription.store.js';
import { uniqueName } from '../../support/client.js';
import { SubscriptionsApp } from './subscriptions-app.js';

let app: SubscriptionsApp;
let topic: string;

beforeAll(async () => {
  app = await SubscriptionsApp.start();
  ({ name: topic } = await app.createTopic({ openToTenants: false }));
});
afterAll(() => app.stop());

const TOPIC = `millrace.state.${subscriptionsState.name}`;
const url = 'https://example.com/hook';

/** Runs the migration after `prepare`. @returns the states in the outbox, which never reach Kafka */
const migrate = (prepare: string, parameters: unknown[]) =>
  app.dataSource.transaction(async (manager) => {
    await manager.query(prepare, parameters);
    await new StoreSettingsAsWritten1798588800221().up(manager.queryRunner!);
    const unsent = `WITH gone AS (DELETE FROM outbox WHERE topic = $1 RETURNING *) TABLE gone`;
    return manager.query<{ key: string; value: string | null }[]>(unsent, [TOPIC]);
  });

it.each([
  [
    'a queue that counts lost leases as attempts, and lacks later settings',
    {
      queue: {
        concurrency: 4,
        retry: { maxAttempts: null, backoffSeconds: [], maxLostLeases: null },
      },
    },
    { maxDeliveries: null, backoffSeconds: [], maxOutstanding: 4 },
    'resultSeconds outcomeTopic shareOutcomes priorities maxResultBytes payload perKey consumerGroup breakerThreshold',
  ],
  [
    'a queue with later settings',
    {
      queue: {
        retry: { maxAttempts: 3, backoffSeconds: [2], maxLostLeases: 5 },
        resultSeconds: 60,
        maxResultBytes: 2_048,
        priorities: true,
        perKey: { concurrency: 2 },
      },
    },
    { maxDeliveries: 3, backoffSeconds: [2], maxLostLeases: 5, maxOutstanding: 20_000 },
    '',
  ],
  [
    'a webhook with a pause for each retry',
    { webhook: { url, retry: { maxAttempts: 3, backoffSeconds: [1, 2], jitter: 0.5 } } },
    { maxInFlight: null, retry: { scheduleSeconds: [1, 2], jitter: 0.5 } },
    'perTenant perKey debounce',
  ],
  [
    'a webhook whose last pause repeats',
    { webhook: { url, concurrency: 7, retry: { maxAttempts: 4, backoffSeconds: [9], jitter: 0 } } },
    { maxInFlight: 7, backoffSeconds: [9], retry: { scheduleSeconds: [9, 9, 9], jitter: 0 } },
    '',
  ],
])('converts the row and the unsent state of %s', async (_, definition, stored, lacking) => {
  const id = uniqueName('s');
  const [kind] = Object.keys(definition);
  const path = `/v1/subscriptions/${id}`;
  const { body } = await app.client.call('PUT', path, { json: { topic, kind, ...definition } });
  const present = (await app.app.get(SubscriptionStore).findById(id))!;
  const { uid, version } = present;
  const state = subscriptionStateOf(present);
  const settings = Object.fromEntries(
    Object.entries(present.settings!)
      .filter(([name]) => !['retry', 'concurrency', ...lacking.split(' ')].includes(name))
      .concat(Object.entries(stored)),
  );
  const [unsent] = await migrate(
    `WITH old AS (UPDATE subscriptions SET settings = $2 WHERE uid = $1::text::uuid)
     INSERT INTO outbox (topic, key, value, headers) VALUES ($3, $1, $4, '{}')`,
    [uid, settings, TOPIC, JSON.stringify({ uid, version, state: { ...state, settings } })],
  );
  expect((await app.client.call('GET', path)).body[kind!]).toEqual(body[kind!]);
  const record = {
    key: Buffer.from(uid),
    value: Buffer.from(unsent!.value!),
    headers: { [headerNames.version]: String(version) },
  };
  expect(readStateRecord(subscriptionsState, record, undefined as never).state).toEqual(state);
});

it.each([
  [{ queue: { leaseSeconds: 7 } }, ['breakerThreshold', 'consumerGroup', 'enforceSchemas']],
  [{ webhook: { url, timeoutSeconds: 7 } }, ['showInPortal']],
])('completes the row and the state of %j that lack %j', async (definition, lacking) => {
  const id = uniqueName('s');
  const [kind] = Object.keys(definition);
  await app.client.call('PUT', `/v1/subscriptions/${id}`, { json: { topic, kind, ...definition } });
  const store = app.app.get(SubscriptionStore);
  const present = (await store.findById(id))!;
  const { uid, version } = present;
  const [{ settings }] = await app.dataSource.query<[{ settings: object }]>(
    `WITH old AS (UPDATE subscriptions SET settings = settings - $2::text[] WHERE id = $1 RETURNING settings)
     TABLE old`,
    [id, lacking],
  );
  expect((await store.findById(id))!.settings).toEqual(present.settings);
  const state = subscriptionStateOf(present);
  const record = {
    key: Buffer.from(uid),
    value: Buffer.from(JSON.stringify({ uid, version, state: { ...state, settings } })),
    headers: { [headerNames.version]: String(version) },
  };
  expect(readStateRecord(subscriptionsState, record, undefined as never).state).toEqual(state);
});

it('sends only the deletion of a subscription whose row is gone', async () => {
  const key = newUid();
  const unsent = await migrate(
    `INSERT INTO outbox (topic, key, value, headers) VALUES ($1, $2, '{}', '{}'), ($1, $2, NULL, '{}')`,
    [TOPIC, key],
  );
  expect(unsent).toMatchObject([{ key, value: null }]);
});

it.each([
  ['too-many-dead-letters', 'too-many-waiting'],
  ['too-many-delayed', 'too-many-waiting'],
  ['too-many-leased', 'too-many-leased'],
])('shows the stored stall %s as %s', async (stored, reason) => {
  const id = uniqueName('s');
  const path = `/v1/subscriptions/${id}`;
  const { body } = await app.client.call('PUT', path, { json: { topic, kind: 'queue' } });
  const health = { ...(body['health'] as object), state: 'stalled', message: 'Full.' };
  await app.dataSource.transaction(async (manager) => {
    await manager.query('UPDATE subscriptions SET health = $2 WHERE id = $1', [
      id,
      { ...health, reason: stored },
    ]);
    await new RenameStalls1798588800236().up(manager.queryRunner!);
  });
  expect((await app.client.call('GET', path)).body['health']).toEqual({ ...health, reason });
});

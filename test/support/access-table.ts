import type { Scope } from '#model/access/key-state.js';
import type { Action } from '#modules/sqs/domain/requests.js';
import type { CallOptions } from './client.js';

/** What an entry point is asked about: one subscription of each kind, and their topic. */
export interface Target {
  readonly topic: string;
  readonly stream: string;
  readonly queue: string;
  readonly webhook: string;
  readonly job: string;
  /** A job that may be deleted. */
  readonly spareJob: string;
  readonly schedule: string;
  /** Of the subscriptions, the jobs and the schedule. */
  readonly tenant: string | null;
  readonly source: string;
  /** Of the webhook. */
  readonly operation: string;
}

/**
 * Which limits of a key hold at an entry point:
 * - `publish`: `topics` alone
 * - `topic`: the topics that the key names; `catalog`: the same, and none to a tenant's key
 * - `create`: as `topic`, and the subscription's id
 * - `subscription`: its id, its topic and its tenant
 * - `job`: as `topic`, and its tenant
 * - `list`: what the key does not reach is left out
 * - `installation`: a key with any limit is refused
 * - `none`: there is nothing to limit; `admin` has no limits
 */
export type Limit =
  | 'publish'
  | 'topic'
  | 'catalog'
  | 'create'
  | 'subscription'
  | 'job'
  | 'list'
  | 'installation'
  | 'none';

/** Who may use a route or a command. */
export interface Access<Request> {
  /** `any`: every valid key; `open`: no key is needed; `portal`: only a portal token. */
  readonly scope: 'publish' | 'consume' | 'manage' | 'admin' | 'any' | 'open' | 'portal';
  /** Whether the scope `read` is enough too. */
  readonly orRead?: boolean | undefined;
  /** Whether the scope `manage` is enough too. */
  readonly orManage?: boolean;
  readonly limit: Limit;
  /** A request that gets past the limits where they allow it, and breaks nothing there. */
  readonly request?: (target: Target) => Request;
}

type Route = Access<CallOptions & { readonly query?: string }>;

/** Changes nothing: no entity has this version. */
const stale = (): CallOptions => ({ headers: { 'if-match': '"stale"' } });
const json = (body: unknown) => (): CallOptions => ({ json: body });
const webhook = { url: 'http://127.0.0.1:9/' };
const source = { provider: 'github', secrets: [] };

const publish = 'publish';
const consume = 'consume';
const manage = 'manage';
const admin = 'admin';

const settle: Route = {
  scope: consume,
  limit: 'subscription',
  request: json({ receipts: ['none'] }),
};

const scheduled: Route = { scope: publish, orManage: true, limit: 'publish' };

const readsTypes: Route = { scope: consume, orManage: true, limit: 'topic' };

const withLease: Route = { scope: consume, limit: 'job', request: json({ lease: 'none' }) };

/** It reaches only webhooks of its tenant on the portal's topics: see test/e2e/support/portal.ts. */
const portal: Route = { scope: 'portal', limit: 'none' };

const inTenant = ({ tenant }: Target) => ({ query: tenant === null ? '' : `?tenant=${tenant}` });
const ofSchedule: Route = { scope: manage, limit: 'job', request: inTenant };

/** Every REST route. A new one needs its row here: see open-routes.test.ts. */
export const routes: Readonly<Record<string, Route>> = {
  'GET /': { scope: 'open', limit: 'none' },
  'GET /livez': { scope: 'open', limit: 'none' },
  'GET /readyz': { scope: 'open', limit: 'none' },
  'GET /metrics': { scope: manage, orRead: true, limit: 'installation' },
  'GET /openapi.json': { scope: 'open', limit: 'none' },
  'GET /asyncapi.json': { scope: 'open', limit: 'none' },

  // `manage` or `consume`: see the e2e tests of topics.
  'GET /v1/topics': { scope: 'any', limit: 'list' },
  'GET /v1/adoptable-topics': { scope: manage, limit: 'installation' },
  'GET /v1/topics/{topic}': { scope: manage, limit: 'topic' },
  'GET /v1/topics/{topic}/offsets': { scope: manage, limit: 'topic' },
  'PUT /v1/topics/{topic}': { scope: manage, limit: 'catalog', request: json({}) },
  'DELETE /v1/topics/{topic}': { scope: manage, limit: 'catalog', request: stale },
  'GET /v1/topics/{topic}/schemas': readsTypes,
  'GET /v1/topics/{topic}/schemas/{type}': readsTypes,
  'GET /v1/topics/{topic}/schemas/{type}/{version}': readsTypes,
  'PUT /v1/topics/{topic}/schemas/{type}': {
    scope: manage,
    limit: 'catalog',
    request: json({ schema: true }),
  },
  'PUT /v1/topics/{topic}/schemas/{type}/{version}': {
    scope: manage,
    limit: 'catalog',
    request: json({ schema: true }),
  },
  'DELETE /v1/topics/{topic}/schemas/{type}': { scope: manage, limit: 'catalog', request: stale },
  'GET /v1/topics/{topic}/schema-faults': { scope: manage, limit: 'topic' },
  'POST /v1/topics/{topic}/try-filter': { scope: consume, limit: 'topic', request: json({}) },
  'POST /v1/topics/{topic}/events': { scope: publish, limit: 'publish', request: json(1) },
  'POST /v1/topics/{topic}/scheduled-events': {
    scope: publish,
    limit: 'publish',
    request: json(1),
  },
  'GET /v1/topics/{topic}/scheduled-events': { scope: manage, limit: 'topic' },
  'GET /v1/topics/{topic}/scheduled-events/{id}': scheduled,
  'PATCH /v1/topics/{topic}/scheduled-events/{id}': { ...scheduled, request: json({}) },
  'DELETE /v1/topics/{topic}/scheduled-events/{id}': scheduled,
  'GET /v1/topics/{topic}/events': { scope: consume, limit: 'topic' },
  'GET /v1/topics/{topic}/events/{partition}/{offset}': { scope: consume, limit: 'topic' },
  'GET /v1/topics/{topic}/events/{partition}/{offset}/deliveries': {
    scope: manage,
    limit: 'topic',
  },
  'POST /v1/topics/{topic}/waits': {
    scope: publish,
    orManage: true,
    limit: 'topic',
    request: json({ waits: [{ id: 'a', partition: 0, offset: 0 }], waitSeconds: 0 }),
  },
  'GET /v1/events': {
    scope: consume,
    limit: 'topic',
    request: ({ topic }) => ({ query: `?topic=${topic}` }),
  },
  'GET /v1/events/{messageId}': {
    scope: consume,
    limit: 'topic',
    request: ({ topic }) => ({ query: `?topic=${topic}` }),
  },
  // It also needs `consume`. The test of timelines checks that, and what limited keys see.
  'GET /v1/timelines/{correlationId}': {
    scope: manage,
    limit: 'none',
    request: () => ({ query: '?limit=0' }),
  },

  'GET /v1/schedules': { scope: manage, limit: 'list' },
  'GET /v1/schedules/{id}': ofSchedule,
  // It also needs `publish`: see the module's tests.
  'PUT /v1/schedules/{id}': {
    scope: manage,
    limit: 'topic',
    request: (target) => ({
      ...inTenant(target),
      ...stale(),
      json: { cron: '@yearly', topic: target.topic, event: {} },
    }),
  },
  'DELETE /v1/schedules/{id}': {
    ...ofSchedule,
    request: (target) => ({ ...inTenant(target), ...stale() }),
  },
  'POST /v1/schedules/{id}/pause': ofSchedule,
  'POST /v1/schedules/{id}/resume': ofSchedule,

  // A tenant's key reads its own tenant: see the e2e tests of tenants.
  'GET /v1/tenants': { scope: manage, limit: 'list' },
  'GET /v1/tenants/{id}': { scope: manage, limit: 'list' },
  'PUT /v1/tenants/{id}': {
    scope: manage,
    limit: 'installation',
    request: () => ({ ...stale(), json: {} }),
  },

  'POST /v1/tenants/{id}/portal-links': { scope: manage, limit: 'installation' },
  // The link's code replaces the key.
  'POST /v1/portal/sessions': { scope: 'open', limit: 'none' },
  'GET /v1/portal/event-types': portal,
  'GET /v1/portal/event-types/{type}': portal,
  'GET /v1/portal/attempts': portal,
  'GET /v1/portal/deliveries': portal,
  'GET /v1/portal/endpoints': portal,
  'GET /v1/portal/endpoints/{id}/progress': portal,
  'POST /v1/portal/endpoints': portal,
  'GET /v1/portal/endpoints/{id}': portal,
  'PATCH /v1/portal/endpoints/{id}': portal,
  'DELETE /v1/portal/endpoints/{id}': portal,
  'POST /v1/portal/endpoints/{id}/pause': portal,
  'POST /v1/portal/endpoints/{id}/resume': portal,
  'POST /v1/portal/endpoints/{id}/secret/reveal': portal,
  'POST /v1/portal/endpoints/{id}/secret/rotate': portal,
  'POST /v1/portal/endpoints/{id}/test': portal,
  'POST /v1/portal/endpoints/{id}/test/{type}': portal,
  'POST /v1/portal/endpoints/{id}/retry': portal,
  'POST /v1/portal/endpoints/{id}/deliveries/{deliveryId}/resend': portal,
  'GET /v1/portal/endpoints/{id}/deliveries/{deliveryId}': portal,

  // Writes need the scope `publish` too: see the module tests of sources.
  'GET /v1/sources': { scope: manage, limit: 'list' },
  'POST /v1/sources': {
    scope: manage,
    limit: 'topic',
    request: ({ topic }) => ({ query: '?dryRun=true', json: { ...source, topic } }),
  },
  'GET /v1/sources/{id}': { scope: manage, limit: 'job' },
  'PUT /v1/sources/{id}': {
    scope: manage,
    limit: 'job',
    request: ({ topic }) => ({ ...stale(), json: { ...source, topic } }),
  },
  'DELETE /v1/sources/{id}': { scope: manage, limit: 'job', request: stale },
  'GET /v1/sources/{id}/refusals': { scope: manage, limit: 'job' },
  // The provider's signature replaces the key.
  'POST /in/{id}': { scope: 'open', limit: 'none' },
  'GET /in/{id}': { scope: 'open', limit: 'none' },

  'GET /v1/subscriptions': { scope: manage, limit: 'list' },
  'POST /v1/subscriptions': {
    scope: manage,
    limit: 'create',
    request: ({ webhook: id, topic }) => ({ json: { id, topic, kind: 'webhook', webhook } }),
  },
  'GET /v1/subscriptions/{id}': { scope: manage, limit: 'subscription' },
  'PUT /v1/subscriptions/{id}': {
    scope: manage,
    limit: 'subscription',
    request: ({ topic }) => ({ json: { topic, kind: 'webhook', webhook } }),
  },
  'PATCH /v1/subscriptions/{id}': { scope: manage, limit: 'subscription', request: json({}) },
  'DELETE /v1/subscriptions/{id}': { scope: manage, limit: 'subscription', request: stale },
  'POST /v1/subscriptions/{id}/pause': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/resume': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/seek': {
    scope: manage,
    limit: 'subscription',
    request: json({ to: 'latest', dryRun: true }),
  },
  'GET /v1/subscriptions/{id}/stats': { scope: manage, orRead: true, limit: 'subscription' },
  'GET /v1/subscriptions/{id}/attempts': { scope: manage, limit: 'subscription' },
  'GET /v1/subscriptions/{id}/deliveries': { scope: manage, limit: 'subscription' },
  'GET /v1/subscriptions/{id}/deliveries/{deliveryId}': { scope: manage, limit: 'subscription' },
  'GET /v1/subscriptions/{id}/deliveries/{deliveryId}/attempts': {
    scope: manage,
    limit: 'subscription',
  },
  'GET /v1/subscriptions/{id}/gaps': { scope: manage, orRead: true, limit: 'subscription' },
  'GET /v1/subscriptions/{id}/files': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/flush': { scope: manage, limit: 'subscription' },
  'GET /v1/subscriptions/{id}/secret': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/secret/rotate': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/retry': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/test/{type}': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/test': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/resend': {
    scope: manage,
    limit: 'subscription',
    request: json({ events: [{ partition: 0, offset: 999 }] }),
  },
  'POST /v1/subscriptions/{id}/resend-range': {
    scope: manage,
    limit: 'subscription',
    request: json({ from: 'latest', to: 'latest' }),
  },
  'GET /v1/subscriptions/{id}/failure-groups': { scope: manage, limit: 'subscription' },
  'POST /v1/subscriptions/{id}/dead-letters/delete': { scope: manage, limit: 'subscription' },
  'GET /v1/subscriptions/{id}/dead-letters': { scope: manage, limit: 'subscription' },
  'GET /v1/subscriptions/{id}/dead-letters/{messageId}': {
    scope: manage,
    limit: 'subscription',
  },
  'DELETE /v1/subscriptions/{id}/dead-letters/{messageId}': {
    scope: manage,
    limit: 'subscription',
  },
  // `manage`, or `consume` for a purge: see the e2e tests of queues.
  'GET /v1/operations/{id}': { scope: 'any', limit: 'subscription' },

  'GET /v1/streams/{id}/events': {
    scope: consume,
    limit: 'subscription',
    request: () => ({ query: '?waitSeconds=0' }),
  },
  'POST /v1/streams/{id}/commit': {
    scope: consume,
    limit: 'subscription',
    request: json({ cursor: 'none' }),
  },
  'POST /v1/streams/{id}/tokens': { scope: consume, limit: 'subscription' },

  'POST /v1/queues/{id}/heartbeat': {
    scope: consume,
    limit: 'subscription',
    request: json({ partitions: [] }),
  },
  'POST /v1/queues/{id}/receive': {
    scope: consume,
    limit: 'subscription',
    request: json({ max: 1, waitSeconds: 0 }),
  },
  'POST /v1/queues/{id}/ack': settle,
  'POST /v1/queues/{id}/nack': settle,
  'POST /v1/queues/{id}/release': settle,
  'POST /v1/queues/{id}/extend': settle,
  'POST /v1/queues/{id}/reject': settle,
  'POST /v1/queues/{id}/purge': { scope: consume, limit: 'subscription' },
  'POST /v1/queues/{id}/jobs/purge': {
    scope: consume,
    limit: 'subscription',
    request: json({ states: ['delayed'], dryRun: true }),
  },
  'GET /v1/queues/{id}/jobs': { scope: consume, orManage: true, limit: 'subscription' },
  'GET /v1/queues/{id}/jobs/{jobId}': { scope: consume, orManage: true, limit: 'subscription' },
  'POST /v1/queues/{id}/jobs/{jobId}/cancel': { scope: consume, limit: 'subscription' },
  'POST /v1/queues/{id}/jobs/{jobId}/reject': { scope: consume, limit: 'subscription' },
  'POST /v1/queues/{id}/jobs/{jobId}/tokens': { scope: consume, limit: 'subscription' },
  'POST /v1/queues/{id}/waits': {
    scope: consume,
    limit: 'subscription',
    request: json({ waits: [{ id: 'a', jobId: 'a' }], waitSeconds: 0 }),
  },
  'GET /v1/queues/{id}/peek': { scope: consume, limit: 'subscription' },
  'GET /v1/queues/{id}/stats': { scope: consume, orRead: true, limit: 'subscription' },

  'GET /v1/activity/retention': { scope: admin, limit: 'none' },
  'GET /v1/cluster': { scope: admin, limit: 'none' },
  'GET /v1/cluster/permissions': { scope: admin, limit: 'none' },
  'GET /v1/cluster/topics': { scope: admin, limit: 'none' },
  'GET /v1/cluster/partitions': { scope: admin, limit: 'none' },

  // Their limits: see test/modules/activity/counters.test.ts.
  'GET /v1/activity/overview': { scope: manage, orRead: true, limit: 'list' },
  'POST /v1/subscriptions/{id}/compare': {
    scope: manage,
    limit: 'subscription',
    request: json({}),
  },
  'GET /v1/subscriptions/{id}/counts': { scope: manage, limit: 'subscription' },
  'GET /v1/activity/series': { scope: manage, orRead: true, limit: 'list' },
  'GET /v1/activity/subscriptions': { scope: manage, limit: 'list' },
  'GET /v1/activity/topics': { scope: manage, orRead: true, limit: 'list' },
  // Their limits: see test/modules/activity/groups.slow.test.ts and the e2e test of the map.
  'GET /v1/activity/groups': { scope: manage, orRead: true, limit: 'list' },
  'GET /v1/activity/groups/{group}': { scope: manage, orRead: true, limit: 'list' },
  'GET /v1/activity/groups/{group}/partitions': { scope: admin, limit: 'none' },
  'POST /v1/activity/groups/{group}/mute': { scope: manage, limit: 'installation' },
  'POST /v1/activity/groups/{group}/unmute': { scope: manage, limit: 'installation' },
  'GET /v1/activity/map': { scope: manage, limit: 'list' },
  // Its limits: see test/modules/activity/audit-log.ts.
  'GET /v1/activity/audit': { scope: manage, limit: 'list' },
  // Its limits: see test/modules/activity/attempts.test.ts.
  'GET /v1/activity/attempts': { scope: manage, limit: 'list' },

  'GET /v1/batch-jobs': { scope: manage, limit: 'list' },
  'POST /v1/batch-jobs': {
    scope: manage,
    limit: 'topic',
    request: ({ topic }) => ({ json: { topic } }),
  },
  'GET /v1/batch-jobs/{id}': { scope: manage, limit: 'job' },
  'DELETE /v1/batch-jobs/{id}': { scope: manage, limit: 'job' },
  'GET /v1/batch-jobs/{id}/slices': { scope: manage, limit: 'job' },
  'GET /v1/batch-jobs/{id}/files': { scope: manage, limit: 'job' },
  'POST /v1/batch-jobs/{id}/retry': { scope: manage, limit: 'job' },
  'POST /v1/batch-jobs/{id}/cancel': { scope: manage, limit: 'job' },
  'POST /v1/batch-jobs/{id}/claim': { scope: consume, limit: 'job' },
  'GET /v1/batch-jobs/{id}/events': { ...withLease, request: () => ({ query: '?lease=none' }) },
  'POST /v1/batch-jobs/{id}/progress': withLease,
  'POST /v1/batch-jobs/{id}/complete': withLease,
  'POST /v1/batch-jobs/{id}/release': withLease,
  'POST /v1/batch-jobs/{id}/fail': withLease,

  'POST /v1/session': { scope: 'any', limit: 'none' },
  'GET /v1/session': { scope: 'open', limit: 'none' },
  'DELETE /v1/session': { scope: 'open', limit: 'none' },
  'GET /v1/sign-in': { scope: 'open', limit: 'none' },
  'POST /v1/sign-in/start': { scope: 'open', limit: 'none' },
  'POST /v1/sign-in/finish': { scope: 'open', limit: 'none' },
  'GET /v1/sign-in/check': { scope: admin, limit: 'none' },
  'GET /v1/people': { scope: admin, limit: 'none' },
  'DELETE /v1/people/{id}': { scope: admin, limit: 'none' },
  'GET /v1/restore': { scope: admin, limit: 'none' },
  'POST /v1/restore/confirm': { scope: admin, limit: 'none' },
  'GET /v1/keys': { scope: admin, limit: 'none' },
  'POST /v1/keys': { scope: admin, limit: 'none' },
  'GET /v1/keys/{id}': { scope: admin, limit: 'none' },
  'DELETE /v1/keys/{id}': { scope: admin, limit: 'none' },
  'DELETE /v1/tenants/{id}': { scope: admin, limit: 'none', request: stale },
  'GET /v1/tenants/{id}/deletion': { scope: admin, limit: 'none' },
  'POST /v1/tenants/{id}/release': { scope: admin, limit: 'none' },
  'GET /v1/encryption': { scope: admin, limit: 'none' },
  'POST /v1/encryption/reencrypt': { scope: admin, limit: 'none' },
  'GET /v1/transport/{module}/dead-letters': { scope: admin, limit: 'none' },
  'POST /v1/transport/{module}/dead-letters/redrive': { scope: admin, limit: 'none' },
};

const ofWebhook = (more: (target: Target) => object = () => ({})): Access<unknown> => ({
  scope: manage,
  limit: 'subscription',
  request: (target) => ({ id: target.webhook, ...more(target) }),
});

/** Every public command over Kafka, by the name of its contract. */
export const commands: Readonly<Record<string, Access<unknown>>> = {
  'access.key.revoke.v1': { scope: admin, limit: 'none', request: () => ({ id: 'nobody' }) },
  'catalog.topic.delete.v1': {
    scope: manage,
    limit: 'catalog',
    request: ({ topic }) => ({ name: topic, ifMatch: '"stale"' }),
  },
  'catalog.topic.get.v1': {
    scope: manage,
    limit: 'topic',
    request: ({ topic }) => ({ name: topic }),
  },
  // `manage` or `consume`, like its route.
  'catalog.topic.list.v1': { scope: 'any', limit: 'list', request: () => ({}) },
  'catalog.topic.put.v1': {
    scope: manage,
    limit: 'catalog',
    request: ({ topic }) => ({ name: topic, topic: {} }),
  },
  'ingest.events.publish.v1': {
    scope: publish,
    limit: 'publish',
    request: ({ topic }) => ({
      topic,
      events: [{ specversion: '1.0', id: '1', source: '/access', type: 'asked' }],
    }),
  },
  'queues.messages.count.v1': {
    scope: consume,
    orRead: true,
    limit: 'subscription',
    request: ({ queue: id }) => ({ id }),
  },
  'queues.messages.receive.v1': {
    scope: consume,
    limit: 'subscription',
    request: ({ queue: id }) => ({ id, max: 1, waitSeconds: 0 }),
  },
  'queues.messages.settle.v1': {
    scope: consume,
    limit: 'subscription',
    request: ({ queue: id }) => ({ id, verb: 'ack', receipts: ['none'] }),
  },
  'scheduler.event.cancel.v1': { ...scheduled, request: ({ topic }) => ({ topic, id: 'none' }) },
  'scheduler.events.schedule.v1': {
    scope: publish,
    limit: 'publish',
    request: ({ topic }) => ({
      topic,
      events: [{ specversion: '1.0', id: 'later', source: '/access', type: 'asked' }],
      delaySeconds: 86_400,
    }),
  },
  'scheduler.schedule.put.v1': {
    scope: manage,
    limit: 'topic',
    request: ({ schedule: id, tenant, topic }) => ({
      id,
      tenant: tenant ?? undefined,
      ifMatch: '"stale"',
      schedule: { cron: '@yearly', topic, event: {} },
    }),
  },
  'streams.cursor.commit.v1': {
    scope: consume,
    limit: 'subscription',
    request: ({ stream }) => ({ subscription: stream, cursor: 'none' }),
  },
  'subscriptions.subscription.create.v1': {
    scope: manage,
    limit: 'create',
    request: ({ webhook: id, topic }) => ({
      subscription: { id, topic, kind: 'webhook', webhook },
    }),
  },
  'subscriptions.subscription.delete.v1': ofWebhook(() => ({ ifMatch: '"stale"' })),
  'subscriptions.subscription.get.v1': ofWebhook(),
  'subscriptions.subscription.list.v1': { scope: manage, limit: 'list', request: () => ({}) },
  'subscriptions.subscription.pause.v1': ofWebhook(),
  'subscriptions.subscription.put.v1': ofWebhook(({ topic }) => ({
    subscription: { topic, kind: 'webhook', webhook },
  })),
  'subscriptions.subscription.resume.v1': ofWebhook(),
  'subscriptions.subscription.update.v1': ofWebhook(() => ({ patch: {} })),
};

/** The scopes that each action of the SQS front needs together. All have the limit `subscription`. */
export const sqsActions: Readonly<Record<Action, readonly Scope[]>> = {
  GetQueueUrl: [],
  ListQueues: [],
  GetQueueAttributes: [],
  SendMessage: ['publish'],
  SendMessageBatch: ['publish'],
  ReceiveMessage: ['consume'],
  DeleteMessage: ['consume'],
  DeleteMessageBatch: ['consume'],
  ChangeMessageVisibility: ['consume'],
  ChangeMessageVisibilityBatch: ['consume'],
  PurgeQueue: ['consume'],
  StartMessageMoveTask: ['consume', 'publish'],
  ListMessageMoveTasks: ['consume'],
  CancelMessageMoveTask: ['consume'],
  CreateQueue: ['manage'],
  SetQueueAttributes: ['manage'],
  TagQueue: ['manage'],
  UntagQueue: ['manage'],
  ListQueueTags: ['manage'],
  ListDeadLetterSourceQueues: ['manage'],
  DeleteQueue: ['manage'],
};

import type { Connection } from '../http/connection.js';
import { BATCH_JOB, STREAM, SUBSCRIPTION, TOPIC } from '../http/paths.js';
import { NO_QUERY, routesOf, type Options } from '../http/routes.js';
import type { Scheduled } from '../publish/publisher.js';

const TENANT = '/v1/tenants/{id}';
const SCHEDULE = '/v1/schedules/{id}';
const SCHEDULED_EVENT = `${TOPIC}/scheduled-events/{id}` as const;

/** Like its route, but it also takes a `Date`. */
type Move = (
  topic: string,
  id: string,
  time: { publishAt: Date | string } | { delaySeconds: number },
  options?: Options<'PATCH', typeof SCHEDULED_EVENT>,
) => Promise<Scheduled>;

/** The methods for everyday management. Each rejects with a MillraceError or the signal's reason. */
export type Management = ReturnType<typeof managementOf>;

/** See `Management`. */
export function managementOf(connection: Connection) {
  const { route, withBody, list } = routesOf(connection);
  return {
    topics: {
      /** Creates, adopts or changes a topic. A setting that you leave out keeps its value. */
      put: withBody('PUT', TOPIC),
      get: route('GET', TOPIC, NO_QUERY),
      list: list('/v1/topics'),
      /** A topic that Millrace has created needs `{ data: 'delete' }`, and loses its events. */
      delete: route('DELETE', TOPIC),
      /** Registers the schema of an event type: `putSchema(topic, type, { schema })`. */
      putSchema: withBody('PUT', `${TOPIC}/schemas/{type}`),
      /** Tries a filter or a transform on recent events. It stores and sends nothing. */
      tryFilter: withBody('POST', `${TOPIC}/try-filter`, NO_QUERY),
    },
    subscriptions: {
      /** Creates or replaces a subscription. A setting that you leave out gets its default. */
      put: withBody('PUT', SUBSCRIPTION),
      /** Creates a subscription, by default with a generated id. It never acts twice. */
      create: withBody('POST', '/v1/subscriptions'),
      /** Changes only the given fields (JSON Merge Patch, RFC 7396). */
      update: withBody('PATCH', SUBSCRIPTION),
      get: route('GET', SUBSCRIPTION, NO_QUERY),
      list: list('/v1/subscriptions'),
      /** Also deletes its dead letters. A batch subscription first writes its events. */
      delete: route('DELETE', SUBSCRIPTION),
      pause: route('POST', `${SUBSCRIPTION}/pause`, NO_QUERY),
      resume: route('POST', `${SUBSCRIPTION}/resume`, NO_QUERY),
      /** Returns its backlog and other figures, which depend on its kind. */
      stats: route('GET', `${SUBSCRIPTION}/stats`, NO_QUERY),
      /** Starts an operation that replays or skips events. It never acts twice. */
      seek: withBody('POST', `${SUBSCRIPTION}/seek`, NO_QUERY),
      /** Starts an operation that sends a queue or a webhook a range again. It never acts twice. */
      resendRange: withBody('POST', `${SUBSCRIPTION}/resend-range`, NO_QUERY),
      /** Lists retries and dead letters by their cause, the largest group first. */
      failureGroups: list(`${SUBSCRIPTION}/failure-groups`),
      /** Starts an operation that retries `{ ids }`, or all in a state: `retry(id, { state: 'dead' })`. */
      retry: withBody('POST', `${SUBSCRIPTION}/retry`, NO_QUERY),
      /** Starts an operation that deletes dead letters permanently. */
      deleteDeadLetters: withBody('POST', `${SUBSCRIPTION}/dead-letters/delete`, NO_QUERY),
      /** Returns the progress of an operation, by its id. */
      operation: route('GET', '/v1/operations/{id}', NO_QUERY),
      /** Creates a token with which a browser can `watch` a stream. It never acts twice. */
      readToken: withBody('POST', `${STREAM}/tokens`, NO_QUERY),
    },
    schedules: {
      /** Creates or replaces a schedule. */
      put: withBody('PUT', SCHEDULE),
      get: route('GET', SCHEDULE),
      list: list('/v1/schedules'),
      delete: route('DELETE', SCHEDULE),
      pause: route('POST', `${SCHEDULE}/pause`),
      resume: route('POST', `${SCHEDULE}/resume`),
    },
    scheduledEvents: {
      get: route('GET', SCHEDULED_EVENT),
      list: list(`${TOPIC}/scheduled-events`),
      /** Gives an event a new time. It rejects once Millrace has begun to publish the event. */
      move: withBody('PATCH', SCHEDULED_EVENT) as Move,
      /** Cancels an event. It rejects once Millrace has begun to publish the event. */
      cancel: route('DELETE', SCHEDULED_EVENT),
    },
    batchJobs: {
      /** Creates a batch job or an export. `runBatchJob` creates its own. */
      create: withBody('POST', '/v1/batch-jobs', NO_QUERY),
      /** Returns its progress, with an estimate of the time left. */
      get: route('GET', BATCH_JOB, NO_QUERY),
      list: list('/v1/batch-jobs'),
      /** Lists its slices with their results, errors and gaps. */
      slices: list(`${BATCH_JOB}/slices`),
      /** Frees its failed slices, which workers then resume at their checkpoints. */
      retry: route('POST', `${BATCH_JOB}/retry`, NO_QUERY),
      cancel: route('POST', `${BATCH_JOB}/cancel`, NO_QUERY),
      /** Also deletes its results, so that its id can run again. */
      delete: route('DELETE', BATCH_JOB, NO_QUERY),
    },
    tenants: {
      /** Registers or replaces a tenant. A limit that you leave out is removed. */
      put: withBody('PUT', TENANT),
      get: route('GET', TENANT, NO_QUERY),
    },
    keys: {
      /** Only this result contains the key itself. It never acts twice. */
      create: withBody('POST', '/v1/keys', NO_QUERY),
      revoke: route('DELETE', '/v1/keys/{id}', NO_QUERY),
    },
  };
}

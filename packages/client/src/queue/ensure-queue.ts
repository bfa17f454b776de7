import { allow, MillraceError } from '../errors.js';
import type { Connection } from '../http/connection.js';
import { QUEUE, SUBSCRIPTION, TOPIC } from '../http/paths.js';
import { NO_TOPIC } from '../http/request-errors.js';
import { NO_QUERY, routesOf } from '../http/routes.js';
import type { components } from '../openapi.generated.js';
import { sleep } from '../signals.js';

type Definition = components['schemas']['PutSubscriptionBody'];

/**
 * The settings with which a missing queue is created. By default, `topic` is the queue's name, `start` is `resume`, and
 * `resultSeconds` is an hour.
 */
export type QueueSettings = Partial<
  Pick<Definition, 'topic' | 'start' | 'filter' | 'transform' | 'tenant' | 'allTenants' | 'raw'>
> &
  NonNullable<Definition['queue']> & {
    /**
     * Whether these settings also change an existing queue, if the key has the scope `manage`.
     * Otherwise you get a warning if it differs, and a worker does not start if the queue has never
     * had its `ordering`, `filter` or `transform`.
     * Default: only under `millrace dev`.
     */
    readonly update?: boolean;
    /**
     * Whether Millrace adopts the topic if Kafka has it already. That needs the scope `manage`.
     * Default: only under `millrace dev`.
     */
    readonly adoptTopic?: boolean;
  };

const NO_SUBSCRIPTION = 'SUBSCRIPTIONS.NOT_FOUND';
export const ID_TAKEN = 'SUBSCRIPTIONS.ID_TAKEN';
/** Millrace's modules learn of a new topic or queue within a moment, which needs no warning. */
const QUIET_ROUNDS = 10;

/** The error for a subscription that is not the wanted queue. */
export const conflict = (id: string, has: string): MillraceError =>
  new MillraceError(
    'CLIENT.QUEUE_CONFLICT',
    `The subscription "${id}" exists with ${has}. Match that, or use another id.`,
  );

/** Rejects a worker's start, if `ensureQueue` has found a reason. */
export function requireFit({ refusal }: { readonly refusal?: string | null }): void {
  if (refusal) throw new MillraceError('CLIENT.QUEUE_CONFLICT', refusal);
}

/**
 * Resolves when the queue can be read. Each round creates what is missing, so callers may race or
 * die at any step. An existing queue needs only the scope `consume`.
 * @returns the queue's topic and tenant, which may be any if the settings name none
 * @throws MillraceError CLIENT.QUEUE_CONFLICT or Millrace's refusal, or the signal's reason
 */
export async function ensureQueue(
  connection: Connection,
  id: string,
  {
    topic,
    start = 'resume',
    filter,
    transform,
    tenant,
    allTenants,
    raw,
    update,
    adoptTopic,
    ...queue
  }: QueueSettings,
  signal?: AbortSignal,
): Promise<{ topic: string; tenant: string | null; priorities: boolean; refusal?: string | null }> {
  const { route, withBody } = routesOf(connection);
  const options = { signal, retry: true };
  const wanted = { topic, tenant, filter, transform, queue };
  const compare = () =>
    withBody('POST', `${SUBSCRIPTION}/compare`, NO_QUERY)(id, wanted, options).catch(
      allow(NO_SUBSCRIPTION),
    );
  const body = {
    ...wanted,
    id,
    kind: 'queue',
    topic: topic ?? id,
    start,
    allTenants,
    raw,
    queue: { resultSeconds: 3600, ...queue },
  } as const;
  // It uses POST, because PUT would replace a queue that somebody has just created.
  const create = () =>
    withBody('POST', '/v1/subscriptions')(body, options).catch(async (error) => {
      // Either another caller was faster, or the key may not see the holder of the id.
      if (error?.code === ID_TAKEN && (await compare())) return;
      allow(NO_TOPIC, 'SUBSCRIPTIONS.OUTCOME_TOPIC_MISSING')(error);
      const name = error.code === NO_TOPIC ? body.topic : queue.outcomeTopic!;
      const found = await route('GET', TOPIC, NO_QUERY)(name, options).catch(allow(NO_TOPIC));
      // An operator decides about a topic that Kafka has lost, and about adopting one.
      if (found?.status === 'missing') throw error;
      if (found) return;
      const put = (how: object) => withBody('PUT', TOPIC)(name, {}, { signal, ...how });
      if (name !== body.topic || !queue.consumerGroup)
        return void (await put({ adopt: adoptTopic ? undefined : false }));
      // A consumer group's topic is only adopted, never created. The dry run fails unless that is allowed.
      if (!adoptTopic) await put({ adopt: false, dryRun: true });
      await put({ adopt: true });
    });
  const explain = (error: MillraceError): never => {
    const message = `Cannot create the queue "${id}": ${error?.message}`;
    throw error?.status ? new MillraceError(error.code, message, error) : error;
  };
  // A key that may not read the queue need not wait for it. The peek asks for no job, because its
  // payload would pass through Kafka again if another instance owns it.
  const isReady = () =>
    route('GET', `${QUEUE}/peek`)(id, { limit: 0, signal }).catch(
      (error) => error?.status === 403 || allow(NO_SUBSCRIPTION)(error),
    );

  for (let round = 0; ; round += 1) {
    const found = await compare();
    if (!found) await create().catch(explain);
    else if (found.conflict) throw conflict(id, found.conflict);
    else if (await isReady()) {
      if (found.patch && (update ?? found.isDevelopment) === true) {
        await withBody('PATCH', SUBSCRIPTION)(id, found.patch, options);
        return { ...found, refusal: null, priorities: queue.priorities ?? found.priorities };
      }
      if (found.warning) connection.logger.warn(found.warning);
      return found;
    }
    if (round < QUIET_ROUNDS) await sleep(round * 50, signal);
    else {
      const late = new MillraceError(NO_SUBSCRIPTION, `The queue "${id}" is not ready yet.`, {
        transient: true,
      });
      await connection.backOff(late, round, signal);
    }
  }
}

import type { Connection } from '../connection.js';
import { MillraceError, requireThat, type Logger } from '../errors.js';
import type { components } from '../openapi.generated.js';
import { isString, known } from '../options.js';
import { QUEUE, SUBSCRIPTION, TOPIC } from '../paths.js';
import { NO_QUERY, routesOf } from '../routes.js';
import { sleep } from '../signals.js';

type Schemas = components['schemas'];

/** The names of the options in `QueueDefinition`. */
export const DEFINITION = [
  'topic',
  'start',
  'filter',
  'transform',
  'queue',
  'tenant',
  'allTenants',
] as const;

/** A queue that the client creates if it is missing. An existing queue never changes. */
export interface QueueDefinition extends Pick<
  Schemas['PutSubscriptionBody'],
  (typeof DEFINITION)[number]
> {
  /** The queue's topic. The client creates the queue, its topic and its `outcomeTopic` if they are missing. */
  topic: string;
  /** Where a new queue starts. Default: `earliest`. */
  start?: Schemas['PutSubscriptionBody']['start'];
}

const NO_SUBSCRIPTION = 'SUBSCRIPTIONS.NOT_FOUND';
const NO_TOPIC = 'CATALOG.TOPIC_NOT_FOUND';
const NO_OUTCOME_TOPIC = 'SUBSCRIPTIONS.OUTCOME_TOPIC_MISSING';
const ID_TAKEN = 'SUBSCRIPTIONS.ID_TAKEN';
/** Millrace's modules learn of a new topic or queue within a moment, which needs no warning. */
const QUIET_ROUNDS = 10;

/** For `catch`: turns the errors with these codes into undefined. */
const allow =
  (...codes: unknown[]) =>
  (error: MillraceError): undefined => {
    if (!error?.code || !codes.includes(error.code)) throw error;
  };

/** JSON text that does not depend on the order of fields. */
const canonical = (json: unknown): string =>
  JSON.stringify(json, (_, value) =>
    value && typeof value === 'object' && !Array.isArray(value)
      ? Object.keys(value)
          .sort()
          .map((name) => [name, value[name]])
      : value,
  );

/** The `filterDigest` of a peek. */
const digestOf = async (filter: object): Promise<number> => {
  const bytes = new TextEncoder().encode(canonical(JSON.parse(JSON.stringify(filter))));
  return new DataView(await crypto.subtle.digest('SHA-256', bytes)).getUint16(0);
};

type Fields = Record<string, unknown>;

/** A group of settings, such as `perTenant`, may have more fields than the caller has named. */
const differences = (has: Fields, wanted: object, path = ''): string =>
  Object.entries(wanted)
    .map(([name, value]) => {
      const found = has[name] ?? null;
      if (value == null || canonical(value) === canonical(found)) return '';
      return found && name !== 'filter' && typeof value === 'object' && !Array.isArray(value)
        ? differences(found as Fields, value, `${name}.`)
        : `${path}${name} ${JSON.stringify(found)}, not ${JSON.stringify(value)}`;
    })
    .filter(Boolean)
    .join(', and ');

/**
 * Another kind, topic or tenant is an error. An operator may have changed the filter or the
 * settings, so that is only a warning.
 */
const compare = (
  id: string,
  has: Fields,
  wanted: Partial<QueueDefinition>,
  logger: Logger,
): void => {
  const { topic, tenant, filter, transform, queue } = wanted;
  const conflict = differences(has, { kind: 'queue', topic, tenant });
  if (conflict)
    throw new MillraceError(
      'CLIENT.QUEUE_CONFLICT',
      `The subscription "${id}" exists with ${conflict}. Choose another id.`,
    );
  const kept = differences(has, { filter, transform, ...queue });
  if (kept)
    logger.warn(
      `The queue "${id}" keeps ${kept}. Change it with subscriptions.update("${id}", ${JSON.stringify({ filter, transform, queue })}).`,
    );
};

const getSubscription = (connection: Connection, id: string, signal?: AbortSignal) =>
  routesOf(connection).route('GET', SUBSCRIPTION, NO_QUERY)(id, { signal });

/** It uses POST, because PUT would replace a queue that somebody has just created. */
const create = async (
  connection: Connection,
  id: string,
  definition: QueueDefinition,
  signal?: AbortSignal,
): Promise<void> => {
  const { route, withBody } = routesOf(connection);
  const { start = 'earliest' } = definition;
  const body = { ...definition, id, kind: 'queue', start } as const;
  await withBody('POST', '/v1/subscriptions')(body, { signal, retry: true }).catch(
    async (error) => {
      allow(NO_TOPIC, NO_OUTCOME_TOPIC, ID_TAKEN)(error);
      if (error.code !== ID_TAKEN) {
        const topic = error.code === NO_TOPIC ? body.topic : body.queue!.outcomeTopic!;
        const found = await route('GET', TOPIC, NO_QUERY)(topic, { signal }).catch(allow(NO_TOPIC));
        // An operator decides about a topic that Kafka has lost, and about adopting one.
        if (found?.status === 'missing') throw error;
        if (!found) await withBody('PUT', TOPIC)(topic, {}, { signal, adopt: false });
      } else {
        // Either another worker was faster, or the key may not see the holder of the id.
        const holder = getSubscription(connection, id, signal);
        if (!(await holder.catch(allow(NO_SUBSCRIPTION)))) throw error;
      }
    },
  );
};

/**
 * Resolves when the queue can be read. Each round creates what is missing, so workers may race or
 * die at any step. An existing queue needs only the scope `consume`.
 * @throws MillraceError CLIENT.QUEUE_CONFLICT or Millrace's refusal, or the signal's reason
 */
export const ensureQueue = async (
  connection: Connection,
  id: string,
  options: QueueDefinition & { readonly signal?: AbortSignal },
): Promise<void> => {
  const { signal, ...definition } = known(options, ...DEFINITION, 'signal');
  requireThat(
    definition.topic && isString(definition.topic),
    "Set topic to a topic's name to create the queue.",
  );
  const { route } = routesOf(connection);
  for (let round = 0; ; round += 1) {
    const ready = await route('GET', `${QUEUE}/peek`)(id, { limit: 1, signal }).catch(
      allow(NO_SUBSCRIPTION),
    );
    const explain = (error: MillraceError): never => {
      if (ready || !error?.status) throw error;
      throw new MillraceError(
        error.code,
        `Cannot create the queue "${id}": ${error.message}`,
        error,
      );
    };
    const found = await getSubscription(connection, id, signal)
      .catch(allow(NO_SUBSCRIPTION, ready && 'AUTH.SCOPE_MISSING'))
      .catch(explain);
    if (found && (ready || found.kind !== 'queue'))
      compare(id, { ...found, ...found.queue }, definition, connection.logger);
    else if (ready) {
      const { perTenant, perKey, debounce, resultSeconds } = definition.queue ?? {};
      const { topic, filter } = definition;
      // A page without HTTPS has no `subtle`.
      const differs = filter && crypto.subtle && (await digestOf(filter)) !== ready.filterDigest;
      const shown = { topic, filter: differs ? filter : undefined };
      const wanted = { ...shown, queue: { perTenant, perKey, debounce, resultSeconds } };
      const hidden = 'filterDigest' in ready ? '(hidden)' : null;
      compare(id, { ...ready, kind: 'queue', filter: hidden }, wanted, connection.logger);
    }
    if (ready) return;
    if (!found) await create(connection, id, definition, signal).catch(explain);
    if (round < QUIET_ROUNDS) await sleep(round * 50, signal);
    else {
      const late = new MillraceError(NO_SUBSCRIPTION, `The queue "${id}" is not ready yet.`, {
        transient: true,
      });
      await connection.backOff(late, round, signal);
    }
  }
};

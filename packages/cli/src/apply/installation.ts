/** The requests of `apply`. */
import { MillraceError } from '@millrace/client';
import { setTimeout as sleep } from 'node:timers/promises';

import { codeOf } from '../failure.js';
import { pagesOf, type Session } from '../session.js';
import type { Definitions, SubscriptionDefinition } from './definitions.js';
import {
  isSurplusSubscription,
  isSurplusTopic,
  type Change,
  type Rehearsal,
  type Rejection,
  type State,
} from './plan.js';

const TOPIC = '/v1/topics/{topic}';
const SCHEMA = '/v1/topics/{topic}/schemas/{type}';
const SUBSCRIPTION = '/v1/subscriptions/{id}';
/** A change reaches all processes within a second. */
const SPREAD = { attempts: 15, pauseMs: 200 };

const ifMatch = (etag?: string): Record<string, string> => (etag ? { 'if-match': etag } : {});

async function all<Entry>(pages: AsyncIterable<readonly Entry[]>): Promise<Entry[]> {
  const entries: Entry[] = [];
  for await (const page of pages) entries.push(...page);
  return entries;
}

/** Reads those entities that exist. */
async function readEach<Entity>(
  names: readonly string[],
  missing: string,
  read: (name: string) => Promise<Entity>,
) {
  const found = new Map<string, Entity>();
  for (const name of names)
    try {
      found.set(name, await read(name));
    } catch (error) {
      if (codeOf(error) !== missing) throw error;
    }
  return found;
}

/** POST fails if somebody has created the subscription meanwhile, where PUT would replace it. */
const saveSubscription = (
  request: Session['request'],
  id: string,
  body: SubscriptionDefinition,
  etag?: string,
  dryRun?: true,
) =>
  etag === undefined
    ? request('POST', '/v1/subscriptions', {
        body: { id, ...body },
        query: { dryRun },
        retry: true,
      })
    : request('PUT', SUBSCRIPTION, {
        params: { id },
        body,
        query: { dryRun },
        headers: ifMatch(etag),
      });

function rejectionOf(error: unknown): Rejection {
  const isAboutDefinition =
    error instanceof MillraceError && [400, 404, 409, 413, 422].includes(error.status ?? 0);
  if (!isAboutDefinition) throw error;
  const queues = error.problem['queues'] as Rejection['queues'];
  return { code: error.code, message: error.message, queues };
}

async function readSchemas(session: Session, topic: string) {
  const types = await all(
    pagesOf((query) =>
      session.request('GET', '/v1/topics/{topic}/schemas', { params: { topic }, query }),
    ),
  );
  const schemas = await readEach(
    types.map(({ type }) => type),
    'CATALOG.SCHEMA_NOT_FOUND',
    (type) => session.tagged((request) => request('GET', SCHEMA, { params: { topic, type } })),
  );
  return schemas.values();
}

async function readOwned(session: Session, file: Definitions) {
  if (file.owns === undefined) return { topics: [], subscriptions: [], subscribers: [] };
  const topics = await all(pagesOf((query) => session.request('GET', '/v1/topics', { query })));
  const subscriptions = await all(
    pagesOf((query) => session.request('GET', '/v1/subscriptions', { query })),
  );
  return {
    topics: topics.filter((each) => isSurplusTopic(file, each)).map(({ name }) => name),
    subscriptions: subscriptions
      .filter((each) => isSurplusSubscription(file, each))
      .map(({ id }) => id),
    subscribers: subscriptions.filter(({ topic }) => isSurplusTopic(file, { name: topic })),
  };
}

/** Reads what a file names or owns, and tries its subscriptions in dry runs. It changes nothing. */
export async function readState(session: Session, file: Definitions): Promise<State> {
  const owned = await readOwned(session, file);
  const [names, defined] = [
    Object.keys(file.topics ?? {}),
    Object.entries(file.subscriptions ?? {}),
  ];
  const topics = await readEach([...names, ...owned.topics], 'CATALOG.TOPIC_NOT_FOUND', (topic) =>
    session.tagged((request) => request('GET', TOPIC, { params: { topic } })),
  );
  const schemas: State['schemas'][number][] = [];
  for (const topic of names.filter((name) => topics.has(name)))
    schemas.push(...(await readSchemas(session, topic)));
  const ids = [...defined.map(([id]) => id), ...owned.subscriptions];
  const subscriptions = await readEach(ids, 'SUBSCRIPTIONS.NOT_FOUND', (id) =>
    session.tagged((request) => request('GET', SUBSCRIPTION, { params: { id } })),
  );
  const rehearsals = new Map<string, Rehearsal>();
  for (const [id, body] of defined) {
    const dryRun = saveSubscription(session.request, id, body, subscriptions.get(id)?.etag, true);
    rehearsals.set(id, await dryRun.then((result) => ({ result }), rejectionOf));
  }
  return { topics, schemas, subscriptions, rehearsals, subscribers: owned.subscribers };
}

function saveInCatalog(
  session: Session,
  change: Change & { kind: 'topic' | 'schema' },
  dryRun?: true,
): Promise<unknown> {
  const [topic, headers, query] = [change.name, ifMatch(change.etag), { dryRun }];
  if (change.kind === 'topic')
    return session.request('PUT', TOPIC, { params: { topic }, body: change.body, query, headers });
  const { type, body } = change;
  return change.action === 'create'
    ? session.request('PUT', `${SCHEMA}/{version}`, {
        params: { topic, type, version: 1 },
        body,
        query,
      })
    : session.request('PUT', SCHEMA, { params: { topic, type }, body, query, headers });
}

/** Tries the new and changed topics and schemas in dry runs. It changes nothing. */
export async function rejectionsOf(
  session: Session,
  changes: readonly Change[],
): Promise<ReadonlyMap<Change, Rejection>> {
  const rejections = new Map<Change, Rejection>();
  for (const change of changes)
    if (change.kind !== 'subscription' && change.action !== 'delete')
      await saveInCatalog(session, change, true).catch((error: unknown) =>
        rejections.set(change, rejectionOf(error)),
      );
  return rejections;
}

async function send(session: Session, change: Change): Promise<boolean> {
  const { name, etag } = change;
  const headers = ifMatch(etag);
  if (change.kind === 'subscription') {
    const { body } = change;
    if (body !== undefined) {
      const saved = await session.tagged((request) => saveSubscription(request, name, body, etag));
      return saved.etag !== etag;
    }
    await session.request('DELETE', SUBSCRIPTION, { params: { id: name }, headers });
  } else if (change.kind === 'topic' && change.action === 'delete') {
    const query = change.withEvents ? ({ data: 'delete' } as const) : {};
    await session.request('DELETE', TOPIC, { params: { topic: name }, query, headers });
  } else await saveInCatalog(session, change);
  return true;
}

/**
 * Makes one change, provided that its entity is still as it was read.
 * @returns false if Millrace already had the values that it does not show
 */
export async function makeChange(session: Session, change: Change): Promise<boolean> {
  for (let attempt = 1; ; attempt += 1)
    try {
      return await send(session, change);
    } catch (error) {
      const isAwaited = change.awaits !== undefined && codeOf(error) === change.awaits;
      if (!isAwaited || attempt === SPREAD.attempts) throw error;
      await sleep(SPREAD.pauseMs, undefined, { signal: session.signal });
    }
}

/** The requests of `apply`. */
import { MillraceError } from '@millrace/client';
import { setTimeout as sleep } from 'node:timers/promises';

import { hasWaitingEvents } from '../commands/scheduled-events.js';
import { codeOf, unless } from '../failure.js';
import { entriesOf, type Session } from '../session.js';
import { topicsOf } from '../topics-of.js';
import type { Change, Dependent, Dependents, Rehearsal, Rejection, State } from './change.js';
import type { Definitions } from './definitions.js';
import { isSurplus, isSurplusTopic, type DependentKind } from './plan.js';

const TOPIC = '/v1/topics/{topic}';
const TENANT = '/v1/tenants/{id}';
const SCHEMA = '/v1/topics/{topic}/schemas/{type}';
const NOT_FOUND: Readonly<Record<DependentKind, string>> = {
  subscription: 'SUBSCRIPTIONS.NOT_FOUND',
  schedule: 'SCHEDULES.NOT_FOUND',
  source: 'SOURCES.NOT_FOUND',
};
/** A change reaches all processes within a second. */
const SPREAD = { attempts: 15, pauseMs: 200 };
const ASKED_AT_ONCE = 8;

const ifMatch = (etag?: string): Record<string, string> => (etag ? { 'if-match': etag } : {});

/**
 * Makes a request that changes nothing for each item, several at once.
 * @returns the items with their results, in their order
 */
async function askEach<Item, Result>(
  session: Session,
  items: readonly Item[],
  ask: (item: Item) => Promise<Result>,
): Promise<[Item, Result][]> {
  const count = session.counter((done) => `Checked ${done} of ${items.length} definitions…`);
  const results: [Item, Result][] = [];
  // The loops share the iterator. The first error closes it, which ends the others too.
  const next = (function* () {
    yield* items.entries();
  })();
  const loop = async (): Promise<void> => {
    for (const [at, item] of next) {
      results[at] = [item, await ask(item)];
      count();
    }
  };
  await Promise.all(Array.from({ length: ASKED_AT_ONCE }, loop));
  return results;
}

/** Reads those entities that exist. */
async function readEach<Entity extends object>(
  session: Session,
  names: readonly string[],
  missing: string,
  read: (request: Session['request'], name: string) => Promise<Entity>,
) {
  const found = await askEach(session, names, (name) =>
    unless(
      missing,
      session.tagged((request) => read(request, name)),
    ),
  );
  return new Map(found.flatMap(([name, entity]) => (entity ? [[name, entity] as const] : [])));
}

/** POST fails if somebody has created the entity meanwhile, where PUT would replace it. */
function saveDependent(
  request: Session['request'],
  {
    kind,
    name: id,
    body,
    etag,
  }: { kind: DependentKind; name: string; body?: object; etag?: string },
  dryRun?: true,
): Promise<object> {
  const query = { dryRun };
  // Schedules have no POST.
  return etag === undefined && kind !== 'schedule'
    ? request('POST', `/v1/${kind}s`, { body: { id, ...body } as never, query, retry: true })
    : request('PUT', `/v1/${kind}s/{id}`, {
        params: { id },
        body: body as never,
        query,
        headers: ifMatch(etag),
      });
}

function rejectionOf(error: unknown): Rejection {
  const isAboutDefinition =
    error instanceof MillraceError && [400, 404, 409, 413, 422].includes(error.status ?? 0);
  if (!isAboutDefinition) throw error;
  const { queues, subscriptions, sources, schedules, others } = error.problem as Partial<Rejection>;
  return {
    code: error.code,
    message: error.message,
    queues,
    subscriptions,
    sources,
    schedules,
    others,
  };
}

async function readSchemas(session: Session, topic: string) {
  const types = await entriesOf((query) =>
    session.request('GET', '/v1/topics/{topic}/schemas', { params: { topic }, query }),
  );
  const schemas = await readEach(
    session,
    types.map(({ type }) => type),
    'SCHEMAS.NOT_FOUND',
    (request, type) => request('GET', SCHEMA, { params: { topic, type } }),
  );
  return [...schemas.values()];
}

/** An installation may run without the module of a kind, and then has none of it. */
const listDependents = (session: Session, kind: DependentKind): Promise<Dependent[]> =>
  entriesOf<Dependent>((query) => session.request('GET', `/v1/${kind}s`, { query })).catch(
    (error: unknown) => {
      if (kind === 'subscription' || codeOf(error) !== 'REQUEST.ROUTE_NOT_FOUND') throw error;
      return [];
    },
  );

async function readDependents(
  session: Session,
  file: Definitions,
  kind: DependentKind,
  surplusTopics: readonly string[],
): Promise<Dependents> {
  const defined = Object.entries<object>(file[`${kind}s`] ?? {});
  const mayDelete = file.owns?.[`${kind}s`] !== undefined || surplusTopics.length > 0;
  const all = mayDelete ? await listDependents(session, kind) : [];
  const surplus = all.filter((each) => isSurplus(file, kind, each));
  const ids = [...defined.map(([id]) => id), ...surplus.map(({ id }) => id)];
  const present = await readEach<Dependent>(session, ids, NOT_FOUND[kind], (request, id) =>
    request('GET', `/v1/${kind}s/{id}`, { params: { id } }),
  );
  const tried = await askEach(session, defined, ([name, body]): Promise<Rehearsal> => {
    const change = { kind, name, body, etag: present.get(name)?.etag };
    return saveDependent(session.request, change, true).then((result) => ({ result }), rejectionOf);
  });
  const rehearsals = new Map(tried.map(([[name], rehearsal]) => [name, rehearsal]));
  const ofSurplusTopics = all.filter((each) =>
    topicsOf(each).some((topic) => surplusTopics.includes(topic)),
  );
  return { present, rehearsals, ofSurplusTopics };
}

async function readSurplusTopics(session: Session, file: Definitions): Promise<string[]> {
  if (file.owns?.topics === undefined) return [];
  const topics = await entriesOf((query) => session.request('GET', '/v1/topics', { query }));
  return topics.filter((each) => isSurplusTopic(file, each)).map(({ name }) => name);
}

/**
 * Reads what a file names or owns, and tries its subscriptions, schedules and sources in dry runs.
 * It changes nothing.
 */
export async function readState(session: Session, file: Definitions): Promise<State> {
  const surplus = await readSurplusTopics(session, file);
  const names = Object.keys(file.topics ?? {});
  const topics = await readEach(
    session,
    [...names, ...surplus],
    'CATALOG.TOPIC_NOT_FOUND',
    (request, topic) => request('GET', TOPIC, { params: { topic } }),
  );
  const known = names.filter((name) => topics.has(name));
  const schemas = await askEach(session, known, (topic) => readSchemas(session, topic));
  const awaited = await askEach(session, surplus, (topic) => hasWaitingEvents(session, topic));
  const tenants = await readEach(
    session,
    Object.keys(file.tenants ?? {}),
    'TENANTS.NOT_FOUND',
    (request, id) => request('GET', TENANT, { params: { id } }),
  );
  const read = (kind: DependentKind) => readDependents(session, file, kind, surplus);
  return {
    topics,
    tenants,
    schemas: schemas.flatMap(([, ofTopic]) => ofTopic),
    awaitedTopics: awaited.flatMap(([topic, isAwaited]) => (isAwaited ? topic : [])),
    subscriptions: (await read('subscription')) as State['subscriptions'],
    schedules: await read('schedule'),
    sources: await read('source'),
  };
}

const saveTenant = (
  session: Session,
  { name: id, body, etag }: Change & { kind: 'tenant' },
  dryRun?: true,
): Promise<unknown> =>
  session.request('PUT', TENANT, {
    params: { id },
    body,
    query: { dryRun },
    headers: ifMatch(etag),
  });

function saveInCatalog(
  session: Session,
  change: Change & { kind: 'topic' | 'schema' },
  dryRun?: true,
): Promise<unknown> {
  const [topic, headers, query] = [change.name, ifMatch(change.etag), { dryRun }];
  if (change.kind === 'topic')
    return session.request('PUT', TOPIC, { params: { topic }, body: change.body, query, headers });
  const { type, body } = change;
  return change.action === 'create' && body.schema !== undefined
    ? session.request('PUT', `${SCHEMA}/{version}`, {
        params: { topic, type, version: 1 },
        body,
        query,
      })
    : session.request('PUT', SCHEMA, { params: { topic, type }, body, query, headers });
}

/** Tries the new and changed tenants, topics and schemas in dry runs. It changes nothing. */
export async function rejectionsOf(
  session: Session,
  changes: readonly Change[],
): Promise<ReadonlyMap<Change, Rejection>> {
  const rejections = new Map<Change, Rejection>();
  await askEach(session, changes, async (change) => {
    const note = (error: unknown) => rejections.set(change, rejectionOf(error));
    if (change.kind === 'tenant') await saveTenant(session, change, true).catch(note);
    if ((change.kind === 'topic' || change.kind === 'schema') && change.action !== 'delete')
      await saveInCatalog(session, change, true).catch(note);
  });
  return rejections;
}

async function send(session: Session, change: Change): Promise<boolean> {
  const { name, etag } = change;
  const headers = ifMatch(etag);
  if (change.kind === 'tenant') return saveTenant(session, change).then(() => true);
  if (change.kind !== 'topic' && change.kind !== 'schema') {
    if (change.body !== undefined) {
      const saved = await session.tagged((request) => saveDependent(request, change));
      return saved.etag !== etag;
    }
    const query = change.kind === 'subscription' ? { force: change.force } : undefined;
    const target = { params: { id: name }, headers, query };
    await session.request('DELETE', `/v1/${change.kind}s/{id}`, target as never);
  } else if (change.kind === 'topic' && change.action === 'delete') {
    const query = { data: change.withEvents ? 'delete' : undefined, force: change.force } as const;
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

/** Compares a file with the state of an installation. Pure. */
import type { Change, Dependent, Difference, Rejection, State, Topic } from './change.js';
import {
  definedPartOf,
  delayOf,
  hasHiddenValues,
  isMapping,
  longestWaitOf,
  sections,
  type Definitions,
  type Fault,
  type Section,
  type SourceDefinition,
  type SubscriptionDefinition,
  type TenantDefinition,
  type TopicDefinition,
} from './definitions.js';
import { isDeepStrictEqual } from 'node:util';
import { topicsOf } from '../topics-of.js';
import { newRequireTenantOf, rankOf, retentionChangeOf } from './order.js';
import { getsPortal, getsRoom, getsTarget } from './prerequisites.js';
import { endsIgnoring, topicFaults } from './topic-rules.js';

/** The kinds of entities that depend on a topic: they read from it, or publish to it. */
export const dependentKinds = ['subscription', 'schedule', 'source'] as const;
export type DependentKind = (typeof dependentKinds)[number];

/** What the command line has allowed. */
export interface Permissions {
  readonly prune?: boolean;
  readonly withEvents?: boolean;
  readonly force?: boolean;
  readonly allowReorder?: boolean;
  /** Refuses to lower a retention, because that deletes events. */
  readonly keepRetention?: boolean;
}

/** The changes in their order. With a refusal, none of them may be made. */
export interface Plan {
  readonly changes: readonly Change[];
  readonly refusals: readonly Fault[];
  /** Sentences about entities that stay although the file lacks them. */
  readonly notes: readonly string[];
}

/** The share of one definition in a plan. */
type Part = Partial<Plan>;

/** The default topic of notifications is in the catalog, like those of users. */
const OWN_TOPIC = /^millrace[.-]/;
const TENANT_REQUIRED = 'CATALOG.TENANT_REQUIRED';
const EVENT_REFUSED = ['INGEST.SCHEMA_MISMATCH', 'INGEST.SCHEMA_MISSING', 'INGEST.EVENT_TOO_LARGE'];

const matches = (pattern: string, name: string): boolean =>
  pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;

const isUnlisted = (file: Definitions, section: Section, name: string) =>
  !Object.hasOwn(file[section] ?? {}, name) &&
  (file.owns?.[section] ?? []).some((pattern) => matches(pattern, name));

/** Whether a file owns a topic, and no longer defines it. */
export const isSurplusTopic = (file: Definitions, { name }: Pick<Topic, 'name'>): boolean =>
  !OWN_TOPIC.test(name) && isUnlisted(file, 'topics', name);

/** Whether a file owns an entity, and no longer defines it. It never owns a tenant's. */
export const isSurplus = (
  file: Definitions,
  kind: DependentKind,
  { id, tenant }: Dependent,
): boolean => tenant === null && isUnlisted(file, `${kind}s`, id);

const refusal = (kind: DependentKind | 'tenant', name: string, reason: string): Part => ({
  refusals: [{ path: [`${kind}s`, name], message: `${kind}s.${name}: ${reason}` }],
});

function differencesOf(from: unknown, to: unknown, field = ''): Difference[] {
  if (isDeepStrictEqual(from, to)) return [];
  if (!isMapping(from) || !isMapping(to)) return [{ field, from, to }];
  const [before, after] = [new Map(Object.entries(from)), new Map(Object.entries(to))];
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
    differencesOf(before.get(key), after.get(key), field === '' ? key : `${field}.${key}`),
  );
}

function planTenant(name: string, body: TenantDefinition, state: State): Part {
  const present = state.tenants.get(name);
  const change = { kind: 'tenant', name, body, etag: present?.etag } as const;
  if (present === undefined) return { changes: [{ ...change, action: 'create' }] };
  if (present.status !== 'active')
    return refusal('tenant', name, 'It is deleted. Take it out of the file, or release its id.');
  const limits = { endpoints: null, eventsPerSecond: null, ...body.limits };
  const wanted = { ...present, name: body.name ?? null, metadata: body.metadata ?? {}, limits };
  const differences = differencesOf(present, wanted);
  return differences.length === 0
    ? {}
    : { changes: [{ ...change, action: 'update', differences }] };
}

function planTopic(name: string, wanted: TopicDefinition, state: State, may: Permissions): Part {
  const { schemas: _, ...body } = wanted;
  const present = state.topics.get(name);
  if (present === undefined)
    return {
      changes: [{ kind: 'topic', action: 'create', name, body: { ...body, force: may.force } }],
    };
  if (present.status === 'missing') {
    const message = `The topic ${name} was deleted in Kafka, with its events. Create it again first.`;
    return { refusals: [{ path: ['topics', name], message }] };
  }
  const differences = differencesOf(present, { ...present, ...body });
  if (differences.length === 0) return {};
  const change = { kind: 'topic', action: 'update', name, etag: present.etag } as const;
  return {
    changes: [
      {
        ...change,
        differences,
        body: { ...body, allowReorder: may.allowReorder, force: may.force },
      },
    ],
  };
}

function planSchemas(name: string, { schemas = {} }: TopicDefinition, state: State): Part {
  const stored = state.schemas.filter(({ topic }) => topic === name);
  const changes = Object.entries(schemas).flatMap(([type, body]): Change[] => {
    const present = stored.find((each) => each.type === type);
    const change = { kind: 'schema', name, type, body, etag: present?.etag } as const;
    if (present === undefined) return [{ ...change, action: 'create' }];
    const differences = differencesOf(present, { ...present, ...body });
    return differences.length === 0 ? [] : [{ ...change, action: 'update', differences }];
  });
  const notes = stored
    .filter(({ type }) => !Object.hasOwn(schemas, type))
    .map(
      ({ type }) => `The schema ${type} of ${name} is not in the file. It stays with its topic.`,
    );
  return { changes, notes };
}

/** The retention that a change gives to a topic, in seconds; undefined: it sets none. */
function newRetentionOf(change: Change | undefined): number | undefined {
  if (change?.kind !== 'topic') return undefined;
  const isSet = change.action === 'create' || retentionChangeOf(change) !== undefined;
  const seconds = isSet ? change.body?.retentionSeconds : undefined;
  return seconds === -1 ? Infinity : seconds;
}

/** Whether the planned change of its topic removes the reason why a subscription was rejected. */
function isCured(body: SubscriptionDefinition, code: string, ofTopic: Change | undefined): boolean {
  if (code === 'CATALOG.TOPIC_NOT_FOUND') return ofTopic?.action === 'create';
  if (code === TENANT_REQUIRED) return newRequireTenantOf(ofTopic) === false;
  // Such a change comes after the subscriptions.
  if (newRequireTenantOf(ofTopic) === true) return false;
  const seconds = newRetentionOf(ofTopic) ?? -Infinity;
  return code === 'QUEUES.DELAY_INVALID' && seconds >= longestWaitOf(body);
}

/** A dry run knows only the present retention, so only the plan can compare with the new one. */
function clashWithRetention(body: SubscriptionDefinition, ofTopic: Change | undefined) {
  const seconds = newRetentionOf(ofTopic) ?? Infinity;
  // A topic's retention may later fall below a backoff, but never below a delay.
  const wait = ofTopic?.action === 'create' ? longestWaitOf(body) : delayOf(body);
  return wait > seconds
    ? `It holds messages back for ${wait} s, but its topic would keep events for only ${seconds} s.`
    : undefined;
}

function planSubscription(
  name: string,
  body: SubscriptionDefinition,
  state: State,
  earlier: readonly Change[],
): Part {
  const present = state.subscriptions.present.get(name);
  const rehearsal = state.subscriptions.rehearsals.get(name)!;
  const refused = (reason: string): Part => refusal('subscription', name, reason);
  if (present?.status === 'broken') return refused('Its topic was deleted. Delete it first.');
  const ofTopics = earlier.filter(
    (each) => each.kind === 'topic' && topicsOf(body).includes(each.name),
  );
  if (
    'code' in rehearsal &&
    !ofTopics.some((each) => isCured(body, rehearsal.code, each)) &&
    !getsPortal(rehearsal.code, earlier) &&
    !getsTarget(body, rehearsal.code, earlier) &&
    !getsRoom(body, rehearsal.code, earlier)
  )
    return refused(`${rehearsal.message} (${rehearsal.code})`);
  const clash = ofTopics.map((each) => clashWithRetention(body, each)).find(Boolean);
  if (clash !== undefined) return refused(clash);
  const awaits = 'code' in rehearsal ? rehearsal.code : undefined;
  const change = { kind: 'subscription', name, body, awaits, etag: present?.etag } as const;
  if (present === undefined) return { changes: [{ ...change, action: 'create' }] };
  // The dry run has filled in the defaults. Without one, the file's own values must do.
  const wanted =
    'result' in rehearsal
      ? rehearsal.result
      : {
          ...present,
          ...(body.topics && { topics: body.topics }),
          allTenants: body.allTenants ?? false,
          raw: body.raw ?? false,
          transform: body.transform ?? null,
          queue: present.queue && {
            ...present.queue,
            ...body.queue,
            retry: { ...present.queue.retry, ...body.queue?.retry },
          },
          webhook: present.webhook && {
            ...present.webhook,
            debounce: body.webhook?.debounce ?? null,
          },
        };
  const differences = differencesOf(definedPartOf(present), definedPartOf(wanted));
  if (differences.length > 0) return { changes: [{ ...change, action: 'update', differences }] };
  return hasHiddenValues(body) ? { changes: [{ ...change, action: 'resend' }] } : {};
}

/** Whether a planned change of its topic may remove the reason why a schedule or source was rejected. */
function mayBeCured(code: string, topic: string, earlier: readonly Change[]): boolean {
  const ofTopic = earlier.filter(({ name }) => name === topic);
  if (code === 'CATALOG.TOPIC_NOT_FOUND')
    return ofTopic.some(({ kind, action }) => kind === 'topic' && action === 'create');
  if (code === TENANT_REQUIRED) return ofTopic.some((each) => newRequireTenantOf(each) === false);
  if (code === 'CATALOG.HEADERS_IGNORED') return ofTopic.some(endsIgnoring);
  // A dry run checks a schedule's event against the present schemas and size limit.
  return EVENT_REFUSED.includes(code) && ofTopic.some((each) => newRequireTenantOf(each) !== true);
}

function planPublisher(
  change: Change & { kind: 'schedule' | 'source' },
  state: State,
  earlier: readonly Change[],
): Part {
  const { kind, name } = change;
  const { secrets = [], ...body } = change.body as SourceDefinition;
  const present = state[`${kind}s`].present.get(name);
  const rehearsal = state[`${kind}s`].rehearsals.get(name)!;
  if ('code' in rehearsal && !mayBeCured(rehearsal.code, body.topic, earlier))
    return refusal(kind, name, `${rehearsal.message} (${rehearsal.code})`);
  const awaits = 'code' in rehearsal ? rehearsal.code : undefined;
  const tried = { ...change, awaits, etag: present?.etag };
  if (present === undefined) return { changes: [tried] };
  const wanted = 'result' in rehearsal ? rehearsal.result : { ...present, ...body };
  const differences = differencesOf(definedPartOf(present), definedPartOf(wanted));
  const counts = [present, wanted].map((view) => (view as { secretCount?: number }).secretCount);
  differences.push(...differencesOf(counts[0], counts[1], 'secretCount'));
  if (differences.length > 0) return { changes: [{ ...tried, action: 'update', differences }] };
  return secrets.length > 0 ? { changes: [{ ...tried, action: 'resend' }] } : {};
}

/** A file that was cut off, or rendered from nothing, must not delete everything that it owns. */
function doubtAbout(file: Definitions): string | undefined {
  const { owns } = file;
  if (owns === undefined)
    return "--prune deletes only what the file owns. Name that, such as owns: { subscriptions: ['shop-*'] }.";
  if (sections.every((name) => Object.keys(file[name] ?? {}).length === 0))
    return 'The file defines nothing, so --prune would delete all that it owns.';
  const lacking = sections.find((name) => owns[name] && !file[name]);
  return (
    lacking &&
    `The file owns ${lacking}, but has no such section. To delete them all, write ${lacking}: {}.`
  );
}

/** The entities that would still use a topic after the changes, such as `source stripe`. */
const dependentsStayingOn = (topic: string, file: Definitions, state: State): string[] =>
  dependentKinds.flatMap((kind) => {
    const defined = file[`${kind}s`] ?? {};
    // A schedule or source of the file may move to another topic. A tenant's schedule is another one.
    const others = state[`${kind}s`].ofSurplusTopics.filter(
      (each) =>
        !isSurplus(file, kind, each) &&
        !(Object.hasOwn(defined, each.id) && (kind !== 'schedule' || each.tenant === null)),
    );
    return [...others, ...Object.entries(defined).map(([id, body]) => ({ ...body, id }))]
      .filter((each) => topicsOf(each).includes(topic))
      .map(({ id }) => `${kind} ${id}`);
  });

function obstacleToDeleting(
  { name, managed }: Topic,
  [staying]: readonly string[],
  may: Permissions,
) {
  if (staying !== undefined)
    return `--prune cannot delete the topic ${name}, because the ${staying} stays.`;
  return managed && !may.withEvents
    ? `--prune would delete the topic ${name} with all its events. Confirm with --with-events.`
    : undefined;
}

function planDeletions(file: Definitions, state: State, may: Permissions): Part {
  const topics = [...state.topics.values()].filter((each) => isSurplusTopic(file, each));
  const changes = [
    ...dependentKinds.flatMap((kind) =>
      [...state[`${kind}s`].present.values()]
        .filter((each) => isSurplus(file, kind, each))
        .map(({ id, etag }): Change => ({
          kind,
          action: 'delete',
          name: id,
          etag,
          force: may.force,
        })),
    ),
    ...topics.map(({ name, etag, managed }): Change => ({
      kind: 'topic',
      action: 'delete',
      name,
      etag,
      withEvents: managed,
      force: may.force,
    })),
  ];
  if (!may.prune)
    return {
      notes: changes.map(
        ({ kind, name }) => `The ${kind} ${name} is not in the file. --prune deletes it.`,
      ),
    };
  const reasons = [
    doubtAbout(file),
    ...topics.map((topic) =>
      obstacleToDeleting(topic, dependentsStayingOn(topic.name, file, state), may),
    ),
    ...(may.force ? [] : state.awaitedTopics).map(
      (name) =>
        `--prune would delete the topic ${name}, so its scheduled events would be deleted. Cancel them, or confirm with --force.`,
    ),
  ];
  return {
    changes,
    refusals: reasons.flatMap((message) => (message ? [{ path: ['owns'], message }] : [])),
  };
}

/** The changes that make an installation match a file. It never deletes an entity to replace it. */
export function plan(file: Definitions, state: State, may: Permissions): Plan {
  const ofTenants = Object.entries(file.tenants ?? {}).map(([id, body]) =>
    planTenant(id, body ?? {}, state),
  );
  const ofTopics = Object.entries(file.topics ?? {}).flatMap(([name, topic]) => [
    planTopic(name, topic ?? {}, state, may),
    planSchemas(name, topic ?? {}, state),
  ]);
  const earlier = ofTopics.flatMap(({ changes = [] }) => changes);
  const ofSubscriptions = Object.entries(file.subscriptions ?? {}).map(([id, body]) =>
    planSubscription(id, body, state, [
      ...earlier,
      ...ofTenants.flatMap(({ changes = [] }) => changes),
    ]),
  );
  const ofPublishers = (['schedule', 'source'] as const).flatMap((kind) =>
    Object.entries(file[`${kind}s`] ?? {}).map(([name, body]) =>
      planPublisher({ kind, action: 'create', name, body }, state, earlier),
    ),
  );
  const parts = [
    ...ofTenants,
    ...ofTopics,
    ...ofSubscriptions,
    ...ofPublishers,
    planDeletions(file, state, may),
  ];
  const all = parts.flatMap(({ changes = [] }) => changes);
  return {
    changes: all.toSorted((a, b) => rankOf(a, state) - rankOf(b, state)),
    refusals: [...topicFaults(file, all), ...parts.flatMap(({ refusals = [] }) => refusals)],
    notes: parts.flatMap(({ notes = [] }) => notes),
  };
}

const REORDER_ADVICE =
  'More partitions break the order by key between older and newer events, so a debounced key can end with its older event. Confirm with --allow-reorder.';

/** Whether earlier changes remove the reason why a topic or a schema was rejected. */
function isCuredBy(earlier: readonly Change[], change: Change, rejection: Rejection) {
  const {
    code,
    queues,
    subscriptions = queues,
    sources = [],
    schedules = [],
    others = [],
  } = rejection;
  const has = (kind: Change['kind'], name: string) =>
    earlier.some((each) => each.kind === kind && each.name === name);
  if (code === 'CATALOG.TOPIC_NOT_FOUND') return has('topic', change.name);
  // One that changes, and still waits too long or lacks a tenant, is a refusal of its own.
  return (
    (subscriptions?.every((id) => has('subscription', id)) ?? false) &&
    sources.every((id) => has('source', id)) &&
    schedules.every((id) => has('schedule', id)) &&
    others.length === 0
  );
}

/** Adds the results of the dry runs of a plan's tenants, topics and schemas. */
export function withRejections(planned: Plan, rejections: ReadonlyMap<Change, Rejection>): Plan {
  const refusals = [...planned.refusals];
  const changes = planned.changes.map((change, index) => {
    const rejection = rejections.get(change);
    if (rejection === undefined) return change;
    const { code, message } = rejection;
    if (isCuredBy(planned.changes.slice(0, index), change, rejection))
      return { ...change, awaits: code };
    const path = [
      change.kind === 'tenant' ? 'tenants' : 'topics',
      change.name,
      ...(change.kind === 'schema' ? ['schemas', change.type] : []),
    ];
    const reason = code === 'TOPICS.REORDER_NOT_ALLOWED' ? REORDER_ADVICE : message;
    refusals.push({ path, message: `${path.join('.')}: ${reason} (${code})` });
    return change;
  });
  return { ...planned, changes, refusals };
}

import { Injectable, Logger } from '@nestjs/common';

import type { Downstream } from '#kafka/contracts/activity.contracts.js';
import {
  listSchedulePublishers,
  listSourcePublishers,
  MAX_PUBLISHERS,
  type Publisher,
} from '#kafka/contracts/publishers.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectRequestClient, InjectStateTable } from '#kafka/transport/tokens.js';
import { KeyLimited } from '#kits/auth/auth.errors.js';
import { seesGroups } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { healthOf, openMessageOf } from '#kits/subscriptions/domain/health.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import { messageOf } from '#lib/errors/message-of.js';
import {
  consumerGroupOf,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import { severity } from '../../counters/domain/attention.js';
import { GetRates } from '../../counters/use-cases/get-rates.js';
import { SelectCounters } from '../../counters/use-cases/select-counters.js';
import {
  SurveyBacklogs,
  withBacklogIn,
  type Survey,
} from '../../counters/use-cases/survey-backlogs.js';
import { isTrouble } from '../../groups/domain/group-progress.js';
import type { GroupTopicView } from '../../groups/domain/group-view.js';
import { ShowGroups, type ShownGroups } from '../../groups/use-cases/show-groups.js';
import { firstsOf, type Alike } from '../../reading/visible-subscriptions.js';
import {
  consumersAfter,
  MapDrawing,
  rankOf,
  topicId,
  type MapNode,
  type SystemMap,
} from '../domain/system-map.js';
import { TopicPublishers, type PublisherSample } from '../reading/topic-publishers.js';

/** The busiest topics come first. */
const MAX_TOPICS = 500;
/** More of the operator's subscriptions of one kind on the same topics share a box. */
const MAX_SINGLE_SUBSCRIPTIONS = 25;

const PUBLISHERS = [
  { kind: 'source', contract: listSourcePublishers },
  { kind: 'schedule', contract: listSchedulePublishers },
] as const;

/** What the parts of one map share. */
interface Canvas {
  readonly drawing: MapDrawing;
  /** Events per second by the name of each topic on the map. */
  readonly published: ReadonlyMap<string, number>;
  /** Deliveries per second by the uid of a subscription. */
  readonly delivered: ReadonlyMap<string, number>;
  readonly samples: ReadonlyMap<string, PublisherSample>;
}

/** Draws the map of everything that a key sees, from definitions, consumer groups and recent events. */
@Injectable()
export class DrawMap {
  private readonly logger = new Logger('Map');
  private readonly publishers = PUBLISHERS.map(({ kind, contract }) => ({
    kind,
    reading: new CachedReading(() => this.client.request(contract, {}), {
      onError: (error) => this.logger.warn(`The map lacks its ${kind}s: ${messageOf(error)}`),
    }),
  }));

  constructor(
    @InjectRequestClient('activity') private readonly client: RequestClient,
    @InjectStateTable(subscriptionsState) private readonly table: StateTable<SubscriptionState>,
    private readonly select: SelectCounters,
    private readonly rates: GetRates,
    private readonly survey: SurveyBacklogs,
    private readonly groups: ShowGroups,
    private readonly topicPublishers: TopicPublishers,
  ) {}

  /** A part that cannot be read becomes an omission. @throws KeyLimited, DatabaseUnavailable */
  async execute(principal: Principal): Promise<SystemMap> {
    // The rates and the groups of a topic are those of all its tenants and subscriptions.
    if (!seesGroups(principal)) throw new KeyLimited();
    await this.table.caughtUp();
    const { topics, subscriptions } = this.select.execute(principal);
    const counting = this.rates.execute();
    const [rates, survey, groups, samples, publishers] = await Promise.all([
      counting,
      this.survey.execute(firstsOf(subscriptions), 'recent'),
      counting.then((counted) => this.groups.all(principal, { rates: counted })),
      this.topicPublishers.reading.recent(),
      Promise.all(this.publishers.map(({ reading }) => reading.recent())),
    ]);
    const busiest = topics
      .map(({ name }) => [name, rates.published(name)] as const)
      .sort(([, one], [, other]) => other - one);
    const canvas: Canvas = {
      drawing: new MapDrawing(),
      published: new Map(busiest.slice(0, MAX_TOPICS)),
      delivered: rates.delivered,
      samples: samples?.byTopic ?? new Map(),
    };
    drawTopics(canvas);
    for (const alike of subscriptions) drawSubscriptions(canvas, alike, survey);
    drawGroups(canvas, groups);
    drawClaims(canvas, subscriptions);
    const omissions = [
      ...groups.omissions,
      ...survey.unavailable.map((kind) => `The state of each ${kind} subscription is unknown.`),
    ];
    for (const [index, { kind }] of this.publishers.entries()) {
      const reply = publishers[index];
      if (reply === undefined)
        omissions.push(`The ${kind}s are missing: their module did not reply.`);
      if (reply?.publishers.length === MAX_PUBLISHERS)
        omissions.push(`There are too many ${kind}s to show all.`);
      for (const publisher of reply?.publishers ?? []) drawPublisher(canvas, kind, publisher);
    }
    if (samples === undefined)
      omissions.push(
        'Millrace cannot read recent events now, so arrows from handlers are missing.',
      );
    if (samples?.unsampled.some((topic) => canvas.published.has(topic)))
      omissions.push(
        'Millrace has yet to read some topics, so arrows from handlers can be missing.',
      );
    if (topics.length > MAX_TOPICS)
      omissions.push(`The map has only the ${MAX_TOPICS} busiest of ${topics.length} topics.`);
    return { since: rates.since, ...canvas.drawing.finish(), omissions };
  }

  /** Who gets what a subscription's handlers publish. @throws the errors of `execute` */
  async downstream(principal: Principal, uid: string): Promise<Downstream> {
    const map = await this.execute(principal);
    const box = boxOf(this.select.execute(principal).subscriptions, uid);
    return { consumers: box ? consumersAfter(map, box) : [], omissions: map.omissions };
  }
}

const SINGLE = { count: 1, forTenants: false, deadLetters: 0 };

function drawTopics({ drawing, published }: Canvas): void {
  for (const [name, perSecond] of published) {
    const noState = { state: null, message: null };
    drawing.addNode({ id: topicId(name), kind: 'topic', name, ...SINGLE, ...noState, perSecond });
  }
}

/** The id of the box that alike subscriptions share; undefined: each has its own. */
function sharedBoxOf({ first, members }: Alike): string | undefined {
  if (first.tenant !== null) return `tenants:${first.kind}`;
  const isCrowd = members.size > MAX_SINGLE_SUBSCRIPTIONS && consumerGroupOf(first) === undefined;
  return isCrowd ? `many:${first.kind}:${subscribedTopics(first).join()}` : undefined;
}

function ownBoxOf(subscription: SubscriptionState): string {
  const group = consumerGroupOf(subscription);
  return group === undefined ? `${subscription.kind}:${subscription.id}` : `group:${group}`;
}

/** The id of a subscription's box; undefined: it is none of these. */
function boxOf(subscriptions: readonly Alike[], uid: string): string | undefined {
  const alike = subscriptions.find(({ members }) => members.has(uid));
  return alike && (sharedBoxOf(alike) ?? ownBoxOf(alike.members.get(uid)!));
}

function drawOutputs(drawing: MapDrawing, from: string, some: readonly SubscriptionState[]): void {
  for (const topic of new Set(some.flatMap(outputsOf)))
    drawing.addEdge({ from, to: topicId(topic), perSecond: null, learntFrom: 'definition' });
}

/** Its cost follows the busy subscriptions, not the number of all. */
function drawSubscriptions(canvas: Canvas, alike: Alike, survey: Survey): void {
  const { drawing, published, delivered } = canvas;
  const { first, members } = alike;
  const topics = subscribedTopics(first).filter((topic) => published.has(topic));
  if (topics.length === 0) return;
  // A service is one box, however many queues it has. `drawGroups` draws it.
  if (consumerGroupOf(first) !== undefined) {
    for (const each of members.values()) drawOutputs(drawing, ownBoxOf(each), [each]);
    return;
  }
  const isKnown = first.status !== 'active' || !survey.unavailable.includes(first.kind);
  const draw = (
    id: string,
    name: string | null,
    some: readonly SubscriptionState[],
    uids: string[],
  ) => {
    const [health] = some
      .map((each) => healthOf(each, survey.backlogs.get(each.uid)?.health))
      .sort((one, other) => severity[other.state] - severity[one.state]);
    const perSecond = uids.reduce((total, uid) => total + (delivered.get(uid) ?? 0), 0);
    drawing.addNode({
      id,
      kind: first.kind,
      name,
      count: name === null ? members.size : 1,
      forTenants: first.tenant !== null,
      state: isKnown ? health!.state : null,
      message: isKnown ? openMessageOf(health!) : null,
      perSecond,
      deadLetters: [...new Set(some)].reduce(
        (total, { uid }) => total + (survey.backlogs.get(uid)?.deadLetters ?? 0),
        0,
      ),
    });
    // The counters do not say from which of a webhook's topics an event came.
    const read = {
      perSecond: topics.length === 1 ? perSecond : null,
      learntFrom: 'definition',
    } as const;
    for (const topic of topics) drawing.addEdge({ from: topicId(topic), to: id, ...read });
    drawOutputs(drawing, id, some);
  };
  const shared = sharedBoxOf(alike);
  if (shared === undefined)
    for (const each of members.values()) draw(ownBoxOf(each), each.id, [each], [each.uid]);
  else {
    const uids = [...(members.size <= delivered.size ? members : delivered).keys()];
    const some = [first, ...withBacklogIn(alike, survey)];
    draw(
      shared,
      null,
      some,
      uids.filter((uid) => members.has(uid)),
    );
  }
}

/** The topics to which Millrace itself publishes for a subscription. */
const outputsOf = ({ kind, settings }: SubscriptionState): readonly string[] =>
  kind === 'queue'
    ? [settings.outcomeTopic, settings.deadLetterTopic].filter((topic) => topic != null)
    : [];

/** The arrows from handlers to the topics whose events name them. */
function drawClaims(
  { drawing, published, samples }: Canvas,
  subscriptions: readonly Alike[],
): void {
  for (const [topic, rate] of published)
    for (const [uid, { share }] of samples.get(topic)?.subscriptions ?? []) {
      const from = boxOf(subscriptions, uid);
      if (from === undefined) continue;
      drawing.addEdge({ from, to: topicId(topic), perSecond: share * rate, learntFrom: 'events' });
    }
}

/** The worse of a group's own state in a topic, unless it is muted, and the health of its queue. */
function stateIn(view: GroupTopicView, muted: boolean): Pick<MapNode, 'state' | 'message'> {
  const own = muted
    ? { state: null, message: 'It is muted.' }
    : { state: view.state, message: isTrouble(view.state) ? view.message : null };
  const { queue } = view;
  const { state, message } =
    queue && queue.state !== 'healthy' && rankOf(queue) > rankOf(own) ? queue : own;
  return { state, message: state && message ? `In ${view.topic}: ${message}` : message };
}

function drawGroups({ drawing, published }: Canvas, { rows }: ShownGroups): void {
  for (const { view: group, topics } of rows)
    for (const view of topics) {
      const { topic, perSecond, queue, deadLetters } = view;
      // A group that has left a topic, or was never seen to read it, is not what happens now.
      if ((view.state === 'inactive' && !queue) || !published.has(topic)) continue;
      const id = `group:${group.id}`;
      const { state, message } = stateIn(view, group.muted);
      const box = { ...SINGLE, count: drawing.has(id) ? 0 : 1, deadLetters: deadLetters ?? 0 };
      drawing.addNode({ id, kind: 'group', name: group.id, ...box, state, message, perSecond });
      const trouble = state && rankOf({ state }) > rankOf({ state: 'healthy' }) ? state : undefined;
      const learntFrom = queue ? 'definition' : 'kafka';
      drawing.addEdge({ from: topicId(topic), to: id, perSecond, learntFrom, state: trouble });
    }
}

const FAILURES = { source: 'It refuses requests.', schedule: 'Its last run has failed.' };

function drawPublisher(
  { drawing, published, samples }: Canvas,
  kind: keyof typeof FAILURES,
  { id: name, topic, forTenants, count, state, perSecond: ownRate }: Publisher,
): void {
  const rate = published.get(topic);
  if (rate === undefined) return;
  const id =
    name !== null ? `${kind}:${name}` : forTenants ? `tenants:${kind}` : `many:${kind}:${topic}`;
  // A source counts no events, but each of them names it.
  const share =
    kind === 'source' && name !== null ? (samples.get(topic)?.sources.get(name) ?? 0) : null;
  const perSecond = share === null ? ownRate : share * rate;
  const message = state === 'failing' ? FAILURES[kind] : null;
  drawing.addNode({ id, kind, name, count, forTenants, state, message, perSecond, deadLetters: 0 });
  drawing.addEdge({ from: id, to: topicId(topic), perSecond, learntFrom: 'definition' });
}

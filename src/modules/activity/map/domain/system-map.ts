/** The map of who publishes to which topic, and who reads it. Pure. */
import * as s from '#lib/json/schema.js';
import { healthStates } from '#model/subscriptions/health.js';
import {
  subscriptionKinds,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { groupStates } from '../../groups/domain/group-progress.js';

/** The states of all kinds of boxes, mildest first. A box for several has the worst of theirs. */
const SEVERITY = [
  ...(['inactive', 'unknown', 'healthy', 'paused', 'behind', 'falling-behind'] as const),
  ...(['disabled', 'failing', 'no-members', 'stalled', 'stuck', 'expiring'] as const),
] satisfies readonly (typeof healthStates | typeof groupStates)[number][];

const perSecond = s.nullable(s.number('Events per second, on average. Null: unknown.'));

const nodeSchema = s.object({
  id: s.string('Unique on this map.'),
  kind: s.choice(['source', 'schedule', 'topic', ...subscriptionKinds, 'group']),
  name: s.nullable(s.string(), 'Its name or id. Null: the box stands for `count` of its kind.'),
  count: s.integer(),
  forTenants: s.boolean('Whether the box stands for those of tenants.'),
  state: s.nullable(s.choice(SEVERITY), 'The worst in the box. Null: a topic, or unknown.'),
  message: s.nullable(s.string('Why it is in that state.')),
  perSecond,
  deadLetters: s.integer(),
});

const edgeSchema = s.object({
  from: s.string(),
  to: s.string(),
  perSecond,
  learntFrom: s.choice(
    ['definition', 'kafka', 'events'],
    "`kafka`: a group's commits or partitions. `events`: recent events name this subscription in `causationsubscription`. That is their publisher's claim, and the rate is an estimate.",
  ),
  state: s.optional(
    s.choice(SEVERITY, 'Only on an arrow to a consumer group that is not healthy in this topic.'),
  ),
});

/** The response of GET /v1/activity/map. */
export const mapSchema = s.object({
  since: s.time('The rates of topics and subscriptions count from this time.'),
  nodes: s.array(nodeSchema),
  edges: s.array(edgeSchema),
  omissions: s.array(s.string(), 'Sentences on what may be missing, and why.'),
});
export type SystemMap = s.Infer<typeof mapSchema>;
export type MapNode = s.Infer<typeof nodeSchema>;
export type MapEdge = s.Infer<typeof edgeSchema>;

/** The id of a topic's box. */
export const topicId = (name: string): string => `topic:${name}`;

/**
 * Whether a subscription can have caused an event: it must be the operator's, or belong to the
 * event's tenant. So no tenant can draw an arrow for another.
 */
export const fitsTenant = (
  { tenant }: Pick<SubscriptionState, 'tenant'>,
  eventTenant: string | null,
): boolean => tenant === null || tenant === eventTenant;

const sum = (one: number | null, other: number | null): number | null =>
  one === null || other === null ? null : one + other;

/** How much a box needs attention. */
export const rankOf = ({ state }: Pick<MapNode, 'state'>): number =>
  state === null ? -1 : SEVERITY.indexOf(state);

/** A box that reads a topic. */
export interface Consumer extends Pick<MapNode, 'name' | 'count'> {
  readonly kind: Exclude<MapNode['kind'], 'topic' | 'source' | 'schedule'>;
  readonly topic: string;
}

/** The readers that the arrows lead to from a box, the nearest first. */
export function consumersAfter({ nodes, edges }: SystemMap, id: string): Consumer[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const arrows = Map.groupBy(edges, ({ from }) => from);
  const consumers: Consumer[] = [];
  // The loop also visits the boxes that it adds.
  const reached = new Set([id]);
  for (const from of reached)
    for (const { to } of arrows.get(from) ?? []) {
      if (reached.has(to)) continue;
      reached.add(to);
      const { kind, name, count } = byId.get(to)!;
      if (kind !== 'topic' && kind !== 'source' && kind !== 'schedule')
        consumers.push({ kind, name, count, topic: byId.get(from)!.name! });
    }
  return consumers;
}

/** Collects boxes and arrows. Those with the same id, or the same ends, add up to one. */
export class MapDrawing {
  private readonly nodes = new Map<string, MapNode>();
  private readonly edges = new Map<string, MapEdge>();

  has(id: string): boolean {
    return this.nodes.has(id);
  }

  addNode(node: MapNode): void {
    const known = this.nodes.get(node.id);
    if (known === undefined) return void this.nodes.set(node.id, node);
    const { state, message } = rankOf(node) > rankOf(known) ? node : known;
    const [count, rate] = [known.count + node.count, sum(known.perSecond, node.perSecond)];
    const deadLetters = known.deadLetters + node.deadLetters;
    this.nodes.set(node.id, { ...known, count, state, message, perSecond: rate, deadLetters });
  }

  /** A definition proves an arrow, so it outranks a claim for the same one. Add definitions first. */
  addEdge(edge: MapEdge): void {
    const key = JSON.stringify([edge.from, edge.to]);
    const known = this.edges.get(key);
    if (known === undefined) return void this.edges.set(key, edge);
    const isAlike = known.learntFrom === edge.learntFrom;
    const rate = isAlike
      ? sum(known.perSecond, edge.perSecond)
      : (known.perSecond ?? edge.perSecond);
    this.edges.set(key, { ...known, perSecond: rate });
  }

  /** The boxes and arrows in a stable order, without arrows to a box that is not on the map. */
  finish(): Pick<SystemMap, 'nodes' | 'edges'> {
    const rounded = <Part extends MapNode | MapEdge>(part: Part): Part => ({
      ...part,
      perSecond: part.perSecond && Number(part.perSecond.toPrecision(3)),
    });
    const sorted = <Part>(parts: ReadonlyMap<string, Part>): Part[] =>
      [...parts.keys()].sort().map((key) => parts.get(key)!);
    const edges = sorted(this.edges).filter(({ from, to }) => this.has(from) && this.has(to));
    return { nodes: sorted(this.nodes).map(rounded), edges: edges.map(rounded) };
  }
}

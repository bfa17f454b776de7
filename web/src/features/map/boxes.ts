import type { LinkProps } from '@tanstack/react-router';
import type { ResponseOf } from '../../api/client';
import type { Tone } from '../../components';
import { formatCompact, plural } from '../../lib/format';
import { GROUP_STATES } from '../groups/group';
import { HEALTH } from '../subscriptions/health';

/** The boxes and arrows of the map. */
export type SystemMap = ResponseOf<'GET', '/v1/activity/map'>;
export type MapNode = SystemMap['nodes'][number];
export type MapEdge = SystemMap['edges'][number];

/** The word for each kind of box. */
export const KIND_NAMES: Record<MapNode['kind'], string> = {
  source: 'source',
  schedule: 'schedule',
  topic: 'topic',
  queue: 'queue',
  webhook: 'webhook',
  stream: 'stream',
  batch: 'batch subscription',
  group: 'consumer group',
};

/** How Millrace knows of an arrow. */
export const EVIDENCE: Record<MapEdge['learntFrom'], string> = {
  definition: 'Its definition',
  kafka: "Kafka's consumer groups",
  events: 'Recent events name it as their publisher',
};

/** A box's name, or what it stands for. */
export const titleOf = ({ name, kind, count, forTenants }: MapNode): string =>
  name ?? `${plural(count, KIND_NAMES[kind])}${forTenants ? ' of tenants' : ''}`;

/** The name and the colour of a box's state; undefined: there is nothing to point out. */
export const stateOf = ({ state }: MapNode): { label: string; tone: Tone } | undefined =>
  state === null || state === 'healthy' ? undefined : { ...GROUP_STATES, ...HEALTH }[state];

/** Whether somebody should look at a box. */
export const isTroubled = (node: MapNode): boolean =>
  ['warn', 'bad'].includes(stateOf(node)?.tone ?? '');

/** A rate in the unit that gives it a whole number. */
export function formatRate(perSecond: number): string {
  const [factor, unit] =
    perSecond >= 1 ? [1, 's'] : perSecond >= 1 / 60 ? [60, 'min'] : [3_600, 'h'];
  return `${formatCompact(Number((perSecond * factor).toPrecision(2)))}/${unit}`;
}

/** The page of a box. That of a group is in the topic that its message names, or else in its first. */
export function pageOf(node: MapNode, { edges }: Pick<SystemMap, 'edges'>): LinkProps {
  const { kind, name, id, message } = node;
  if (kind === 'topic') return { to: '/topics/$topic', params: { topic: name! } };
  if (kind === 'schedule') return { to: '/schedules' };
  if (kind === 'source')
    return name ? { to: '/sources/$id', params: { id: name } } : { to: '/sources' };
  if (kind !== 'group')
    return name
      ? { to: '/subscriptions/$id', params: { id: name } }
      : { to: '/subscriptions', search: { kind } };
  const topics = edges.filter(({ to }) => to === id).map(({ from }) => from.replace('topic:', ''));
  const topic = topics.find((each) => message?.startsWith(`In ${each}:`)) ?? topics[0]!;
  return { to: '/topics/$topic/subscriptions', params: { topic }, search: { group: name! } };
}

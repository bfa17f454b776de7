import type { LinkProps } from '@tanstack/react-router';
import type { ResponseOf } from '../../api/client';
import type { Tone } from '../../components';
import { plural } from '../../lib/format';
import { GROUP_STATES, isAlarming } from '../groups/group';
import { withLabels } from '../labels/labels';
import { HEALTH } from '../subscriptions/health';

/** The boxes and arrows of the map. */
export type SystemMap = ResponseOf<'GET', '/v1/activity/map'>;
export type MapNode = SystemMap['nodes'][number];
export type MapEdge = SystemMap['edges'][number];

const FEW_ARROWS = 5;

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

type Part = Partial<Pick<MapNode, 'state'>>;

/** The name and the colour of a box's or an arrow's state; undefined: there is nothing to point out. */
export const stateOf = ({ state }: Part): { label: string; tone: Tone } | undefined =>
  !state || state === 'healthy' ? undefined : { ...GROUP_STATES, ...HEALTH }[state];

/** Why a box has its state. */
export const messageOf = ({ message }: MapNode): string => withLabels(message ?? '', 'any');

/** Whether somebody should look at a box or an arrow. */
export const isTroubled = (part: Part): boolean => isAlarming(stateOf(part)?.tone ?? 'neutral');

/** Whether a box is in trouble, or has dead letters. */
export const needsAttention = (node: MapNode): boolean => isTroubled(node) || node.deadLetters > 0;

/** Only the boxes that need attention, with the arrows on which they are stuck, or with all of a few. */
export function troubleOf({ nodes, edges }: SystemMap): Pick<SystemMap, 'nodes' | 'edges'> {
  const shown = nodes.filter(needsAttention).flatMap(({ id }) => {
    const own = edges.filter(({ from, to }) => from === id || to === id);
    const stuck = own.filter(isTroubled);
    return stuck.length > 0 ? stuck : own.length <= FEW_ARROWS ? own : [];
  });
  const ends = new Set(shown.flatMap(({ from, to }) => [from, to]));
  return {
    nodes: nodes.filter((node) => needsAttention(node) || ends.has(node.id)),
    edges: [...new Set(shown)],
  };
}

/** The page of a box. */
export function pageOf({ kind, name }: MapNode): LinkProps {
  if (kind === 'topic') return { to: '/topics/$topic', params: { topic: name! } };
  if (kind === 'group') return { to: '/groups/$group', params: { group: name! } };
  if (kind === 'schedule') return { to: '/schedules' };
  if (kind === 'source')
    return name ? { to: '/sources/$id', params: { id: name } } : { to: '/sources' };
  return name
    ? { to: '/subscriptions/$id', params: { id: name } }
    : { to: '/subscriptions', search: { kind } };
}

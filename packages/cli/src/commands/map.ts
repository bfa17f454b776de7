import type { ResponseOf } from '@millrace/client';

import type { Command } from '../command.js';
import type { Session } from '../session.js';
import { printable } from '../text.js';

type SystemMap = ResponseOf<'GET', '/v1/activity/map'>;
type MapNode = SystemMap['nodes'][number];

const WELL: readonly MapNode['state'][] = [null, 'unknown', 'healthy', 'paused'];

/** Adds `millrace map`. */
export function addMap(program: Command, session: () => Session): void {
  program
    .command('map')
    .summary('print who publishes to which topic and who reads it, as Mermaid')
    .description(
      'Prints a Mermaid flowchart. A dotted arrow is learnt from recent events, which name their publisher.',
    )
    .examples('map > system.mmd', 'map --json')
    .action(() => show(session()));
}

async function show(session: Session): Promise<void> {
  const map = await session.request('GET', '/v1/activity/map');
  for (const each of map.omissions) session.note(`note: ${printable(each)}`);
  await session.show(map, mermaidOf(map));
}

/** A group's id is foreign text. As entity codes, its characters mean nothing to Mermaid or HTML. */
const escaped = (text: string): string =>
  printable(text).replaceAll(/[^\p{L}\p{N} ._-]/gu, (each) => `#${each.codePointAt(0)};`);

function rateText(perSecond: number): string {
  const [factor, unit] =
    perSecond >= 1 ? [1, 's'] : perSecond >= 1 / 60 ? [60, 'min'] : [3_600, 'h'];
  return `${Number((perSecond * factor).toPrecision(2))}/${unit}`;
}

function boxOf({ kind, name, count, forTenants, state }: MapNode): string {
  if (kind === 'topic') return `(["${escaped(name!)}"])`;
  const title = name === null ? `${count}${forTenants ? ' of tenants' : ''}` : escaped(name);
  const label = `["${kind}: ${title}${state === null || state === 'healthy' ? '' : `<br>${state}`}"]`;
  return WELL.includes(state) ? label : `${label}:::trouble`;
}

/** The map as a Mermaid flowchart. */
export function mermaidOf({ nodes, edges }: SystemMap): string {
  const names = new Map(nodes.map(({ id }, index) => [id, `n${index}`]));
  const arrows = edges.map(({ from, to, perSecond, learntFrom }) => {
    const line = learntFrom === 'events' ? '-.->' : '-->';
    return `${names.get(from)} ${line}${perSecond ? `|"${rateText(perSecond)}"|` : ''} ${names.get(to)}`;
  });
  const boxes = nodes.map((node) => `${names.get(node.id)}${boxOf(node)}`);
  const style = 'classDef trouble stroke:#be2532,stroke-width:3px';
  return ['flowchart LR', ...boxes, ...arrows, style].join('\n  ');
}

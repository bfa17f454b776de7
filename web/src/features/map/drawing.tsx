import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';
import { classes } from '../../lib/classes';
import { formatCompact, formatRate } from '../../lib/format';
import {
  EVIDENCE,
  isTroubled,
  KIND_NAMES,
  messageOf,
  pageOf,
  stateOf,
  titleOf,
  type MapEdge,
  type MapNode,
} from './boxes';
import { keyOf, placesOf, type Parts, type Sized } from './graph';
import { linesOf, shortened } from './label';
import { Zoom } from './zoom';

const LINE = 17;
const PADDING = 12;
/** A box's detail changes, and must not move the layout. This is the room for the longest. */
const DETAIL_WIDTH = 196;
/** A topic has its rate beside its name, because a map has many more topics than other boxes. */
const RATE_WIDTH = 76;

const pen = document.createElement('canvas').getContext('2d')!;

const linesIn = (node: MapNode, prefix: string) =>
  linesOf(shortened(titleOf({ ...node, forTenants: false }), prefix));

/** A box is as large as its name needs. */
function sizeOf(node: MapNode, prefix: string): Sized {
  pen.font = `500 14px ${getComputedStyle(document.body).fontFamily}`;
  const lines = linesIn(node, prefix);
  const text = Math.ceil(Math.max(...lines.map((line) => pen.measureText(line).width)));
  const [width, height] = [text + 2 * PADDING, lines.length * LINE];
  return node.kind === 'topic'
    ? { id: node.id, width: width + RATE_WIDTH, height: height + 7 }
    : { id: node.id, width: Math.max(DETAIL_WIDTH, width), height: height + LINE + PADDING };
}

function Box(props: Sized & { node: MapNode; prefix: string; x: number; y: number }) {
  const { node, prefix, x, y, width, height } = props;
  const { id, kind, name, perSecond, deadLetters } = node;
  const [title, state] = [titleOf(node), stateOf(node)];
  const isTopic = kind === 'topic';
  const rate = isTopic && perSecond ? formatRate(perSecond) : undefined;
  const what = name === null ? (node.forTenants ? 'of tenants' : undefined) : KIND_NAMES[kind];
  const dead = deadLetters > 0 && `${formatCompact(deadLetters)} dead`;
  // A state and dead letters matter more than the kind, and all three do not fit.
  const short = kind === 'group' && (state || dead) ? 'group' : what;
  const detail = [isTopic || (state && dead) ? undefined : short, state?.label ?? rate].filter(
    Boolean,
  );
  return (
    <g
      transform={`translate(${x} ${y})`}
      className={classes(
        'map-box',
        isTopic && 'map-topic',
        isTroubled(node) && `map-trouble tone-${state!.tone}`,
      )}
    >
      <Link {...pageOf(node)}>
        <title>
          {`${title}: ${[what, state?.label ?? rate, dead].filter(Boolean).join(', ')}. ${messageOf(node)}`.trim()}
        </title>
        <rect width={width} height={height} rx={isTopic ? 12 : 5} />
        <text className="map-name">
          {linesIn(node, prefix).map((line, at) => (
            <tspan key={at} x={PADDING} y={(at + 1) * LINE + (isTopic ? 0 : 2)}>
              {line}
            </tspan>
          ))}
        </text>
        <text
          x={isTopic ? width - 28 : PADDING}
          y={height - (isTopic ? 7 : 10)}
          className="map-detail"
        >
          {detail.join(' · ')}
          {dead && (
            <tspan className="map-dead tone-bad">
              {detail.length > 0 && ' · '}
              {dead}
            </tspan>
          )}
        </text>
      </Link>
      <Link to="/map" search={{ around: id }} aria-label={`Show the neighbours of ${title}`}>
        <title>{`Show the neighbours of ${title}`}</title>
        <g className="map-focus" transform={`translate(${width - 17} ${height - 12})`}>
          <circle r="12" />
          <path d="M-4 0a4 4 0 1 0 8 0 4 4 0 1 0-8 0M-7 0h3M4 0h3M0-7v3M0 4v3" />
        </g>
      </Link>
    </g>
  );
}

function Arrow({ edge, path, label }: { edge: MapEdge; path: string; label: object }) {
  const state = isTroubled(edge) ? stateOf(edge) : undefined;
  const text = state?.label ?? (edge.perSecond ? formatRate(edge.perSecond) : undefined);
  return (
    <g
      className={classes(
        `map-arrow map-from-${edge.learntFrom}`,
        state && `map-arrow-trouble tone-${state.tone}`,
      )}
      aria-hidden
    >
      <title>Learnt from: {EVIDENCE[edge.learntFrom]}</title>
      <path d={path} markerEnd="url(#map-head)" />
      {text && <text {...label}>{text}</text>}
    </g>
  );
}

/** The boxes, without `prefix`, and arrows as a picture. Its layout changes only when one comes or goes. */
export function Drawing({ nodes, edges, prefix }: Parts<MapNode, MapEdge> & { prefix: string }) {
  const sizes = nodes.map((node) => sizeOf(node, prefix));
  const shape = JSON.stringify([sizes, edges.map(({ from, to }) => ({ from, to }))]);
  const { width, height, corners, arrows } = useMemo(
    () => placesOf(...(JSON.parse(shape) as Parameters<typeof placesOf>)),
    [shape],
  );
  const trouble = nodes.find(isTroubled) ?? nodes.find(({ deadLetters }) => deadLetters > 0);
  return (
    <Zoom width={width} height={height} startAt={trouble && corners.get(trouble.id)}>
      <marker
        id="map-head"
        viewBox="0 0 8 8"
        refX="8"
        refY="4"
        markerWidth="8"
        markerHeight="8"
        markerUnits="userSpaceOnUse"
        orient="auto"
      >
        <path d="M0 0l8 4-8 4z" />
      </marker>
      {edges
        .toSorted((one, other) => +isTroubled(one) - +isTroubled(other))
        .map((edge) => (
          <Arrow key={keyOf(edge)} edge={edge} {...arrows.get(keyOf(edge))!} />
        ))}
      {nodes.map((node, at) => (
        <Box key={node.id} node={node} prefix={prefix} {...sizes[at]!} {...corners.get(node.id)!} />
      ))}
    </Zoom>
  );
}

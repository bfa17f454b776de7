/** Selects a part of the map, and gives its boxes and arrows their places. Pure. */
import { Graph, layout } from '@dagrejs/dagre';

interface Box {
  id: string;
  name: string | null;
}

interface Arrow {
  from: string;
  to: string;
}

interface Point {
  x: number;
  y: number;
}

/** Boxes and the arrows between them. */
export interface Parts<Node extends Box = Box, Edge extends Arrow = Arrow> {
  nodes: Node[];
  edges: Edge[];
}

/** A box with its size in pixels. */
export interface Sized {
  id: string;
  width: number;
  height: number;
}

/** The room for an arrow's rate, in pixels. */
const LABEL = { width: 44, height: 14, labelpos: 'c' } as const;
/** The distance between arrows that run up or down side by side. */
const LANE = 9;
const MARGIN = 8;

/** Identifies an arrow. */
export const keyOf = ({ from, to }: Arrow): string => JSON.stringify([from, to]);

/** Some boxes with their direct neighbours, and with the readers of the topics that they write to. */
export function around<Node extends Box, Edge extends Arrow>(
  map: Parts<Node, Edge>,
  isWanted: (node: Node) => boolean,
): Parts<Node, Edge> {
  const wanted = new Set(map.nodes.filter(isWanted).map(({ id }) => id));
  const written = new Set(
    map.edges
      .filter(({ from, to }) => wanted.has(from) && to.startsWith('topic:'))
      .map(({ to }) => to),
  );
  const edges = map.edges.filter(
    ({ from, to }) => wanted.has(from) || wanted.has(to) || written.has(from),
  );
  const shown = new Set([...wanted, ...edges.flatMap(({ from, to }) => [from, to])]);
  return { nodes: map.nodes.filter(({ id }) => shown.has(id)), edges };
}

/** Where everything is, in pixels. */
export interface Places {
  width: number;
  height: number;
  /** The top left corner of each box. */
  corners: Map<string, Point>;
  /** By `keyOf`: an SVG path, and the middle of its label. */
  arrows: Map<string, { path: string; label: Point }>;
}

/** A step of an arrow from one column to the next. */
interface Step {
  /** The x of the column on its left, as the library has placed it. */
  gap: number;
  /** The steps of a bundle share their upright part: they all enter or leave the same service. */
  bundle: string;
  from: Point;
  to: Point;
}

/** Gives each bundle of a gap the first lane in which it touches no other one. */
function lanesOf(steps: Step[]): Map<string, number> {
  const spans = [...Map.groupBy(steps, ({ bundle }) => bundle)].map(([bundle, own]) => {
    const ys = own.flatMap(({ from, to }) => [from.y, to.y]);
    return { bundle, top: Math.min(...ys), bottom: Math.max(...ys) };
  });
  const bottoms: number[] = [];
  return new Map(
    spans
      .sort((one, other) => one.top - other.top)
      .map(({ bundle, top, bottom }) => {
        const free = bottoms.findIndex((taken) => taken + LANE < top);
        const lane = free < 0 ? bottoms.length : free;
        bottoms[lane] = bottom;
        return [bundle, lane];
      }),
  );
}

/** Goes sideways to a lane, along it, and sideways again. Round corners tell a turn from a crossing. */
function turnAt(x: number, { from, to }: Step): string {
  const radius = Math.min(LANE, Math.abs(to.y - from.y) / 2);
  const [dx, dy] = [Math.sign(to.x - from.x) * radius, Math.sign(to.y - from.y) * radius];
  return `H${x - dx}q${dx},0 ${dx},${dy}V${to.y - dy}q0,${dy} ${dx},${dy}`;
}

/** The library's layout: the middle of each box, and of each arrow in each column that it passes. */
function centresOf(boxes: Sized[], arrows: Arrow[]) {
  const graph = new Graph();
  graph.setGraph({ rankdir: 'LR', nodesep: 5, edgesep: 5, marginy: MARGIN });
  // Numbers as names, because a group's id can be any text.
  const names = new Map(boxes.map(({ id }, index) => [id, String(index)]));
  const endsOf = ({ from, to }: Arrow) => ({ v: names.get(from)!, w: names.get(to)! });
  for (const { id, width, height } of boxes) graph.setNode(names.get(id)!, { width, height });
  for (const arrow of arrows) graph.setEdge(endsOf(arrow), { ...LABEL });
  layout(graph);
  const centreOf = (id: string) => graph.node(names.get(id)!) as Point & Sized;
  const routes = arrows.map((arrow) => {
    const { points, x, y } = graph.edge(endsOf(arrow)) as Point & { points: Point[] };
    const [from, to] = [centreOf(arrow.from), centreOf(arrow.to)];
    // A handler may publish to the topic that it reads. The two arrows then run side by side.
    const back = graph.edge(endsOf({ from: arrow.to, to: arrow.from })) as Point | undefined;
    const drop = back ? Math.sign(y - back.y) * 6 : 0;
    const bundle = arrow.from.startsWith('topic:') ? `to ${arrow.to}` : `from ${arrow.from}`;
    const way = [
      { x: from.x, y: from.y + drop },
      ...points.slice(1, -1),
      { x: to.x, y: to.y + drop },
    ];
    const steps = way.slice(1).map((end, at): Step => {
      return { gap: Math.min(way[at]!.x, end.x), bundle, from: way[at]!, to: end };
    });
    return { key: keyOf(arrow), from, to, steps, label: { x, y } };
  });
  return { height: graph.graph().height as number, centreOf, routes };
}

/**
 * Lays the boxes out from left to right, in the direction of the events. The gap after a column is
 * as wide as its lanes need.
 */
export function placesOf(boxes: Sized[], arrows: Arrow[]): Places {
  const { height, centreOf, routes } = centresOf(boxes, arrows);
  const gaps = Map.groupBy(
    routes.flatMap(({ steps }) => steps),
    ({ gap }) => gap,
  );
  const inColumn = Map.groupBy(boxes, ({ id }) => centreOf(id).x);
  const columns = new Map<number, { left: number; right: number; lanes: Map<string, number> }>();
  let left = MARGIN;
  for (const x of [...new Set([...inColumn.keys(), ...gaps.keys()])].sort((a, b) => a - b)) {
    const right = left + Math.max(...(inColumn.get(x) ?? [LABEL]).map(({ width }) => width));
    const lanes = lanesOf(gaps.get(x) ?? []);
    columns.set(x, { left, right, lanes });
    left = right + (Math.max(0, ...lanes.values()) + 3) * LANE;
  }
  const leftOf = ({ x }: Point) => columns.get(x)!.left;
  const arrowOf = ({ key, from, to, steps, label }: (typeof routes)[number]) => {
    const turns = steps.map((step) => {
      const { right, lanes } = columns.get(step.gap)!;
      return turnAt(right + (lanes.get(step.bundle)! + 1) * LANE, step);
    });
    const start = leftOf(from) + (from.x < to.x ? from.width : 0);
    const end = leftOf(to) + (from.x < to.x ? 0 : to.width);
    const path = `M${start},${steps[0]!.from.y}${turns.join('')}H${end}`;
    return [key, { path, label: { x: leftOf(label) + LABEL.width / 2, y: label.y } }] as const;
  };
  const cornerOf = (box: Point & Sized) => ({ x: leftOf(box), y: box.y - box.height / 2 });
  return {
    width: left - 3 * LANE + MARGIN,
    height,
    corners: new Map(boxes.map(({ id }) => [id, cornerOf(centreOf(id))])),
    arrows: new Map(routes.map(arrowOf)),
  };
}

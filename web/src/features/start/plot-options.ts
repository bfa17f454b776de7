import type uPlot from 'uplot';
import { clockTime, type Chart } from './charts';
import type { Point } from './queries';

const TICK_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360].map((minutes) => minutes * 60);
/** Follows a colour `#rrggbb`. */
const FILL_ALPHA = '14';
const DASHES = { solid: [], dashed: [6, 4], dotted: [2, 2] };

/**
 * Each line has two series: the line, and a dot for the running minute. A line to a count that
 * still grows would look like a drop.
 */
export function plotData(
  { lines, accumulates }: Chart,
  points: readonly Point[],
): uPlot.AlignedData {
  const running = points.at(-1);
  return [
    points.map(({ at }) => Date.parse(at) / 1000),
    ...lines
      .toReversed()
      .flatMap(({ field }) => [
        points.map((point) => (accumulates && point === running ? null : point[field])),
        points.map((point) => (point === running ? point[field] || null : null)),
      ]),
  ];
}

/** A value between two gaps has no line, so it needs a dot. */
function loneValues(plot: uPlot, series: number): number[] {
  const values = Array.from(plot.data[series] as ArrayLike<number | null>);
  const has = (index: number) => typeof values[index] === 'number';
  return [...values.keys()].filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}

function seriesOf(stroke: string, pattern: keyof typeof DASHES = 'solid'): uPlot.Series[] {
  const dash = DASHES[pattern].map((pixels) => pixels * devicePixelRatio);
  // A ring leaves a dot with the same value visible.
  const dot = pattern === 'dashed' ? { size: 10, fill: 'transparent' } : { size: 6, fill: stroke };
  return [
    {
      stroke,
      dash,
      width: 1.75,
      fill: pattern === 'solid' ? stroke + FILL_ALPHA : undefined,
      points: { show: false, filter: loneValues, size: 5, fill: stroke },
    },
    { stroke, points: { show: true, width: 1.5, ...dot } },
  ];
}

/** The size and the look of a plot in an element, with the colours of the present theme. */
export function plotOptions(
  { lines, leastTop, formatAxis }: Chart,
  host: HTMLElement,
): uPlot.Options {
  const style = getComputedStyle(host);
  const colour = (name: string) => style.getPropertyValue(`--${name}`);
  const axis = {
    stroke: colour('muted'),
    font: `11px ${style.fontFamily}`,
    ticks: { show: false },
  };
  return {
    width: host.clientWidth,
    height: host.clientHeight,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { show: false } },
    scales: { y: { range: (_plot, _least, most) => [0, Math.max(leastTop, most * 1.1)] } },
    series: [
      {},
      ...lines.toReversed().flatMap(({ tone, pattern }) => seriesOf(colour(tone), pattern)),
    ],
    axes: [
      {
        ...axis,
        size: 24,
        space: 72,
        incrs: TICK_SECONDS,
        grid: { show: false },
        values: (_, ticks) => ticks.map((seconds) => clockTime(seconds * 1000)),
      },
      {
        ...axis,
        size: 48,
        space: 36,
        grid: { stroke: colour('border'), width: 1 },
        values: (_, ticks) => ticks.map(formatAxis),
      },
    ],
  };
}

import { percentile } from '../support/statistics.mjs';

/** A steady growth from zero gives 1.5. */
const LEVEL_RATIO = 1.1;
/** Smaller changes of a table or topic say nothing, by unit. */
const NOISE = { rows: 10, kB: 32 };

/**
 * A row for each gauge that has changed, with a figure for each third of the run. Cleanups make
 * sawteeth, so the figure of a size is its peak. That of a time is its median.
 */
export function trendsOf(samples) {
  return Object.keys(samples.at(-1)).flatMap((gauge) => {
    const values = samples.map((each) => each[gauge] ?? 0);
    const unit = gauge.split(', ').at(-1);
    const noise = NOISE[unit] ?? -1;
    if (Math.max(...values) - Math.min(...values) <= noise) return [];
    const size = values.length / 3;
    const [first, middle, last] = [0, 1, 2]
      .map((third) => values.slice(third * size, (third + 1) * size))
      .map((part) => (['ms', '%'].includes(unit) ? percentile(part, 0.5) : Math.max(...part)));
    const grows = last > middle * LEVEL_RATIO && last - middle > noise / 3;
    return {
      gauge,
      'first third': first.toFixed(0),
      second: middle.toFixed(0),
      last: last.toFixed(0),
      ratio: middle > 0 ? (last / middle).toFixed(2) : '',
      trend: grows ? 'grows' : 'level',
    };
  });
}

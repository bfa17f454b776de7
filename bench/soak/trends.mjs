const PARTS = 6;
/** A steady growth from zero gives 1.5. */
const LEVEL_RATIO = 1.1;
/** Smaller changes say nothing, by unit. */
const NOISE = { MB: 0, files: 10, rows: 10, kB: 32 };

/**
 * A row for each gauge that has changed, with its peak in each sixth of the run. Cleanups make
 * sawteeth, so the verdict compares the peaks of the last two thirds.
 */
export function trendsOf(samples, minutes) {
  return Object.keys(samples.at(-1)).flatMap((gauge) => {
    const values = samples.map((each) => each[gauge] ?? 0);
    const noise = NOISE[gauge.split(', ').at(-1)];
    if (Math.max(...values) - Math.min(...values) <= noise) return [];
    const size = values.length / PARTS;
    const peaks = Array.from({ length: PARTS }, (_, part) =>
      Math.max(...values.slice(part * size, (part + 1) * size)),
    );
    const [middle, last] = [Math.max(...peaks.slice(2, 4)), Math.max(...peaks.slice(4))];
    const grows = last > middle * LEVEL_RATIO && last - middle > noise / 3;
    const perHour = ((last - middle) * 3 * 60) / minutes;
    const cells = peaks.map((peak, part) => [
      `to ${Number((((part + 1) * minutes) / PARTS).toFixed(1))} min`,
      peak.toFixed(0),
    ]);
    const trend = grows ? `grows by ${perHour.toFixed(0)} an hour` : 'level';
    return [{ gauge, ...Object.fromEntries(cells), trend }];
  });
}

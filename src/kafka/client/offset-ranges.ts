/** Offsets of a partition, from `from` (inclusive) to `to` (exclusive). */
export type OffsetRange = Readonly<Record<'partition' | 'from' | 'to', number>>;

/** How many offsets the ranges have. */
export const offsetsIn = (ranges: readonly OffsetRange[]): number =>
  ranges.reduce((sum, { from, to }) => sum + Math.max(0, to - from), 0);

/** The parts of each range that lie outside `removed`, in ascending order. None is empty. */
export function without<Range extends OffsetRange>(
  ranges: readonly Range[],
  removed: readonly OffsetRange[],
): Range[] {
  const cuts = removed.filter(({ from, to }) => from < to).sort((a, b) => a.from - b.from);
  return ranges.flatMap((range) => {
    const parts: Range[] = [];
    let { from } = range;
    for (const cut of cuts) {
      if (cut.partition !== range.partition || cut.from >= range.to) continue;
      if (cut.from > from) parts.push({ ...range, from, to: cut.from });
      from = Math.max(from, cut.to);
    }
    return from < range.to ? [...parts, { ...range, from }] : parts;
  });
}

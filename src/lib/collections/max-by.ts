/** The first item with the highest value. The list must have an item. */
export function maxBy<T>(items: readonly T[], valueOf: (item: T) => number): T {
  const values = items.map(valueOf);
  return items[values.indexOf(values.reduce((a, b) => Math.max(a, b)))]!;
}

/** The index of the first item that passes `isReached`, or else the length. All later ones must pass too. */
export function lowerBound<Item>(
  items: readonly Item[],
  isReached: (item: Item) => boolean,
): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isReached(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}

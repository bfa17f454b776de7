/** Few enough rows that a statement stays far below its timeout on a slow database. */
export const ROWS_PER_STATEMENT = 1_000;

/** Cuts a list into consecutive parts of at most `size` items. An empty list has none. */
export function* chunksOf<Item>(
  items: readonly Item[],
  size = ROWS_PER_STATEMENT,
): Generator<readonly Item[]> {
  for (let from = 0; from < items.length; from += size) yield items.slice(from, from + size);
}

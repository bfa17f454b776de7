/**
 * The compact format of `lanes.unsettled`. When a lane serves its tenants round-robin, events
 * finish far out of order. The column then lists thousands of offsets, and each ack rewrites it. To
 * save space, a negative entry is a bitmap of the offsets that follow the previous entry, where bit
 * 0 is the next offset. `{7,-5,90}` means 7, 8, 10 and 90.
 */

/** The bits in one bitmap, few enough for a JavaScript number to hold exactly. */
const BITS = 52;
const VALUE_OF_BIT = Array.from({ length: BITS }, (_, bit) => 2 ** bit);

/**
 * Compresses ascending offsets for storage. Offsets that closely follow an entry become one
 * negative bitmap entry: 7, 8, 10 and 90 give `[7, -5, 90]`.
 */
export function packOffsets(offsets: readonly number[]): number[] {
  const entries: number[] = [];
  for (let at = 0; at < offsets.length;) {
    const start = offsets[at]!;
    let bitmap = 0;
    for (at += 1; at < offsets.length && offsets[at]! - start <= BITS; at += 1) {
      bitmap += VALUE_OF_BIT[offsets[at]! - start - 1]!;
    }
    entries.push(start);
    if (bitmap > 0) entries.push(-bitmap);
  }
  return entries;
}

/** Reverses `packOffsets`. A negative entry is a bitmap of the offsets after the previous entry. */
export const unpackOffsets = (entries: readonly number[]): number[] =>
  entries.flatMap((entry, at) =>
    entry >= 0
      ? entry
      : VALUE_OF_BIT.flatMap((value, bit) =>
          Math.floor(-entry / value) % 2 === 1 ? entries[at - 1]! + bit + 1 : [],
        ),
  );

/** SQL: whether packed entries contain an offset. Both arguments are SQL expressions. */
export const containsOffset = (entries: string, offset: string): string => `EXISTS (
  SELECT FROM (
    SELECT entry, ${offset} - lag(entry) OVER (ORDER BY at) - 1 AS place
    FROM unnest(${entries}) WITH ORDINALITY AS packed (entry, at)) AS placed
  WHERE CASE WHEN entry >= 0 THEN entry = ${offset}
    WHEN place BETWEEN 0 AND ${BITS - 1} THEN ((-entry) >> place::int) & 1 = 1 END)`;

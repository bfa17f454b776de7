import { formatCount } from '../../../../lib/format';

/** The first and the last offset of a range. `toOffset` is exclusive; a gap may not know its end. */
export function offsetRange({
  fromOffset,
  toOffset,
}: {
  fromOffset: number;
  toOffset: number;
}): string {
  const first = formatCount(fromOffset);
  if (toOffset <= fromOffset) return `from ${first}`;
  return toOffset === fromOffset + 1 ? first : `${first} to ${formatCount(toOffset - 1)}`;
}

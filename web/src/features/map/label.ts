/** The name in a box of the map. Pure. */
const LINE_CHARACTERS = 52;
/** A group's id can have any length. */
const MAX_LINES = 5;

/** Breaks a very long name into lines, after a dot or a dash where it has one. */
export function linesOf(name: string): string[] {
  const lines = [''];
  for (const word of name.match(/[^\s._/-]{1,51}[\s._/-]?|[\s._/-]/gu) ?? [])
    if (lines.at(-1)!.length + word.length <= LINE_CHARACTERS) lines[lines.length - 1] += word;
    else lines.push(word);
  return lines.length <= MAX_LINES ? lines : [...lines.slice(0, 2), '…', ...lines.slice(-2)];
}

const MIN_SHARING = 3;

/** The longest start, up to a dot or a dash, that more than half of the names share. */
export function sharedPrefix(names: readonly string[]): string {
  const middle = names.toSorted()[Math.floor(names.length / 2)] ?? '';
  const needed = Math.max(MIN_SHARING, Math.floor(names.length / 2) + 1);
  // In sorted names, a majority always covers the middle one.
  const starts = [...middle.matchAll(/[._-](?=.)/g)].map(({ index }) => middle.slice(0, index + 1));
  return (
    starts.findLast((start) => names.filter((name) => name.startsWith(start)).length >= needed) ??
    ''
  );
}

/** A name without the prefix. The ellipsis keeps it apart from a name that never had one. */
export const shortened = (name: string, prefix: string): string =>
  prefix && name.startsWith(prefix) ? `…${name.slice(prefix.length)}` : name;

import { jsonTokens, type JsonToken } from './json-tokens';

/** A line of indented JSON. */
export interface JsonLine {
  /** Its position among all lines. */
  readonly index: number;
  readonly tokens: JsonToken[];
  /** The line that opens the object or array around it. A closing line belongs to its opener. */
  readonly parent?: JsonLine;
  readonly depth: number;
  /** For a line that opens an object or array: the number of its members. Otherwise zero. */
  members: number;
  closes?: boolean;
}

const textOf = ({ tokens }: JsonLine) => tokens.map(({ text }) => text).join('');

/** Splits JSON text, or its beginning, into indented lines. */
export function jsonLines(json: string): JsonLine[] {
  let line: JsonLine = { index: 0, tokens: [], depth: 0, members: 0 };
  const lines = [line];
  for (const token of jsonTokens(json)) {
    const [before = '', after] = token.kind ? [token.text] : token.text.split('\n');
    if (before) line.tokens.push({ ...token, text: before });
    if (after === undefined) continue;
    const around = line.closes ? line.parent?.parent : line.parent;
    const parent = before === '{' || before === '[' ? line : around;
    const closes = before === '';
    if (parent && !closes) parent.members += 1;
    const depth = parent ? parent.depth + 1 : 0;
    line = { index: lines.length, tokens: [{ text: after }], parent, depth, members: 0, closes };
    lines.push(line);
  }
  return lines;
}

/** The lines to fold so that about `room` lines show. Outer and earlier values stay open. */
export function foldedAtFirst(lines: readonly JsonLine[], room: number): Set<number> {
  const folded = new Set<number>();
  let left = room;
  for (const line of lines.filter(({ members }) => members > 0).sort((a, b) => a.depth - b.depth)) {
    const fits = line.members < left && !folded.has(line.parent?.index ?? -1);
    if (line.depth === 0 || fits) left -= line.members + 1;
    else folded.add(line.index);
  }
  return folded;
}

/** The lines that no folded line hides. */
export function unfoldedLines(lines: readonly JsonLine[], folded: Set<number>): JsonLine[] {
  const hidden = new Set<JsonLine>();
  for (const line of lines)
    if (line.parent && (folded.has(line.parent.index) || hidden.has(line.parent))) hidden.add(line);
  return lines.filter((line) => !hidden.has(line));
}

/** The lines that contain a text in any case, with their members and the lines that lead to them. */
export function searchLines(lines: readonly JsonLine[], text: string) {
  const wanted = text.toLowerCase();
  const matches = lines.filter((line) => textOf(line).trim().toLowerCase().includes(wanted));
  const shown = new Set(matches);
  for (const line of lines) if (line.parent && shown.has(line.parent)) shown.add(line);
  for (const match of matches)
    for (let above = match.parent; above && !shown.has(above); above = above.parent)
      shown.add(above);
  return {
    matches: matches.length,
    lines: lines.filter((line) => shown.has(line) || (line.closes && shown.has(line.parent!))),
  };
}

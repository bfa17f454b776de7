import { stringify } from '@millrace/client';
/** Replaces control characters, so that the content of an event cannot steer a terminal. */
export const printable = (text: string): string => text.replaceAll(/\p{Cc}/gu, ' ');

/** Like `printable`, but keeps the line breaks. */
export const printableLines = (text: string): string => text.split('\n').map(printable).join('\n');

function cell(value: unknown): string {
  if (value === null || value === undefined) return '-';
  return printable(typeof value === 'object' ? stringify(value) : String(value));
}

function aligned(rows: readonly (readonly string[])[]): string {
  const widths: number[] = [];
  for (const row of rows)
    row.forEach(({ length }, at) => (widths[at] = Math.max(widths[at] ?? 0, length)));
  const padded = rows.map((row) => row.map((text, at) => text.padEnd(widths[at]!)));
  return padded.map((row) => row.join('  ').trimEnd()).join('\n');
}

/** Shows objects as rows. The fields of the first one are the columns. */
export function table(rows: readonly object[]): string {
  const heads = Object.keys(rows[0] ?? {}).map((name) =>
    name.replaceAll(/[A-Z]/g, ' $&').toUpperCase(),
  );
  return aligned([heads, ...rows.map((row) => Object.values(row).map(cell))]);
}

/** Shows each field that is set on a line, and then the partitions as a table. */
export function facts(fields: object, partitions: readonly object[] = []): string {
  const set = Object.entries(fields).filter(([, value]) => value !== null && value !== undefined);
  const text = aligned(set.map(([name, value]) => [name, cell(value)]));
  return partitions.length === 0 ? text : `${text}\n\n${table(partitions)}`;
}

/** A number of bytes, such as `1.5 MB`. */
export function size(bytes: number | null): string {
  if (bytes === null) return '-';
  if (bytes < 1000) return `${bytes} B`;
  const power = Math.floor(Math.log10(bytes) / 3);
  return `${(bytes / 1000 ** power).toFixed(1)} ${'kMGTPE'[power - 1]}B`;
}

/** A number with its noun: 1 event, 2 events. */
export const counted = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;

/** A state with its reason, such as `waiting (paused)`. */
export const stateText = ({ state, reason }: { state: string; reason: string | null }): string =>
  reason ? `${state} (${reason})` : state;

import type { Acknowledged } from './check-delivery.js';

/** An event has reached its reader, worker, receiver or folder. */
export interface Arrival {
  readonly messageId: string;
  /** Monotonic milliseconds. */
  readonly ms: number;
}

/** What one delivery kind did in a whole run. */
export interface Observed {
  readonly kind: string;
  /** Ordered by time, with repeats. */
  readonly arrivals: readonly Arrival[];
  /** The lines of the kind's checker. */
  readonly violations: readonly string[];
}

/** The part of a run that belongs to one fault. It ends where the next one begins. */
export interface Period {
  readonly fault: string;
  /** The index of its first event among the acknowledged ones. */
  readonly firstEvent: number;
  /** The kinds whose flow did not return. */
  readonly stalled: readonly string[];
}

/** What one kind did with the events that were acknowledged during one fault. */
export interface Row {
  readonly fault: string;
  readonly kind: string;
  readonly acknowledged: number;
  readonly lost: number;
  /** Arrivals of a message id after its first. */
  readonly repeated: number;
  readonly outOfOrder: number;
  /** The longest time in which a key got no new event; infinite if flow did not return. */
  readonly pauseSeconds: number;
}

/** The events that a checker names after a label: by message id, or as `key#sequence`. */
function blamed(label: 'lost' | 'order', violations: readonly string[]) {
  const pattern = new RegExp(`\\b${label}: ([^\\s,]+)`);
  const names = new Set(violations.map((line) => pattern.exec(line)?.[1]));
  return ({ messageId, key, sequence }: Acknowledged): boolean =>
    names.has(messageId) || names.has(`${key}#${sequence}`);
}

/** By message id: how often it came again, and how long its key had got nothing new before it. */
function historiesOf(acknowledged: readonly Acknowledged[], arrivals: readonly Arrival[]) {
  const keys = new Map(acknowledged.map(({ messageId, key }) => [messageId, key]));
  const newestMs = new Map<string | undefined, number>();
  const histories = new Map<string, { repeats: number; readonly pauseMs: number }>();
  for (const { messageId, ms } of arrivals) {
    const [known, key] = [histories.get(messageId), keys.get(messageId)];
    if (known === undefined) {
      histories.set(messageId, { repeats: 0, pauseMs: ms - (newestMs.get(key) ?? ms) });
      newestMs.set(key, ms);
    } else known.repeats += 1;
  }
  return histories;
}

/** A row for each fault and kind. */
export function tabulate(
  acknowledged: readonly Acknowledged[],
  periods: readonly Period[],
  observed: readonly Observed[],
): readonly Row[] {
  const kinds = observed.map(({ kind, arrivals, violations }) => ({
    kind,
    histories: historiesOf(acknowledged, arrivals),
    isLost: blamed('lost', violations),
    isOutOfOrder: blamed('order', violations),
  }));
  return periods.flatMap(({ fault, firstEvent, stalled }, index) => {
    const events = acknowledged.slice(firstEvent, periods[index + 1]?.firstEvent);
    return kinds.map(({ kind, histories, isLost, isOutOfOrder }) => {
      const arrived = events.flatMap(({ messageId }) => histories.get(messageId) ?? []);
      const longestMs = arrived.reduce((most, { pauseMs }) => Math.max(most, pauseMs), 0);
      return {
        fault,
        kind,
        acknowledged: events.length,
        lost: events.filter(isLost).length,
        repeated: arrived.reduce((sum, { repeats }) => sum + repeats, 0),
        outOfOrder: events.filter(isOutOfOrder).length,
        pauseSeconds: stalled.includes(kind) ? Infinity : longestMs / 1000,
      };
    });
  });
}

const COLUMNS: Readonly<Record<string, (row: Row) => string | number>> = {
  fault: (row) => row.fault,
  kind: (row) => row.kind,
  acknowledged: (row) => row.acknowledged,
  lost: (row) => row.lost,
  repeated: (row) => row.repeated,
  'out of order': (row) => row.outOfOrder,
  'seconds until flow is back': ({ pauseSeconds }) =>
    pauseSeconds === Infinity ? 'never' : pauseSeconds.toFixed(1),
};

/** The rows as a table in Markdown. */
export const toMarkdown = (rows: readonly Row[]): string => tableOf(COLUMNS, rows);

/** A table in Markdown, with a column for each title. */
export function tableOf<Item>(
  titles: Readonly<Record<string, (row: Item) => string | number>>,
  rows: readonly Item[],
): string {
  const columns = Object.entries(titles).map(([title, cellOf]) => {
    const cells = rows.map((row) => String(cellOf(row)));
    const width = Math.max(title.length, ...cells.map(({ length }) => length));
    return [title, '-'.repeat(width), ...cells].map((cell) => cell.padEnd(width));
  });
  return columns[0]!
    .map((_, line) => `| ${columns.map((cells) => cells[line]).join(' | ')} |`)
    .join('\n');
}

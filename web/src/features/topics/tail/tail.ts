import { countOf, rowOf, unreadableOf, type EventPage, type EventRow } from '../event-page';

/** The events that a tail holds, and the most that it fetches at once. */
export const TAIL_ROWS = 50;

/** The newest events of a topic, with counts since the tail began. */
export interface Tail {
  /** Newest first. */
  readonly rows: readonly EventRow[];
  /** Where the next page ends its way back. */
  readonly from?: string;
  /** The same by partition. An offline partition keeps its position. */
  readonly ends: ReadonlyMap<number, number>;
  readonly offline?: readonly number[];
  /** Events that were fetched after the first page. */
  readonly received: number;
  /** Offsets that were not read. */
  readonly skipped: number;
}

/** Adds a page in the order `newest`. The events before the first page do not count as skipped. */
export function advance(tail: Tail | undefined, page: EventPage): Tail {
  const rows = page.data.map(rowOf);
  const offline = page.offlinePartitions;
  const ends = new Map(
    [...(tail?.ends ?? [])].filter(([partition]) => offline?.includes(partition)),
  );
  for (const { partition, toOffset } of page.scanned) ends.set(partition, toOffset);
  const from = ends.size === 0 ? undefined : `offset:${[...ends].map((end) => end.join(':'))}`;
  if (!tail) return { rows, from, ends, offline, received: 0, skipped: 0 };
  const remaining = countOf(page, 'remaining');
  // Offsets above the end belong to a log that was cut or created again.
  const kept = tail.rows.filter(({ partition, offset }) => offset < (ends.get(partition) ?? 0));
  return {
    rows: [...rows, ...kept].slice(0, TAIL_ROWS),
    from,
    received: tail.received + rows.length,
    skipped: tail.skipped + remaining + unreadableOf(page),
    ends,
    offline,
  };
}

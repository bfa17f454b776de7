/** An event that publish acknowledged with 202. `sequence` counts the events of a key. */
export interface Acknowledged {
  readonly messageId: string;
  readonly key: string;
  readonly sequence: number;
  readonly partition: number;
  readonly offset: number;
  /** Number of requests; after more than one, the event may be stored more than once. */
  readonly sends: number;
}

/** An event from the stream, in the order of arrival. */
export interface Arrived {
  readonly messageId: string;
  readonly key: string;
  readonly sequence: number;
  readonly partition: number;
  readonly offset: number;
}

/** The checker's result. `faults` is empty if Millrace kept its promises. */
export interface Verdict {
  readonly faults: readonly string[];
  readonly acknowledged: number;
  readonly arrived: number;
  /** Arrivals of a message id after its first. */
  readonly repeats: number;
}

const place = ({ partition, offset }: { partition: number; offset: number }): string =>
  `${partition}/${offset}`;

/** Acknowledged events that are not at the place in the response. */
export function lostEvents(
  acknowledged: readonly Acknowledged[],
  arrived: readonly Arrived[],
): readonly string[] {
  const places = new Map(arrived.map((event) => [place(event), event.messageId]));
  return acknowledged.flatMap((event) => {
    const there = places.get(place(event));
    if (there === event.messageId) return [];
    return [
      `lost: ${event.key}#${event.sequence}, acknowledged at ${place(event)}, found ${there}`,
    ];
  });
}

function disorder(arrived: readonly Arrived[]): readonly string[] {
  const seen = new Set<string>();
  const last = new Map<string, number>();
  const faults: string[] = [];
  for (const { messageId, key, sequence } of arrived) {
    if (seen.has(messageId)) continue;
    seen.add(messageId);
    const before = last.get(key) ?? -1;
    if (sequence < before) faults.push(`order: ${key}#${sequence} came after #${before}`);
    last.set(key, Math.max(before, sequence));
  }
  return faults;
}

/**
 * Compares the acknowledged events with those that arrived: every acknowledged event is on the
 * stream at the place in the response, and the events of a key arrived in the order of their
 * publishing, by their first arrival.
 */
export function checkDelivery(
  acknowledged: readonly Acknowledged[],
  arrived: readonly Arrived[],
): Verdict {
  const distinct = new Set(arrived.map(({ messageId }) => messageId)).size;
  return {
    faults: [...lostEvents(acknowledged, arrived), ...disorder(arrived)],
    acknowledged: acknowledged.length,
    arrived: arrived.length,
    repeats: arrived.length - distinct,
  };
}

/** Like `checkDelivery` for the rows of files, which must not have a stored event twice. */
export function checkFiles(
  acknowledged: readonly Acknowledged[],
  rows: readonly Arrived[],
): readonly string[] {
  const lastRows = new Map(rows.map((row, index) => [place(row), index]));
  const twice = rows
    .filter((row, index) => lastRows.get(place(row)) !== index)
    .map((row) => `twice: ${row.key}#${row.sequence} at ${place(row)}`);
  return [...checkDelivery(acknowledged, rows).faults, ...twice];
}

/** Checks that a topic has each event exactly once, at any place, in the order of its key. */
export function checkStoredOnce(
  acknowledged: readonly Acknowledged[],
  arrived: readonly Arrived[],
): readonly string[] {
  const name = ({ key, sequence }: Arrived) => `${key}#${sequence}`;
  const places = new Map(arrived.map((event) => [name(event), place(event)]));
  return [
    ...acknowledged.filter((each) => !places.has(name(each))).map((each) => `lost: ${name(each)}`),
    ...disorder(arrived),
    ...arrived
      .filter((each) => places.get(name(each)) !== place(each))
      .map((each) => `stored twice: ${name(each)}`),
  ];
}

import type { LeasedOffsets } from '#model/deliveries/lease-shapes.js';
import { markOf } from '#model/events/message-id.js';
import type { LeasedRun } from '../lane-leases.js';

/** One event of a run, as its worker knows it. */
export interface LeasedEvent extends Omit<LeasedRun, 'events' | 'firstDeliveredAt'> {
  readonly firstDeliveredAt: number;
  readonly offset: number;
  readonly mark: string;
}

/** The events of a response, in their order. */
export const eventsOf = (runs: readonly LeasedRun[]): LeasedEvent[] =>
  runs.flatMap(({ events, ...run }) =>
    events.map((event, at) => ({
      ...run,
      firstDeliveredAt: run.firstDeliveredAt[at]!,
      offset: event.offset,
      mark: markOf(event),
    })),
  );

/** The offsets that a worker sends to settle events. Neighbours of one run stay together. */
export function runsOf(events: readonly LeasedEvent[]): LeasedOffsets[] {
  const runs: { lease: LeasedEvent['name']; offsets: number[]; marks: string[] }[] = [];
  for (const { name, offset, mark } of events) {
    if (runs.at(-1)?.lease !== name) runs.push({ lease: name, offsets: [], marks: [] });
    runs.at(-1)!.offsets.push(offset);
    runs.at(-1)!.marks.push(mark);
  }
  return runs;
}

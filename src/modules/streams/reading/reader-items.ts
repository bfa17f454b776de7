import type { CloudEvent } from '#model/events/cloud-event.js';
import type { EventPosition } from '#model/events/event-envelope.js';

/** Why a reader has ended. */
export type EndReason =
  | 'complete'
  | 'deleted'
  | 'broken'
  | 'revoked'
  | 'superseded'
  | 'expired'
  | 'shutdown'
  | 'closed';

/** An event for a client, and where it is stored. */
export interface FoundEvent {
  readonly event: CloudEvent;
  readonly position: EventPosition;
}

/**
 * A message about the stream itself: `assigned` (the reader's present partitions), `gap`, `paused`,
 * `resumed`, `range` (the offsets that a topic's reader will read), `waiting` (for the schema
 * registry).
 */
export interface ControlItem {
  readonly name: 'assigned' | 'range' | 'gap' | 'paused' | 'resumed' | 'waiting';
  readonly body: Readonly<Record<string, unknown>>;
  readonly cursor: string;
}

/** Receives the items of a reader, in order. It must not call the reader. */
export interface ItemSink {
  /** @param cursor the cursor after the event, in ASCII; the reader overwrites it after the call */
  event(event: CloudEvent, position: EventPosition, cursor: Buffer): void;
  control(item: ControlItem): void;
}

/** Limits on the number of events and their bytes. */
export interface Budget {
  readonly maxEvents: number;
  readonly maxBytes: number;
}

/** The result of one pull. */
export interface Pulled {
  /** The number of items that the sink has got. */
  readonly count: number;
  /** The remaining budget of the pull. */
  readonly left: Budget;
  /** The cursor after the last item and all events that were skipped since. */
  readonly cursor: string;
  /** Whether the log is known to have further records for the next pull. */
  readonly hasBacklog?: boolean;
  /** Set if nothing follows. */
  readonly ended?: EndReason;
}

/** Limits of a pull's result and time. */
export interface PullOptions extends Budget {
  readonly waitMs: number;
  /** Ends the wait as soon as the log is known to have no more events. */
  readonly storedOnly?: boolean;
  /** Ends the wait early. */
  readonly signal?: AbortSignal;
}

/** A reader, as a connection uses it. */
export interface ItemReader {
  /** The client's cursor, after all delivered items. */
  readonly cursor: string;
  readonly ended: EndReason | undefined;
  pull(sink: ItemSink, options: PullOptions): Promise<Pulled>;
}

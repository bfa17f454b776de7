import { MillraceError, type Logger } from '../errors.js';
import type { Gap, Message } from '../events/events.js';

/** Options of every loop over events. */
export interface ReadOptions {
  /** Ends the loop without an error, after the event in hand. */
  readonly signal?: AbortSignal;
  /** Called for events that are gone; throw to stop reading. Default: a warning. */
  readonly onGap?: (gap: Gap) => unknown;
}

/** A line about the stream itself. */
export interface Control {
  readonly control: string;
  readonly cursor: string;
  readonly reason?: string;
}

/** A parsed line of a stream. */
export type Line<Data> = Control | (Message<Data> & { control?: undefined; cursor: string });

/**
 * Reports a gap or a wait, and detects an end that a new connection cannot cure.
 * @throws MillraceError CLIENT.STREAM_ENDED, or the error of `onGap`
 */
export async function obey(
  line: Control,
  name: string,
  { onGap }: ReadOptions,
  logger: Logger,
): Promise<void> {
  const { control, cursor: _, ...facts } = line;
  if (control === 'gap') {
    if (onGap) await onGap(facts as Gap);
    else logger.warn(`"${name}" has missed events: ${JSON.stringify(facts)}`);
  }
  if (control === 'waiting') logger.warn(`"${name}" waits for the schema registry.`);
  if (control === 'end' && ['deleted', 'broken', 'revoked'].includes(line.reason!)) {
    const subject = line.reason === 'revoked' ? 'the key' : 'it';
    const message = `"${name}" has ended, because ${subject} is ${line.reason}.`;
    throw new MillraceError('CLIENT.STREAM_ENDED', message, { problem: facts });
  }
}

import type { ReceivedRequest } from './receiver.js';

/** The used attributes of an event in a batched webhook. */
export interface BatchEvent {
  readonly data?: unknown;
  readonly id: string;
  readonly millracemessageid: string;
}

/** The events of a batched webhook. */
export const eventsOf = ({ body }: ReceivedRequest): readonly BatchEvent[] =>
  JSON.parse(body.toString('utf8')) as BatchEvent[];

import * as s from '#lib/json/schema.js';
import { attemptTriggers, type AttemptStatus } from '#model/deliveries/attempt-report.js';
import {
  attemptFaultSchema,
  debugField,
  positionFields,
} from '#model/deliveries/delivery-shapes.js';

/** How an attempt ended, in the words of the public states. */
export const attemptResults = ['completed', 'failed', 'dead', 'released'] as const;
export type AttemptResult = (typeof attemptResults)[number];

/** The public word for each stored status. */
export const RESULTS: Readonly<Record<AttemptStatus, AttemptResult>> = {
  delivered: 'completed',
  failed: 'failed',
  'dead-lettered': 'dead',
  released: 'released',
};

/** One try to deliver one event to one subscription. AttemptView describes the fields. */
export const attemptSchema = s.named('AttemptView', {
  at: s.time('When the attempt ended.'),
  type: s.nullable(s.string("The event's type. Null: neither the log nor the topic tells it.")),
  eventId: s.nullable(s.string("The event's id. Null: as for `type`.")),
  messageId: s.nullable(s.string('Null: as for `type`.')),
  ...positionFields,
  status: s.choice(
    attemptResults,
    '`dead`: it failed, and no retry follows. `released`: a lease ended without using up an attempt.',
  ),
  trigger: s.choice(
    attemptTriggers,
    '`probe`: it tested a failing receiver. `operation`: a user asked for a retry or a resend.',
  ),
  number: s.nullable(
    s.integer('1 + the attempts that the event had used up before. Null for files.'),
  ),
  durationMs: s.nullable(
    s.integer('Of the request, the lease, or writing the file. Null: unknown.'),
  ),
  responseStatus: s.nullable(s.integer("The receiver's HTTP status.")),
  error: s.nullable(attemptFaultSchema),
  debug: debugField,
  file: s.nullable(s.string('The URL of the file.')),
});
export type Attempt = s.Infer<typeof attemptSchema>;

/** Where an event is stored in Kafka. */
export interface EventOffset {
  /** Kafka's id of the topic. */
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
}

/** `ofEvents` returns at most so many attempts per subscription: the newest. */
export const MAX_ATTEMPTS_OF_EVENT = 100;

/** Reads the attempt log. It checks no rights. The class is its own injection token. */
export abstract class AttemptLog {
  /**
   * Returns a lookup of the events' attempts, oldest first. An attempt arrives after about 1 s; at
   * a wide fan-out, a success takes 30 s.
   */
  abstract ofEvents(
    positions: readonly EventOffset[],
    subscriptionUids: readonly string[],
    limit?: number,
  ): Promise<(position: EventOffset, subscriptionUid: string) => Attempt[]>;

  /**
   * No attempt after this time has expired or is known to be lost; null: the log is switched off.
   * A killed process loses its last attempts unnoticed, so a missing attempt proves nothing.
   */
  abstract completeSince(): Promise<Date | null>;
}

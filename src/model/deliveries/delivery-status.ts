/** Where one event is in one subscription. */
import type { AttemptFault, ChosenEvent, GapReason } from './delivery-shapes.js';
import { limitSettings } from './limit-stats.js';

/** States that a pending record proves for this very event. docs/reference/activity.md explains them. */
export const pendingRecordStates = [
  'due',
  'retrying',
  'delayed',
  'parked',
  'leased',
  'dead-letter',
] as const;

/** The success of webhooks and queues, of streams, and of batch subscriptions. */
export const successStates = ['delivered', 'committed', 'written'] as const;

/** States that follow from the event's offset. They apply only if the event matches. */
export const offsetStates = [
  'pending',
  ...successStates,
  'skipped',
  'superseded',
  'cancelled',
  'dead-letter-removed',
  'gap',
  'passed',
] as const;

/** Whether a subscription still has work to do on an event in this state. */
export const isUnfinished = (state: string): boolean =>
  state !== 'dead-letter' && ['pending', ...pendingRecordStates].includes(state);

/** What keeps an active subscription from delivering. */
export const holds = ['breaker', 'backlog', 'no-reader', 'destination', ...limitSettings] as const;

/** An event's delivery status in one subscription, as the module that delivers has stored it. */
export interface DeliveryStatus {
  readonly state: (typeof pendingRecordStates | typeof offsetStates)[number];
  /** When the retry or delay is due, the lease ends, or the open file closes at the latest. */
  readonly until?: string;
  readonly heldBy?: (typeof holds)[number];
  /** The attempts that have begun, if a row knows them. */
  readonly attempts?: number;
  /** When the newest attempt began, and when the delivery ended, if a row knows that. */
  readonly startedAt?: string;
  readonly finishedAt?: string;
  /** For a success: the newest filter and leader epoch that its position has seen. */
  readonly seen?: { readonly filterRevision?: number; readonly leaderEpoch?: number };
  /** The error of the last failed attempt, or that of the destination. */
  readonly error?: Omit<AttemptFault, 'answer'>;
  /** For a job with a pending record: the newest progress that a worker has reported. */
  readonly progress?: unknown;
  /** For `delivered`: the result of its ack, if the queue keeps results. */
  readonly result?: unknown;
  /** For `delivered`: the ack's result is stored, so without `result` it had no value. */
  readonly resultKept?: true;
  /** For `leased`: it is cancelled, and its worker has not stopped yet. */
  readonly cancelling?: true;
  /** Why the result of its ack is missing. */
  readonly resultError?: string;
  /** A dead letter from before a seek can exist in any state. */
  readonly deadLetterId?: string;
  /** For `parked`: the earlier event of its key, in the same partition. */
  readonly waitsForOffset?: number;
  /** For `superseded`: the later event of its key that replaced it, in the same partition. */
  readonly supersededByOffset?: number;
  readonly file?: { readonly url: string; readonly writtenAt: string };
  readonly gapReason?: GapReason;
  /** When the log was found truncated at or before the offset. Earlier attempts sent other events. */
  readonly truncatedAt?: string;
  /** For `pending`: the stream has had read tokens, but has no reader and no commit. */
  readonly isOnlyWatched?: true;
  /** The status was too large for a note, which has only its state and `truncatedAt`. */
  readonly isCut?: true;
  /** With `isCut`: the size of the whole status as JSON. */
  readonly bytes?: number;
}

/** The position of an event in one incarnation of its topic. */
export interface EventPosition extends ChosenEvent {
  readonly topic: string;
  readonly topicId: string;
}

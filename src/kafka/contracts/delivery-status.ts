import * as s from '#common/json/schema.js';
import { defineRequest } from './contract.js';
import type { AttemptFault, ChosenEvent, GapReason } from './delivery-shapes.js';
import { limitSettings } from './limit-stats.js';
import type { ModuleName } from './module-names.js';
import { naturalNumber } from './request-schemas.js';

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
  /** For a message with a pending record: the newest progress that a worker has reported. */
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
  /** For `superseded`: the later event of its key that took its place, in the same partition. */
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

/** Delivery statuses by uid. Subscriptions that the module does not know are missing. */
export interface DeliveryStatuses {
  readonly statuses: Readonly<Record<string, DeliveryStatus>>;
}

/** The most subscriptions in one request. Their statuses must fit into one record. */
export const MAX_STATUSES = 100;

const positionFields = {
  topic: s.string(),
  topicId: s.string(),
  partition: naturalNumber,
  offset: naturalNumber,
};

/** The fields that name an event in a subscription. */
export const statusAddressFields = { ...positionFields, subscriptionUid: s.string() };
export type StatusAddress = s.ObjectOf<typeof statusAddressFields>;

/** The caller follows superseded events, so it wants their latest known successor. */
export const follows = s.optional(s.confirmed());

/** Asks about one event for several subscriptions. */
const requestSchema = s.closed({
  ...positionFields,
  subscriptionUids: s.array(s.string(), { maxItems: MAX_STATUSES }),
});
export type DeliveryStatusRequest = s.Infer<typeof requestSchema>;

/** The request for an event's delivery statuses. A fate can do without it, so its timeout is short. */
export const deliveryStatusRequest = (owner: ModuleName, kind: string) =>
  defineRequest<DeliveryStatusRequest, DeliveryStatuses>({
    name: `${owner}.delivery-statuses.get.v1`,
    owner,
    access: 'internal',
    description: `The delivery status of one event in several ${kind} subscriptions.`,
    schema: requestSchema,
    replySchema: s.object({ statuses: s.anyObject() }),
    keepsDigits: true,
    timeoutMs: 2_000,
    concurrency: 1_000,
  });

/** The most addresses in one list. Their statuses must fit into one record. */
export const MAX_LISTED_STATUSES = 400;

/** The most bytes of results in one reply. */
export const MAX_RESULTS_BYTES = 400_000;

/** A status in a list. `owesOutcome`: the queue has yet to publish its outcome. */
export type ListedStatus = DeliveryStatus & { readonly owesOutcome?: boolean };

const listSchema = s.closed({
  addresses: s.array(s.object({ ...statusAddressFields, follows }), {
    maxItems: MAX_LISTED_STATUSES,
  }),
  /** Asks for the workers' results and progress, instead of `owesOutcome`. The caller knows their sizes. */
  withValues: s.optional(s.confirmed()),
});
export type StatusListRequest = s.Infer<typeof listSchema>;

/** The request for the statuses of many events. Null: the module does not know the subscription. */
export const statusListRequest = (owner: ModuleName, kind: string) =>
  defineRequest<StatusListRequest, { statuses: (ListedStatus | null)[] }>({
    name: `${owner}.delivery-statuses.list.v1`,
    owner,
    access: 'internal',
    description: `The delivery statuses of many events in ${kind} subscriptions.`,
    schema: listSchema,
    replySchema: s.object({ statuses: s.array(s.nullable(s.anyObject())) }),
    keepsDigits: true,
    timeoutMs: 4_000,
  });

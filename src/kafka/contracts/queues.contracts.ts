import * as s from '#lib/json/schema.js';
import type { Counted } from '#model/deliveries/delivery-stats.js';
import type {
  AwaitedJob,
  Cancellation,
  Demand,
  JobPosition,
  LeasedOffsets,
  ListQuestion,
  OwnerStatus,
  PartitionEpochs,
  Settlement,
} from '#model/deliveries/lease-shapes.js';
import type { KafkaWork } from '#model/deliveries/member-shapes.js';
import {
  optionalInteger,
  queueStatsFields,
  resultEntrySchema,
  settleFields,
  type QueueStats,
  type SettleRequest,
} from '#model/deliveries/queue-shapes.js';
import { stallReasons } from '#model/deliveries/stall.js';
import * as sample from '#model/samples.js';
import { envelopeFields } from '#model/subscriptions/event-shapes.js';
import { queueLimits, receiveDefaults } from '#model/subscriptions/queue-settings.js';
import { queuePositionSchema } from '#model/subscriptions/positions.js';
import type { AuditEntry } from './audit.contracts.js';
import { defineCommand, defineQuery, defineRequest } from './contract.js';
import {
  deliveryRequests,
  kindRequests,
  shownStats,
  type AboutSubscription,
} from './delivery-requests.js';
import { aboutSubscription, subscriptionErrors, urlText } from './request-schemas.js';
import { statusNoteRequest } from './status-waits.js';

/** The requests about queues. */
export const queueRequests = {
  ...kindRequests<QueueStats>('queues', 'queue', {
    description: 'How many messages a queue has.',
    fields: queueStatsFields,
    timeoutMs: 20_000,
  }),
  ...deliveryRequests('queues', 'queue'),
};

const id = urlText("The queue's id.");
const queueErrors = [...subscriptionErrors, 'SUBSCRIPTIONS.BROKEN', 'QUEUES.OWNER_UNAVAILABLE'];

/** The stats of a queue, for the route and the command. */
export const queueStatsSchema = shownStats(
  {
    ...queueStatsFields,
    isEmpty: s.boolean('It certainly has no waiting, delayed, running or retrying job.'),
  },
  'For kind `queue`.',
);

/** For their examples. */
export const queueStatsExample: Counted<QueueStats> & { isEmpty: boolean } = {
  waiting: 9,
  waitingInOrder: 0,
  unread: 0,
  running: 3,
  delayed: 0,
  retrying: 0,
  backlog: 12,
  undelivered: { events: 12, isExact: true },
  dead: 0,
  isEmpty: false,
  oldestAgeSeconds: 4,
  workers: 1,
};

export const countMessages = defineQuery({
  name: 'queues.messages.count.v1',
  owner: 'queues',
  description: "Returns the number of a queue's messages in each state.",
  schema: s.closed({ id }),
  replySchema: queueStatsSchema,
  twin: ['GET /v1/queues/{id}/stats'],
  scopes: ['consume', 'read', 'inspect'],
  errors: queueErrors,
  example: { request: { id: 'payments' }, reply: queueStatsExample },
});

/** The fields of a worker's request for jobs. */
export const receiveFields = {
  max: optionalInteger(
    { ...queueLimits.messages, minimum: 0 },
    'The most messages to lease. With 0 and no `prefetch`, the request only waits until one is ready, for `waitSeconds` but at least 1 s.',
    receiveDefaults.max,
  ),
  prefetch: optionalInteger(
    { ...queueLimits.messages, minimum: 0 },
    'Further messages that will wait in the worker. Millrace adds them only where that is safe, up to 1,000 with `max`. Start them soon, or release them.',
    0,
  ),
  followers: optionalInteger(
    { ...queueLimits.messages, minimum: 0 },
    'For an ordered queue: further messages that wait behind the leased ones, and that the worker will handle in their order. They have `follows`. Start them soon, or release them.',
    0,
  ),
  waitSeconds: optionalInteger(
    queueLimits.waitSeconds,
    'How long to wait for the first message.',
    receiveDefaults.waitSeconds,
  ),
  leaseSeconds: optionalInteger(
    { ...queueLimits.leaseSeconds, minimum: 0 },
    "How long the worker has the messages. With 0, the delivery counts and they are ready again at once. Default: the queue's setting.",
  ),
  ack: s.optional(
    s.array(s.string(), {
      maxItems: queueLimits.messages.maximum,
      description:
        'Receipts to acknowledge first. With any, the request waits for messages only with `waitAfterAck`. After an error, send them again.',
    }),
  ),
  results: s.optional(
    s.array(resultEntrySchema, {
      maxItems: queueLimits.messages.maximum,
      description: "The handlers' values: an entry for each receipt in `ack`, which may be empty.",
    }),
  ),
  nack: s.optional(
    s.array(
      s.closed({ receipt: s.string(), reason: settleFields.reason, stack: settleFields.stack }),
      {
        maxItems: queueLimits.messages.maximum,
        description:
          'Failed messages, which return after their backoff. They are saved with `ack`.',
      },
    ),
  ),
  waitAfterAck: s.optional(
    s.boolean(
      'Wait for messages also with `ack` or `nack`. They count at once, but their results come with the response.',
    ),
  ),
  worker: s.optional(
    s.string({
      maxLength: queueLimits.workerLength,
      description: "The worker's name. Attempts and dead letters show it to the operator.",
    }),
  ),
  partitions: s.optional(
    s.record(
      s.integer({ minimum: 0 }),
      "Only for a queue with `consumerGroup`, which requires it: the member's partitions, each with the `epoch` from its last heartbeat.",
    ),
  ),
  inOrder: s.optional(
    s.nullable(
      s.boolean(),
      "With `partitions`, for a member with one handler: while none of a partition's messages has failed, it gets them by offset. All but the first then have `follows`, whatever their keys.",
    ),
  ),
  asBatch: s.optional(
    s.nullable(
      s.boolean(),
      'For a worker that handles the messages together, and acknowledges them without `results`. Followers then fill the response up to `max`, in place of `prefetch` and `followers`.',
    ),
  ),
};
export type ReceiveRequest = s.ObjectOf<typeof receiveFields>;

const resultSchema = s.object({
  index: s.integer(),
  ok: s.optional(s.confirmed()),
  problem: s.optional(s.anyObject()),
  resultError: s.optional(s.string('The ack counts, but its result is not kept, for this reason.')),
  cancelled: s.optional(
    s.confirmed('For `extend`: the message is cancelled. Stop the work, and then release it.'),
  ),
});

/** The Kafka record of a leased or peeked job. */
export const recordField = s.optional(
  s.object(
    {
      timestamp: s.integer('Unix milliseconds.'),
      key: s.nullable(s.string('Base64.')),
      value: s.nullable(s.string('Base64.')),
      headers: s.array(
        s.array(s.nullable(s.string())),
        "Each header's name, and its value as base64 or null. Names may repeat.",
      ),
    },
    'With `payload: record`: the Kafka record. `event` then has no data.',
  ),
);

const messageSchema = s.object({
  receipt: s.string('Names this delivery in `ack`, `nack` and the others.'),
  deliveryCount: s.integer(
    'The number of this attempt. A release does not raise it, nor does a lost lease under `retry.maxLostLeases`.',
  ),
  firstDeliveredAt: s.optional(s.time('The time of the first delivery, from the second one on.')),
  lastDelivery: s.optional(s.confirmed('If this delivery fails, the message is a dead letter.')),
  progress: s.optional(s.anyValue('The newest progress that an earlier delivery has saved.')),
  leaseExpiresAt: s.time(),
  leaseSeconds: s.integer('The length of the lease, for a worker whose clock may differ.'),
  alone: s.optional(
    s.confirmed(
      'Its leases have expired, so it may crash workers. The response has no other message. Run nothing beside it.',
    ),
  ),
  follows: s.optional(
    s.confirmed(
      'For `followers`: start it only after the message before it has succeeded, and acknowledge it only with or after that one. Otherwise release it, with or before that one.',
    ),
  ),
  record: recordField,
  ...envelopeFields,
});

/** The leased jobs. If there are none although some wait, the other fields say why. */
export const receivedSchema = s.object({
  messages: s.array(messageSchema),
  ackDelayMs: s.optional(
    s.integer(
      'With messages: how long a worker may collect their acks without holding up other messages.',
    ),
  ),
  mayPrefetch: s.optional(
    s.confirmed('With messages: the worker may go on with others before their acks are saved.'),
  ),
  ready: s.optional(
    s.confirmed(
      'For `max: 0` without `prefetch`: a message is ready. Another worker may take it first.',
    ),
  ),
  maxResultBytes: s.optional(
    s.integer(
      'With messages of a queue that keeps results or has an `outcomeTopic`: the largest `result` of an ack.',
    ),
  ),
  status: s.optional(s.choice(['paused', 'disabled', 'stalled'], 'Why there are none.')),
  reason: s.optional(
    s.choice(
      [...stallReasons, 'rate-limit', 'limited'],
      'Why there are none although messages wait.',
    ),
  ),
  message: s.optional(s.string('The reason in words, and how to end it.')),
  results: s.optional(
    s.array(resultSchema, {
      description:
        'The result for each receipt in `ack`, and then for each in `nack`. Each is final.',
    }),
  ),
});
export type Received = s.Infer<typeof receivedSchema>;
export type QueueMessage = s.Infer<typeof messageSchema>;

/** For the examples of the route and the command. */
export const receiveExample = {
  request: { max: 10, waitSeconds: 20, leaseSeconds: 30 },
  reply: {
    messages: [
      {
        receipt: sample.receipt,
        deliveryCount: 1,
        leaseExpiresAt: sample.later,
        leaseSeconds: 30,
        ...sample.envelope,
      },
    ],
  },
};

/** Leases jobs: POST /v1/queues/{id}/receive as a command. */
export const receiveMessages = defineCommand<ReceiveRequest & { readonly id: string }, Received>({
  name: 'queues.messages.receive.v1',
  owner: 'queues',
  partitions: 3,
  description: 'Leases messages of a queue to the sender. Waits for the first one.',
  keepsDigits: true,
  schema: s.closed({ id, ...receiveFields }),
  replySchema: receivedSchema,
  twin: ['POST /v1/queues/{id}/receive'],
  scopes: ['consume'],
  errors: [
    ...queueErrors,
    'QUEUES.GROUP_MISMATCH',
    'QUEUES.RESULTS_NOT_SAVED',
    'REQUEST.SHARE_USED_UP',
  ],
  repeat:
    'It leases further messages. If nobody reads that reply, they return when their leases end.',
  example: { ...receiveExample, request: { id: 'payments', ...receiveExample.request } },
  needsReply: true,
  // Waiting polls must not keep others from being read.
  concurrency: 1_000,
});

/** The result for each receipt, in the order of the request. */
export interface SettleReply {
  readonly results: readonly {
    readonly index: number;
    readonly ok?: true;
    readonly cancelled?: true;
    readonly problem?: { readonly code: string; readonly status: number };
    readonly resultError?: string;
  }[];
}

/** The schema of `SettleReply`. */
export const settleReplySchema = s.object({ results: s.array(resultSchema) });

const verbs = ['ack', 'nack', 'release', 'extend', 'reject'] as const;

/** POST /v1/queues/{id}/ack, nack, release, extend and reject as one command. */
export const settleMessages = defineCommand<SettleRequest & { readonly id: string }, SettleReply>({
  name: 'queues.messages.settle.v1',
  owner: 'queues',
  partitions: 3,
  description: 'Ends or extends leases. Replies when that is saved.',
  keepsDigits: true,
  schema: s.closed({
    id,
    verb: s.choice(verbs),
    ...settleFields,
  }),
  replySchema: settleReplySchema,
  twin: verbs.map((verb) => `POST /v1/queues/{id}/${verb}`),
  scopes: ['consume'],
  errors: [...queueErrors, 'QUEUES.DELAY_INVALID'],
  repeat: 'A receipt names one delivery, so it cannot end a later one. `extend` extends again.',
  example: {
    request: { id: 'payments', verb: 'ack', receipts: [sample.receipt] },
    reply: { results: [{ index: 0, ok: true }] },
  },
  concurrency: 256,
});

/** What a process wants from the owner of a queue. */
export type OwnerCall =
  // Each owner of another partition than these replies.
  | { readonly name: 'find'; readonly except: readonly number[] }
  | { readonly name: 'counts' }
  | { readonly name: 'watch'; readonly partitions?: PartitionEpochs | undefined }
  | {
      readonly name: 'serves';
      readonly partitions: readonly number[];
      readonly work?: readonly KafkaWork[];
    }
  | { readonly name: 'forward'; readonly demand: Demand }
  | {
      readonly name: 'settle';
      readonly leases: readonly LeasedOffsets[];
      readonly settlement: Settlement;
    }
  | { readonly name: 'list'; readonly question: ListQuestion }
  | { readonly name: 'locate'; readonly jobs: readonly JobPosition[] }
  | { readonly name: 'results'; readonly jobs: readonly AwaitedJob[]; readonly waitMs: number }
  | { readonly name: 'peek'; readonly limit: number }
  | { readonly name: 'cancel'; readonly message: Cancellation }
  | {
      readonly name: 'cancel-waiting';
      readonly jobs: readonly Cancellation[];
      readonly inOrder?: boolean;
    }
  // For another module, which has checked its caller's rights.
  | { readonly name: 'lease'; readonly demand: Demand }
  | { readonly name: 'settle-receipts'; readonly request: SettleRequest }
  | { readonly name: 'purge'; readonly actor: AuditEntry['actor'] };

/** A call for the owner of a queue. */
export interface OwnerRequest extends AboutSubscription {
  /** The process that must reply; null for `find`. */
  readonly processId: string | null;
  readonly call: OwnerCall;
}

/** The result of a call, and the owner's status after it. */
export interface OwnerReply {
  readonly result?: unknown;
  readonly status: OwnerStatus;
}

/** Passes a worker's request to a process that owns partitions of its queue. */
export const callOwner = defineRequest<OwnerRequest, OwnerReply>({
  name: 'queues.owner.call.v1',
  owner: 'queues',
  broadcast: true,
  timeoutMs: 5_000,
  description: "Passes a worker's request to the process that owns its queue.",
  schema: aboutSubscription({ processId: s.nullable(s.string()), call: s.anyObject() }),
  replySchema: {},
});

/** Wakes the requests that follow a job. */
export const noteMessageStatuses = statusNoteRequest('queues');

/** Asked before a queue is deleted, so that a new one of its id can resume there. */
export const getQueuePosition = defineRequest({
  name: 'queues.position.get.v1',
  owner: 'queues',
  description: 'Says which jobs a queue has finished.',
  schema: aboutSubscription({}),
  replySchema: s.object({
    position: s.nullable(queuePositionSchema, 'Null: too many are unfinished.'),
  }),
});

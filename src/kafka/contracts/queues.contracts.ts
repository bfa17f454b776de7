import * as s from '#common/json/schema.js';
import { defineRequest } from './contract.js';
import { deliveryRequests, kindRequests, type AboutSubscription } from './delivery-requests.js';
import type { JsonCloudEvent } from './ingest.contracts.js';
import type { Demand, Hold, LeaseName, Settlement } from './lease-shapes.js';
import { queueLimits, receiveDefaults } from './queue-settings.js';
import { aboutSubscription, anyList } from './request-schemas.js';

const optionalInteger = (range: object, description: string, usual?: number) =>
  s.optional(s.integer({ ...range, description, default: usual }));

/** How many messages a queue has. */
export const queueStatsFields = {
  ready: s.integer('Messages that wait for a worker.'),
  unread: s.integer('Offsets of the topic that the filter has not seen yet.'),
  leased: s.integer('Messages that workers have.'),
  delayed: s.integer('Messages that wait for a time.'),
  blocked: s.integer('Messages that wait for an earlier one of their key.'),
  backlog: s.integer('Messages that workers have or can get: the figure to scale workers by.'),
  deadLetters: s.integer('Messages that were rejected, or have used up their deliveries.'),
  oldestAgeSeconds: s.integer(
    'How long the oldest unfinished message has been due; 0 if none is due.',
  ),
};
export type QueueStats = s.ObjectOf<typeof queueStatsFields>;

/** The requests about queues. */
export const queueRequests = {
  ...kindRequests<QueueStats>('queues', 'queue', {
    description: 'How many messages a queue has.',
    fields: queueStatsFields,
    timeoutMs: 20_000,
  }),
  ...deliveryRequests('queues', 'queue'),
};

/** What a worker asks for. Over REST, null also selects the default. */
export const receiveFields = {
  max: optionalInteger(queueLimits.messages, 'The most messages to lease.', receiveDefaults.max),
  waitSeconds: optionalInteger(
    queueLimits.waitSeconds,
    'How long to wait for the first message.',
    receiveDefaults.waitSeconds,
  ),
  leaseSeconds: optionalInteger(
    queueLimits.leaseSeconds,
    "How long the worker has the messages. Default: the queue's setting.",
  ),
};
export type ReceiveRequest = { readonly [Name in keyof typeof receiveFields]?: number | null };

/** A leased message. */
export interface QueueMessage {
  readonly receipt: string;
  readonly deliveryCount: number;
  readonly leaseExpiresAt: string;
  readonly leaseSeconds: number;
  readonly alone?: true;
  readonly messageId: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly event: JsonCloudEvent;
}

/** The leased messages. If there are none although some wait, the other fields say why. */
export interface Received {
  readonly messages: readonly QueueMessage[];
  readonly status?: string;
  readonly reason?: Hold['reason'];
  readonly message?: string;
}

/** Leases messages: POST /v1/queues/{id}/receive as a command. */
export const receiveMessages = defineRequest<ReceiveRequest & { readonly id: string }, Received>({
  name: 'queues.messages.receive.v1',
  owner: 'queues',
  access: 'public',
  partitions: 3,
  description: 'Leases messages of a queue to the sender. Waits for the first one.',
  schema: s.closed({ id: s.string(), ...receiveFields }),
  replySchema: s.object({ messages: anyList }),
  // Waiting polls must not keep others from being read.
  concurrency: 1_000,
});

/** The fields of a settlement, beside its verb. */
export const settleFields = {
  receipts: s.array(s.string(), { minItems: 1, maxItems: queueLimits.messages.maximum }),
  delaySeconds: optionalInteger(
    queueLimits.delaySeconds,
    "For `nack`: how long the messages wait. Default: the queue's `backoffSeconds`.",
  ),
  leaseSeconds: optionalInteger(
    queueLimits.leaseSeconds,
    "For `extend`: how long the leases last from now on. Default: the queue's setting.",
  ),
  reason: s.optional(
    s.string({
      maxLength: queueLimits.reasonLength,
      description:
        'For `nack` and `reject`: why the messages failed. Attempts, fate and dead letters show it.',
    }),
  ),
};

/** What a worker says about its messages; null and undefined: the default. */
export interface SettleRequest {
  readonly verb: Settlement['verb'];
  readonly receipts: readonly string[];
  readonly delaySeconds?: number | null;
  readonly leaseSeconds?: number | null;
  readonly reason?: string | null;
}

/** The result for each receipt, in the order of the request. */
export interface SettleReply {
  readonly results: readonly {
    readonly index: number;
    readonly ok?: true;
    readonly problem?: { readonly code: string; readonly status: number };
  }[];
}

/** POST /v1/queues/{id}/ack, nack, release, extend and reject as one command. */
export const settleMessages = defineRequest<SettleRequest & { readonly id: string }, SettleReply>({
  name: 'queues.messages.settle.v1',
  owner: 'queues',
  access: 'public',
  partitions: 3,
  description: 'Ends or extends leases. Replies when that is saved.',
  schema: s.closed({
    id: s.string(),
    verb: s.choice(['ack', 'nack', 'release', 'extend', 'reject']),
    ...settleFields,
  }),
  replySchema: s.object({ results: anyList }),
  concurrency: 256,
});

/** What a process wants from the owner of a queue. */
export type OwnerCall =
  | { readonly name: 'find' | 'counts' | 'watch' | 'hold' }
  | { readonly name: 'receive'; readonly demand: Demand }
  | {
      readonly name: 'settle';
      readonly leases: readonly LeaseName[];
      readonly settlement: Settlement;
    }
  | { readonly name: 'peek'; readonly limit: number };

/** A call for the owner of a queue. */
export interface OwnerRequest extends AboutSubscription {
  /** The process that must reply; null: the owner, if there is one. */
  readonly processId: string | null;
  readonly call: OwnerCall;
}

/** Passes a worker's request to the process that owns its queue. */
export const callOwner = defineRequest<OwnerRequest, unknown>({
  name: 'queues.owner.call.v1',
  owner: 'queues',
  access: 'internal',
  broadcast: true,
  description: "Passes a worker's request to the process that owns its queue.",
  schema: aboutSubscription({ processId: s.nullable(s.string()), call: s.anyObject() }),
  replySchema: {},
});

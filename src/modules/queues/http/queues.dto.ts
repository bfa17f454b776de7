import {
  receivedSchema,
  receiveFields,
  recordField,
  settleReplySchema,
} from '#kafka/contracts/queues.contracts.js';
import { bulkBodyOf, QueryInteger } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import type { RouteResponse } from '#lib/openapi/responds.decorator.js';
import { heartbeatFields } from '#model/deliveries/member-shapes.js';
import { settleFields } from '#model/deliveries/queue-shapes.js';
import { envelopeFields } from '#model/subscriptions/event-shapes.js';
import { flowFields } from '#model/subscriptions/flow-settings.js';
import { queueFields } from '#model/subscriptions/queue-settings.js';
import { BINARY_JOBS } from '../domain/receive-response.js';

/** Leased jobs. */
export const receivedJobs: RouteResponse = {
  status: 200,
  content: {
    'application/json': { schema: receivedSchema },
    [BINARY_JOBS]: {
      schema: s.string('Only if `Accept` names it: the same JSON, followed by payloads as bytes.'),
    },
  },
};

/** Jobs that a peek returns, without a lease. */
export const seenJobs: RouteResponse = {
  status: 200,
  schema: s.object({
    messages: s.array(s.object({ record: recordField, ...envelopeFields })),
    topic: s.optional(s.string()),
    filterDigest: s.optional(s.integer('A 16-bit checksum of the filter, for the Node client.')),
    ...flowFields,
    resultSeconds: s.optional(queueFields.resultSeconds),
  }),
};

/** The result for each receipt. */
export const settleResults: RouteResponse = {
  status: 200,
  description:
    'The result for each receipt, in the same order: `ok` or a `problem`. If all failed, the response has the status of the first problem.',
  schema: settleReplySchema,
};

const { receipts, delaySeconds, leaseSeconds, reason, stack, progress, result, results } =
  settleFields;
const failure = {
  reason,
  stack,
  progress,
  reasons: settleFields.reasons,
  stacks: settleFields.stacks,
};

/** Body of POST /v1/queues/{id}/receive. */
export class ReceiveBody extends bulkBodyOf(receiveFields) {}

/** Body of POST /v1/queues/{id}/heartbeat. */
export class HeartbeatBody extends bulkBodyOf(heartbeatFields) {}

/** Body of POST /v1/queues/{id}/ack. */
export class AckBody extends bulkBodyOf({ receipts, result, results, progress }) {}

/** Body of POST /v1/queues/{id}/release. */
export class ReceiptsBody extends bulkBodyOf({
  receipts,
  delaySeconds,
  progress,
  reason,
  unhandledSeconds: settleFields.unhandledSeconds,
}) {}

/** Body of POST /v1/queues/{id}/nack. */
export class NackBody extends bulkBodyOf({
  receipts,
  delaySeconds,
  mayBeOutage: settleFields.mayBeOutage,
  ...failure,
}) {}

/** Body of POST /v1/queues/{id}/extend. */
export class ExtendBody extends bulkBodyOf({
  receipts,
  leaseSeconds,
  progress,
  stopping: settleFields.stopping,
}) {}

/** Body of POST /v1/queues/{id}/reject. */
export class RejectBody extends bulkBodyOf({ receipts, ...failure }) {}

/** Query of GET /v1/queues/{id}/peek. */
export class PeekQuery {
  @QueryInteger({ minimum: 0, maximum: 100, default: 10 })
  readonly limit: number = 10;
}

import type { FastifyReply } from 'fastify';

import { setLocation } from '#lib/http/set-location.js';
import * as s from '#lib/json/schema.js';
import {
  operationSchema,
  soughtPartitionSchema,
  type OperationState,
} from '#model/deliveries/delivery-shapes.js';

/** A seek or purge that has started. */
export const startedSeekSchema = s.named('StartedSeekView', {
  ...operationSchema.properties,
  partitions: s.array(soughtPartitionSchema),
});

/** Headers of the responses that start an operation. */
export const acceptedHeaders = {
  location: {
    description: "URL of the operation, relative to the request's URL.",
    schema: { type: 'string' as const },
  },
};

/** Sets the URL of an operation's progress (RFC 9110, section 15.3.3). */
export function accepted<Operation extends OperationState>(
  reply: FastifyReply,
  operation: Operation,
): Operation {
  setLocation(reply, `operations/${operation.id}`);
  return operation;
}

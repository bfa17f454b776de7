import { newUid } from '#lib/entities/ids.js';
import {
  subscriptionKinds,
  type SubscriptionKind,
} from '#model/subscriptions/subscription-state.js';

const OPERATION_ID = /^op-([a-z]+)-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** Creates an operation's id. It names the kind, and so the module that knows the operation. */
export const newOperationId = (kind: SubscriptionKind, uid = newUid()): string =>
  `op-${kind}-${uid}`;

/** The kind whose module runs the operation; undefined: this is no operation's id. */
export function kindOfOperation(id: string): SubscriptionKind | undefined {
  const named = OPERATION_ID.exec(id)?.[1];
  return subscriptionKinds.find((kind) => kind === named);
}

/** An operation's progress since it was last stored. */
export interface OperationStep {
  readonly operationId: string;
  readonly delivered: number;
  readonly failed: number;
}

/** The ways in which a queue's delivery fails. Pure. */
import type { AttemptFault } from '#kafka/contracts/delivery-shapes.js';
import type { Settlement } from '#kafka/contracts/lease-shapes.js';

/** A lease has run out. */
export const EXPIRED: AttemptFault = {
  code: 'QUEUES.LEASE_EXPIRED',
  message:
    'The worker did not settle the message before its lease ended. It may have crashed. For long work, raise leaseSeconds.',
};
/** A lease has run out although the message had a response to itself. See `comesAlone`. */
export const EXPIRED_ALONE: AttemptFault = {
  ...EXPIRED,
  message:
    'Its leases expired, also when the message ran alone. It may crash the worker, or need more than leaseSeconds.',
};
/** The worker asked for a lease of 0 seconds, which ends at once. */
export const NO_LEASE: AttemptFault = {
  ...EXPIRED,
  message: 'The worker asked for a lease of 0 seconds.',
};
/** The worker has released a message that it cannot handle. */
export const NO_HANDLER: AttemptFault = {
  code: 'QUEUES.NO_HANDLER',
  message: 'The worker has no handler for the message.',
};
const RETURNED: AttemptFault = {
  code: 'QUEUES.RETURNED',
  message: 'The worker returned the message.',
};

/** Why a delivery has failed. Only the operator may see the stack. */
export interface Failure {
  readonly error: AttemptFault;
  readonly stack?: string | undefined;
}

/** The failure that a worker reports. */
export const failureOf = (settlement: Settlement & { verb: 'nack' | 'reject' }): Failure => {
  const { reason, stack } = settlement;
  if (settlement.verb === 'reject') {
    const error = { code: 'QUEUES.REJECTED', message: settlement.reason };
    return { error: { ...error, code: settlement.ownCode ?? error.code }, stack };
  }
  const fault = settlement.unhandledMs === undefined ? RETURNED : NO_HANDLER;
  return { error: reason ? { ...fault, message: reason } : fault, stack };
};

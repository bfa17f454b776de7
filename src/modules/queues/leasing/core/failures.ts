/** The ways in which a queue's delivery fails. Pure. */
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { Rejection, Settlement } from '#model/deliveries/lease-shapes.js';

/**
 * In dead letters. The worker did not settle the job before its lease ended. The error's
 * message says so if that also happened when it [ran alone](docs/jobs/timeouts.md).
 * @remedy Check whether the job crashes workers, or raise `leaseSeconds`.
 */
export const EXPIRED: AttemptFault = {
  code: 'QUEUES.LEASE_EXPIRED',
  message:
    'The worker did not settle the message before its lease ended. It may have crashed. For long work, raise leaseSeconds.',
};
/** A lease has run out although the job was the only one in its response. See `comesAlone`. */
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
/**
 * In retries and dead letters. The workers have [no handler for the event's
 * type](docs/jobs/workers.md).
 * @remedy Deploy a worker that has one, and retry the dead letters. If the queue should not get
 * this type, give it a filter.
 */
export const NO_HANDLER: AttemptFault = {
  code: 'QUEUES.NO_HANDLER',
  message: 'The worker has no handler for the message.',
};
/**
 * In dead letters. The worker returned the job with `nack`. The error's message is the worker's
 * `reason`, if it gave one.
 * @remedy Fix the cause, then retry it.
 */
export const RETURNED: AttemptFault = {
  code: 'QUEUES.RETURNED',
  message: 'The worker returned the message.',
};
/**
 * In dead letters. The worker or an operator rejected the job; the text is the `reason`.
 * @remedy Fix the cause and retry it, or delete it.
 */
const REJECTED = 'QUEUES.REJECTED';

/** Why a delivery has failed. Only the operator may see the stack. */
export interface Failure {
  readonly error: AttemptFault;
  readonly stack?: string | undefined;
  /** The worker cannot tell whether the job is at fault. See `QueueBreaker.excuses`. */
  readonly mayBeOutage?: true | undefined;
}

/** The error of a job that an operator declares dead. @param own its last one, if that is in memory */
export function faultOf({ reason, lastError }: Rejection, own: AttemptFault | null): AttemptFault {
  const kept = reason ? undefined : (own ?? lastError);
  return kept ?? { code: REJECTED, message: reason || 'An operator rejected the job.' };
}

/** The failure that a worker reports. */
export const failureOf = (settlement: Settlement & { verb: 'nack' | 'reject' }): Failure => {
  const { reason, stack } = settlement;
  if (settlement.verb === 'reject')
    return { error: { code: settlement.ownCode ?? REJECTED, message: settlement.reason }, stack };
  const fault = settlement.unhandledMs === undefined ? RETURNED : NO_HANDLER;
  return {
    error: reason ? { ...fault, message: reason } : fault,
    stack,
    mayBeOutage: settlement.mayBeOutage,
  };
};

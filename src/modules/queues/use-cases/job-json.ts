/** Decides what a caller sees of a job. Pure. */
import { hash } from 'node:crypto';

import { hasAnyScope, hasScope, seesTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { debugInfoOf } from '#model/deliveries/delivery-shapes.js';
import type { DeliveryStatus } from '#model/deliveries/delivery-status.js';
import { isUnfinished, shownState } from '#model/deliveries/public-state.js';
import { maxAttemptsOf } from '#model/events/retry-options.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { JobFacts, JobView } from '../domain/job-view.js';

/** Whether the event may never have been meant for the workers. */
const isUnoffered = ({ state, reason }: DeliveryStatus): boolean =>
  state === 'unknown' || state === 'expired' || (state === 'skipped' && reason !== 'superseded');

/** Whether the caller must not see the event. */
export const isWithheld = (principal: Principal, status: DeliveryStatus): boolean =>
  isUnoffered(status) && !hasAnyScope(principal, 'manage', 'inspect');

function showsData(principal: Principal, topic: string, status: DeliveryStatus): boolean {
  if (!hasAnyScope(principal, 'consume', 'browse')) return false;
  if (!isUnoffered(status) || hasScope(principal, 'manage')) return true;
  return hasScope(principal, 'browse') && seesTopic(principal, topic);
}

function progressOf(principal: Principal, queue: SubscriptionState, status: DeliveryStatus) {
  const seesValues = principal.grant !== undefined || hasAnyScope(principal, 'consume', 'browse');
  const { progress, result, resultKept = false } = seesValues ? status : ({} as DeliveryStatus);
  return { ...shownState(status, queue.status), progress, result, resultKept };
}

/** Changes with the state, the progress, the result and the error, as far as the caller sees them. */
export function versionOf(principal: Principal, queue: SubscriptionState, status: DeliveryStatus) {
  // A hash of a hidden text would confirm a guess.
  const part = hasAnyScope(principal, 'consume', 'manage', 'browse') ? 'message' : 'code';
  const forKeys = principal.grant ? null : [status.error?.[part], status.attempts ?? 0];
  const shown = [progressOf(principal, queue, status), forKeys];
  return hash('sha256', JSON.stringify(shown)).slice(0, 16);
}

/** The JSON of a job, with the fields that the caller may see. */
export function showJob(principal: Principal, queue: SubscriptionState, job: JobFacts): string {
  const { status, debug, version } = job;
  const shown = { ...progressOf(principal, queue, status), version };
  // A token sees no error, because its text can contain anything.
  if (principal.grant) return JSON.stringify(shown);
  const { topic, partition, offset } = job.position;
  const { attempts, startedAt = null, finishedAt = null, error, until = null } = status;
  const isHidden = isWithheld(principal, status);
  const seesData = showsData(principal, topic, status);
  const seesDebug = hasAnyScope(principal, 'manage', 'browse') && principal.tenant === null;
  const ofQueue = queue.kind === 'queue' ? queue.settings.retry.maxAttempts : null;
  const maxAttempts = maxAttemptsOf(job.retry, ofQueue ?? Infinity);
  // A backoff stands still while the queue is paused, so its end is unknown.
  const isPlanned =
    shown.state === 'delayed' || (shown.state === 'retrying' && queue.status === 'active');
  const json = JSON.stringify({
    ...job.names,
    ...(isHidden && { key: null, keyBase64: undefined }),
    topic,
    partition,
    offset,
    ...shown,
    attempts: attempts ?? (isUnfinished(status.state) ? 0 : null),
    maxAttempts: maxAttempts === Infinity ? null : maxAttempts,
    startedAt,
    finishedAt,
    nextAttemptAt: isPlanned ? until : null,
    error: error ? { code: error.code, message: error.message } : null,
    resultError: seesData ? status.resultError : undefined,
    supersededByOffset: status.supersededByOffset,
    debug: debug && seesDebug ? debugInfoOf(debug) : undefined,
  } satisfies JobView);
  return seesData ? `${json.slice(0, -1)}${job.dataJson}}` : json;
}

import type { DeliveryPolicy } from '#engine/runtime/ports.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { shortened } from '#lib/text/shortened.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { Settlement } from '#model/deliveries/lease-shapes.js';
import type { SettleRequest } from '#model/deliveries/queue-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { delayProblem, longestDelayWithin, ownDelayOf } from '#model/events/delay.js';
import { flowOf, orderRulesOf } from '#model/subscriptions/flow-settings.js';
import { queueLimits, type QueueSettings } from '#model/subscriptions/queue-settings.js';
import type { RedeliveryRules } from '../leasing/core/redelivery.js';
import { progressOf } from './results.js';

/** How workers receive a subscription's events. */
export interface PullPolicy extends DeliveryPolicy, RedeliveryRules {
  /** How long a lease lasts if its worker asks for no other time. */
  readonly leaseMs: number;
  /** How long an event is held back after its timestamp, or why its delay cannot be obeyed. */
  readonly delayMsOf: (event: CloudEvent, timestamp: () => number) => number | AttemptFault;
  /** Whether only the members of a consumer group get jobs, each from its own partitions. */
  readonly hasGroup?: boolean;
  /** How many different jobs must fail in a row to open the circuit breaker. Default: never. */
  readonly breakerThreshold?: number;
  /** The most leases of all workers together. */
  readonly concurrency: number;
  /** How long the results of acks are kept; null or undefined: not at all. */
  readonly resultSeconds?: number | null;
  /** Whether a tenant is deleted. Its events are still delivered, but their results are not kept. */
  readonly isDeleted?: (tenant: string) => boolean;
}

/** On plain Kafka, a service's outage makes no dead letters, so its queues stop early. */
const GROUP_BREAKER_THRESHOLD = 5;
/** Jobs that failed together must not all return at the same moment. */
const JITTER = 0.2;
/** Of the retention. In the rest, a job that is due can wait for a worker. */
const SNOOZE_SHARE = 0.99;
const DELAY_INVALID = 'QUEUES.DELAY_INVALID';
/** A caller that waits for an event must still learn of its success within 100 ms. */
const ACK_DELAY_MS = 40;
/** Under a lower `concurrency`, delayed acks or prefetch would keep jobs from other workers. */
const HIGH_CONCURRENCY = 1_000;

const hasLimits = ({ perTenant, perKey, debounce, concurrency }: QueueSettings): boolean =>
  Boolean(perTenant ?? perKey ?? debounce) || concurrency < HIGH_CONCURRENCY;

/**
 * How long a worker may collect acks, so that they share a commit. It is 0 if other jobs may be
 * waiting for those acks.
 * @param hasBacklog whether the worker has got more jobs than it can start. In an ordered queue, the
 *   next jobs of their keys do wait for the acks, but would have to wait for a worker anyway.
 */
export const ackDelayMsOf = (settings: QueueSettings, hasBacklog = false): number =>
  (settings.ordering === 'none' || hasBacklog) && !hasLimits(settings) ? ACK_DELAY_MS : 0;

/**
 * How workers receive the jobs of a queue with these settings.
 * @param retentionSeconds returns the present retention of its topic; undefined: unknown
 */
export function queuePolicy(
  settings: QueueSettings,
  retentionSeconds: () => number | undefined,
): PullPolicy {
  const hasGroup = Boolean(settings.consumerGroup);
  return {
    ordered: settings.ordering !== 'none',
    ...orderRulesOf(settings),
    hasGroup,
    ignoresSchemas: !(settings.enforceSchemas ?? !hasGroup),
    breakerThreshold:
      settings.breakerThreshold ??
      (hasGroup ? GROUP_BREAKER_THRESHOLD : queueLimits.breakerThreshold.maximum),
    priorities: settings.priorities,
    maxPerSecond: settings.maxPerSecond,
    ...flowOf(settings),
    schedule: {
      backoffsMs: settings.retry.backoffSeconds.map((seconds) => seconds * 1_000),
      jitter: JITTER,
    },
    maxAttempts: settings.retry.maxAttempts ?? Infinity,
    maxLostLeases: settings.retry.maxLostLeases ?? undefined,
    allowsPrefetch: !hasLimits(settings) && !settings.maxPerSecond,
    keepsDueTimes: true,
    allowsUniqueJobs: true,
    leaseMs: settings.leaseSeconds * 1_000,
    delayMsOf: (event, timestamp) => delayMsOf(event, timestamp, settings, retentionSeconds()),
    concurrency: settings.concurrency,
    resultSeconds: settings.resultSeconds,
    hasOutcomes: settings.outcomeTopic != null,
  };
}

function delayMsOf(
  event: CloudEvent,
  timestamp: () => number,
  { delaySeconds, consumerGroup }: QueueSettings,
  retentionSeconds: number | undefined,
): number | AttemptFault {
  // A record's own delay would hold its group's commit back, and Kafka consumers know of none.
  // The retention may have been longer when the delay was accepted. While the job still has a
  // chance, the queue goes on, and its health warns of the short retention.
  const mayRun = (seconds: number) => seconds <= secondsLeft(0, retentionSeconds);
  const own = consumerGroup ? undefined : ownDelayOf(event, undefined, timestamp);
  if (typeof own === 'number' && mayRun(own)) return Math.round(own * 1_000);
  if (own !== undefined)
    return { code: DELAY_INVALID, message: String(ownDelayOf(event, retentionSeconds, timestamp)) };
  const problem = mayRun(delaySeconds) ? undefined : delayProblem(delaySeconds, retentionSeconds);
  if (problem === undefined) return delaySeconds * 1_000;
  return { code: DELAY_INVALID, message: `The queue's \`delaySeconds\` ${problem}` };
}

/**
 * Says why a job cannot have a backoff this long: its event may expire first. Returns undefined if
 * it can.
 * @param ageMs time since the event's Kafka timestamp
 * @param retentionSeconds of the topic; negative: for ever; undefined: unknown
 */
export function backoffProblem(
  delaySeconds: number,
  ageMs: number,
  retentionSeconds: number | undefined,
): string | undefined {
  const leftSeconds = secondsLeft(ageMs, retentionSeconds);
  if (delaySeconds <= longestDelayWithin(leftSeconds)) return undefined;
  return `\`delaySeconds\` is ${delaySeconds}, but the topic keeps this event for only ${leftSeconds} s more, and the retry needs time to run. The lease goes on. Shorten the delay, or reject the message.`;
}

function secondsLeft(ageMs: number, retentionSeconds = -1): number {
  return retentionSeconds < 0
    ? Infinity
    : Math.max(0, Math.floor(retentionSeconds - ageMs / 1_000));
}

/**
 * Turns a snooze that its event may not outlast into a dead letter, which keeps the event. A
 * refusal would only make the handler snooze again. For the parameters, see `backoffProblem`.
 */
export function checkedSnooze(
  snooze: Settlement & { verb: 'release' },
  ageMs: number,
  retentionSeconds: number | undefined,
): Settlement {
  const seconds = (snooze.delayMs ?? 0) / 1_000;
  const left = secondsLeft(ageMs, retentionSeconds && retentionSeconds * SNOOZE_SHARE);
  const most = Math.min(longestDelayWithin(left), queueLimits.delaySeconds.maximum);
  if (left > 0 && seconds <= most) return snooze;
  const reason = `The job was snoozed for ${seconds} s, but could wait for only ${most} s. A snooze must end within 7 days, and leave a day of the event's retention, or half of the rest if that is less.`;
  return { verb: 'reject', ownCode: DELAY_INVALID, reason, progress: snooze.progress };
}

/** Converts a time that a worker may have left out. */
export const millisecondsOf = (seconds: number | null | undefined): number | null =>
  seconds == null ? null : seconds * 1_000;

/** A long stack is cut, because refusing it would lose the worker's verdict. */
const keptStack = (stack: SettleRequest['stack']): string | undefined =>
  stack ? shortened(stack, queueLimits.stackLength) : undefined;

/** Turns a worker's request into the settlement of its leases. @throws RequestInvalid */
export function settlementOf({
  verb,
  progress,
  delaySeconds,
  leaseSeconds,
  stopping,
  mayBeOutage,
  reason,
  stack,
  unhandledSeconds,
}: SettleRequest): Settlement {
  const report = { stack: keptStack(stack), progress: progressOf(progress) };
  if (mayBeOutage && verb !== 'nack') throw new RequestInvalid('Only `nack` takes `mayBeOutage`.');
  if (unhandledSeconds != null) {
    if (verb !== 'release') throw new RequestInvalid('Only `release` takes `unhandledSeconds`.');
    if (delaySeconds != null)
      throw new RequestInvalid('Give `delaySeconds` or `unhandledSeconds`, not both.');
    // Like a nack, it makes the job wait.
    const unhandledMs = unhandledSeconds * 1_000;
    return { verb: 'nack', delayMs: null, reason: reason ?? undefined, unhandledMs, ...report };
  }
  if (verb === 'nack')
    return {
      verb,
      delayMs: millisecondsOf(delaySeconds),
      reason: reason ?? undefined,
      mayBeOutage: mayBeOutage || undefined,
      ...report,
    };
  if (verb === 'extend')
    return {
      verb,
      leaseMs: millisecondsOf(leaseSeconds),
      progress: report.progress,
      stopping: stopping || undefined,
    };
  if (verb === 'reject')
    return { verb, reason: reason ?? 'The worker rejected the message.', ...report };
  if (verb === 'release')
    return { verb, delayMs: millisecondsOf(delaySeconds) ?? undefined, progress: report.progress };
  return report.progress === undefined ? { verb } : { verb, progress: report.progress };
}

/**
 * A settlement for each receipt, if the request has `reasons` or `stacks`.
 * @throws RequestInvalid
 */
export function ownSettlementsOf(request: SettleRequest): readonly Settlement[] | undefined {
  const { verb, receipts, reason, stack, reasons, stacks } = request;
  if (!reasons && !stacks) return undefined;
  const fits = [reasons, stacks].every((list) => !list || list.length === receipts.length);
  if (!fits || (verb !== 'nack' && verb !== 'reject'))
    throw new RequestInvalid('`reasons` and `stacks` need an entry for each failed receipt.');
  return receipts.map((_, at) =>
    settlementOf({ ...request, reason: reasons?.[at] ?? reason, stack: stacks?.[at] ?? stack }),
  );
}

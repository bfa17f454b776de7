import type { Delivery } from '#engine/core/delivery.js';
import { AttemptEntry, countDelivered, type AttemptEnd } from '#engine/runtime/attempt-entry.js';
import type { AttemptCounter } from '#engine/runtime/ports.js';
import type { SubscriberLane } from '#engine/runtime/subscriber.js';
import type { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import type { AttemptOutcome } from './ports.js';
import type { PushServices } from './push-services.js';

const NO_ENTRIES: readonly AttemptEntry[] = [];

/**
 * Counts a request for metrics and health. Call it before its result is applied to the deliveries.
 * @returns the entries for the attempt log, which the caller records after applying the result
 */
export function reportRequest(
  { recorder, clock, countsOf, attemptCounter }: PushServices,
  owned: SubscriberLane,
  members: readonly Delivery[],
  outcome: AttemptOutcome,
  tookMs: number,
  isProbe: boolean,
): readonly AttemptEntry[] {
  const at = clock.now().getTime();
  const subscription = owned.state;
  countRequest(countsOf(subscription.topic), { owned, at }, members, outcome);
  if (attemptCounter) countAttempt(attemptCounter, subscription.uid, members, outcome);
  if (recorder === undefined) return NO_ENTRIES;
  const end = { recorder, subscription, owned, at, tookMs, isProbe, namesSuccesses: true };
  return entriesOfRequest(end, members, outcome);
}

/**
 * Builds one entry of the attempt log for each event of a request. An event that the receiver
 * rejected within an accepted batch gets that rejection as its error.
 */
export function entriesOfRequest(
  end: AttemptEnd,
  members: readonly Delivery[],
  outcome: AttemptOutcome,
): readonly AttemptEntry[] {
  if (outcome.outcome !== 'delivered')
    return members.map((member) => new AttemptEntry(end, member, outcome.error));
  const { rejected, status } = outcome;
  return members.map((member, index) => {
    const error = rejected?.indexes.has(index) ? rejected.error : undefined;
    return new AttemptEntry(end, member, error, status);
  });
}

/** Counts a request and its delivered events for metrics. */
function countRequest(
  counts: DeliveryCounts,
  { owned, at }: Pick<AttemptEnd, 'owned' | 'at'>,
  members: readonly Delivery[],
  outcome: AttemptOutcome,
): void {
  if (outcome.outcome !== 'delivered' || outcome.rejected?.all) {
    counts.failedAttempts += 1;
    return;
  }
  counts.succeededAttempts += 1;
  for (let index = 0; index < members.length; index += 1) {
    if (outcome.rejected?.indexes.has(index)) continue;
    countDelivered(counts, members[index]!, at);
    owned.decoding.handedOut(members[index]!.record);
  }
}

/**
 * Counts a request towards the subscription's health, as one attempt even if it is a batch. A batch
 * has failed if the receiver rejected most of its events.
 */
function countAttempt(
  counter: AttemptCounter,
  uid: string,
  members: readonly Delivery[],
  outcome: AttemptOutcome,
): void {
  const first = members[0]!;
  // The failure of a batch does not raise `attempts`, but it leaves a backoff. So only both
  // together show that this is the event's first attempt.
  const isFirst = first.attempts === 0 && first.backoff === null;
  if (outcome.outcome !== 'delivered') return counter.failed(uid, outcome.error, isFirst);
  const { rejected } = outcome;
  if (rejected && (rejected.all || 2 * rejected.indexes.size > members.length))
    counter.failed(uid, rejected.error, isFirst);
  else counter.succeeded(uid);
}

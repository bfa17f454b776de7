import { randomUUID } from 'node:crypto';

import { topicIdOf, type Delivery } from '#shared/delivery/core/delivery.js';
import type { OutcomeOf } from '#shared/delivery/core/lane/lane-journal.js';
import { ReadEvent } from '#shared/delivery/engine/read-event.js';
import type { SubscriberLane } from '#shared/delivery/engine/subscriber.js';
import { jobOf, type Job, type MessageOutcome } from '../../domain/outcome.js';
import type { PullPolicy } from '../../domain/queue-policy.js';

/** The jobs of leased messages whose records are not in memory. */
export const leasedJobs = new WeakMap<Delivery, Job>();

/** A delivery's job, with its key as the log has it; undefined: that needs a read. */
export function jobIn(
  { owner }: SubscriberLane,
  delivery: Delivery,
  record = delivery.record,
): Job | undefined {
  if (record === undefined) return leasedJobs.get(delivery);
  const { topic, partition } = owner.name;
  const { topicId, offset } = delivery;
  return jobOf(ReadEvent.at(record, { topic, partition, topicId, offset }).decodedBy(undefined));
}

/** Turns the ends in a lane into outcomes. @param now returns Unix milliseconds */
export function describeEnds(
  owned: SubscriberLane,
  policy: () => PullPolicy,
  now: () => number,
): OutcomeOf {
  return (delivery, end, result) => {
    const { hasOutcomes, isDeleted } = policy();
    if (!hasOutcomes) return undefined;
    const job = jobIn(owned, delivery);
    const tenant = job?.tenant ?? result?.tenant ?? owned.tenant ?? delivery.tenant;
    if (tenant !== undefined && isDeleted?.(tenant)) return undefined;
    const { offset, error } = delivery;
    const outcome: MessageOutcome = {
      id: randomUUID(),
      at: now(),
      end,
      offset,
      job,
      inLog: job
        ? undefined
        : { topicId: topicIdOf(delivery), leaderEpoch: owned.owner.leaderEpochOf(offset) },
      result: result ?? undefined,
      error: end === 'dead' ? { code: error!.code, message: error!.message } : undefined,
    };
    const { subscriptionUid } = owned.lane;
    return { subscriptionUid, tenant, text: JSON.stringify(outcome), since: undefined };
  };
}

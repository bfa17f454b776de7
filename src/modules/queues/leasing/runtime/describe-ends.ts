import { randomUUID } from 'node:crypto';

import type { KeptRecord } from '#engine/core/checkpoint.js';
import { topicIdOf, type Delivery } from '#engine/core/delivery.js';
import type { OutcomeOf } from '#engine/core/lane/lane-journal.js';
import { ReadEvent } from '#engine/runtime/read-event.js';
import type { SubscriberLane } from '#engine/runtime/subscriber.js';
import { jobOf, type Job, type JobOutcome } from '../../domain/outcome.js';
import type { PullPolicy } from '../../domain/queue-policy.js';

type Position = Pick<Delivery, 'topicId' | 'offset'>;

/**
 * Descriptions for the queue's `outcomeTopic` of leased or ending jobs whose records are not in
 * memory.
 */
export const leasedJobs = new WeakMap<Delivery, Job>();

/**
 * Describes a delivery's job for the queue's `outcomeTopic`, with its key as the log has it.
 * Returns undefined if the record would have to be read first.
 */
export const jobIn = (owned: SubscriberLane, delivery: Delivery): Job | undefined =>
  delivery.record ? jobAt(owned, delivery, delivery.record) : leasedJobs.get(delivery);

/** Describes the job in a record for the queue's `outcomeTopic`, without decoding its data. */
export function jobAt({ owner }: SubscriberLane, at: Position, record: KeptRecord): Job {
  const { topic, partition } = owner.name;
  const { topicId, offset } = at;
  return jobOf(ReadEvent.at(record, { topic, partition, topicId, offset }).decodedBy(undefined));
}

/**
 * Returns the function that describes the end of a lane's job for the queue's `outcomeTopic`.
 * @param now returns Unix milliseconds
 */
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
    // The lane may have settled an `acknowledged` job without reading it, so its tenant may be
    // unknown (undefined). For any other job, a missing tenant means that it has none (null).
    const none = delivery.state === 'acknowledged' ? result?.tenant : null;
    const outcome: JobOutcome = {
      id: randomUUID(),
      at: now(),
      end,
      offset,
      job,
      inLog: job
        ? undefined
        : { topicId: topicIdOf(delivery), leaderEpoch: owned.owner.leaderEpochOf(offset) },
      tenant: job ? undefined : (tenant ?? none),
      result: result ?? undefined,
      error: end === 'dead' ? { code: error!.code, message: error!.message } : undefined,
    };
    const { subscriptionUid } = owned.lane;
    return { subscriptionUid, tenant, text: JSON.stringify(outcome), since: undefined };
  };
}

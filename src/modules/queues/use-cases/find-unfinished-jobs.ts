import { Injectable } from '@nestjs/common';

import { ProgressQueries } from '#engine/persistence/progress-queries.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import type { UnfinishedJobs } from '#kafka/contracts/queues.contracts.js';
import { progressOf } from '#kits/subscriptions/domain/progress.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { CountUndelivered } from '#kits/subscriptions/use-cases/count-undelivered.js';
import { ReadBacklogs } from '#kits/subscriptions/use-cases/read-backlogs.js';
import { QueueOwners } from '../leasing/owners/queue-owners.js';

/** Finds the offsets from which a consumer group could go on with a queue's work, and lose no job. */
@Injectable()
export class FindUnfinishedJobs {
  constructor(
    private readonly directory: SubscriptionDirectory,
    private readonly owners: QueueOwners,
    private readonly backlogs: ReadBacklogs,
    private readonly undelivered: CountUndelivered,
    private readonly rows: ProgressQueries,
  ) {}

  /** @throws SubscriptionNotFound, OwnerUnavailable, LogUnavailable, DatabaseUnavailable */
  async execute(uid: string): Promise<UnfinishedJobs> {
    const queue = await this.directory.require(uid);
    const owners = await this.owners.counts(uid);
    // A position passes a job only after its row is stored, so the rows are read second.
    const reading = (await this.backlogs.execute([queue]))[0]!;
    const { ends, partitions = Infinity } = reading.bounds;
    if (ends === undefined || ends.offsets.size < partitions)
      throw new LogUnavailable(`Kafka does not serve all partitions of ${queue.topic}.`);
    const {
      offsets: pending,
      isSeeking,
      requested,
    } = await this.rows.lowestPending(uid, ends.topicId);
    const [count] = await this.undelivered.execute([reading], 'operator');
    const offsets: Record<number, number> = {};
    let after = 0;
    for (const { partition, committedOffset, startOffset, endOffset } of progressOf(reading)) {
      const lowest = Math.min(committedOffset, pending?.[partition] ?? Infinity);
      // Kafka would reset a consumer whose offset has expired, possibly to the end.
      offsets[partition] = Math.max(lowest, startOffset);
      after += Math.max(0, endOffset - offsets[partition]);
    }
    return {
      topicId: ends.topicId,
      offsets,
      isSeeking,
      running: owners.reduce((sum, { leased }) => sum + leased, 0),
      // A resent job or a retried dead letter is undelivered, but it has ended once.
      ended: Math.min(after, Math.max(0, after - count!.undelivered.events + requested)),
      dead: reading.facts.deadLetters ?? 0,
      hasWorker: owners.some(({ hasWorker }) => hasWorker),
    };
  }
}

import { Inject, Injectable } from '@nestjs/common';

import type { Successors } from '#engine/delivery-module.options.js';
import { peekUntil } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { findRecord, type RecordPosition } from '#kafka/client/read-record.js';
import { ReverseScan } from '#kafka/client/reverse-scan.js';
import { holderOf } from '#kits/auth/holder.js';
import type { Principal } from '#kits/auth/principal.js';
import { areCopies, mayHaveCopies } from '#kits/publishing/domain/client-call.js';
import { InspectSubscriptions } from '#kits/subscriptions/use-cases/inspect-subscriptions.js';
import { ownedBy } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { ChosenEvent } from '#model/deliveries/delivery-shapes.js';
import { hasUniqueKey } from '#model/events/event-key.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { SearchUnfinished } from '../domain/queues.errors.js';
import { fromLog } from '../leasing/runtime/list-candidates.js';
import { ListingStore } from '../persistence/listing.store.js';
import { FindJob, READ_MS } from './find-job.js';

/**
 * How far before a job its copies are looked for. They lie close together, because a repeat is
 * stored mostly if it has raced with its first attempt. Every cancellation pays for this distance.
 */
const COPIES_WITHIN = { records: 2_000, bytes: 2 * 1024 * 1024 };

/** Names one job, also among several with its message id. */
export interface ExactJobName extends ChosenEvent {
  readonly jobId: string;
}

/** Finds the other jobs that a call on one job must reach: its copies, and its successor. */
@Injectable()
export class FindRelatedJobs implements Successors {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly find: FindJob,
    private readonly inspect: InspectSubscriptions,
    private readonly store: ListingStore,
    private readonly quotas: Quotas,
  ) {}

  /**
   * The earlier events that the same call has stored, because its response was lost.
   * @throws SearchUnfinished, ShareUsedUp, LogUnavailable
   */
  copiesOf(
    principal: Principal,
    job: RecordPosition,
    jobId: string,
    gone: AbortSignal,
  ): Promise<ExactJobName[]> {
    const { topic: name, topicId: id, partition, offset } = job;
    return this.quotas.scan(holderOf(principal), gone, async () => {
      // A dead letter may have outlived its topic.
      if ((await this.log.admin.describeTopic(name))?.id !== id) return [];
      const start = (await this.log.admin.offsets(name, 'earliest', [partition])).get(partition)!;
      const from = Math.max(start, offset - COPIES_WITHIN.records);
      const scan = new ReverseScan(this.log, { name, id }, { partition, from, to: offset + 1 });
      const timeUp = AbortSignal.timeout(READ_MS);
      const next = async () => {
        const record = await peekUntil(scan, timeUp);
        if (record === undefined && timeUp.aborted) throw new SearchUnfinished();
        if (record === undefined) return undefined;
        scan.take();
        const read = fromLog(record);
        return { record, read, eventId: read.event.id, type: read.event.type };
      };
      const own = await next();
      if (own?.record.offset !== offset || own.read.messageId !== jobId) return [];
      if (!mayHaveCopies(own)) return [];
      const copies: ExactJobName[] = [];
      for (let bytes = 0, other; bytes < COPIES_WITHIN.bytes && (other = await next());) {
        bytes += other.record.bytes;
        if (
          other.eventId === own.eventId &&
          other.read.messageId === jobId &&
          areCopies(own, other)
        )
          copies.push({ jobId, partition, offset: other.record.offset });
      }
      return copies;
    });
  }

  /**
   * The job that has replaced a unique one, through any number of merges.
   * @returns undefined if the job was not merged. A debounced event has no successor of this kind.
   * @throws LogUnavailable, DatabaseUnavailable
   */
  async successorAt(
    subscriptionUid: string,
    job: RecordPosition,
    jobId: string,
  ): Promise<ExactJobName | undefined> {
    let { offset } = job;
    for (;;) {
      const address = { ...job, offset, subscriptionUid, follows: true } as const;
      const [status] = await this.inspect.statusesAt([address]);
      if (status?.supersededByOffset === undefined) break;
      offset = status.supersededByOffset;
    }
    if (offset === job.offset) return undefined;
    const [first, last] = await Promise.all([this.read(job), this.read({ ...job, offset })]);
    // After a truncation of the log, other events may have these offsets.
    const isMerged =
      first?.messageId === jobId && hasUniqueKey(first.event) && first.orderKey === last?.orderKey;
    return isMerged ? { jobId: last.messageId, partition: job.partition, offset } : undefined;
  }

  /** See `Successors`. @throws SearchUnfinished, ShareUsedUp, LogUnavailable, DatabaseUnavailable */
  async successorOf(queue: SubscriptionState, jobId: string, at: ChosenEvent | undefined) {
    // Most queues merge nothing, and so need no search for a job that has merely finished.
    if (!(await this.store.hasEarlyEnds(queue.uid))) return undefined;
    const topic = await this.log.admin.describeTopic(queue.topic);
    if (topic === undefined) return undefined;
    const holder = ownedBy(queue.tenant, `subscription ${queue.id}`);
    const search = () => this.find.search(queue, topic, { jobId });
    const found = at ?? (await this.quotas.scan(holder, new AbortController().signal, search));
    if (found === undefined) return undefined;
    const { partition, offset } = found;
    const position = { topic: topic.name, topicId: topic.id, partition, offset };
    const successor = await this.successorAt(queue.uid, position, jobId);
    return successor && { messageId: successor.jobId, at: { partition, offset: successor.offset } };
  }

  private async read(position: RecordPosition) {
    const record = await findRecord(this.log, position, READ_MS);
    return record && fromLog(record);
  }
}

import { Inject, Injectable } from '@nestjs/common';

import { MemberStore, type Presence, type WantedMove } from '#engine/persistence/member.store.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { OwnerUnavailable } from '#kits/queue-owners/owner.js';
import { startOffsetOf } from '#kits/subscriptions/domain/delivery-status.js';
import { newestRevision } from '#kits/subscriptions/domain/subscription-matcher.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import type {
  Heartbeat,
  HeartbeatRequest,
  MemberProgress,
  MemberReport,
} from '#model/deliveries/member-shapes.js';
import { PositionInvalid } from '#model/events/topic.errors.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { attributeRulesOf } from '#model/topics/attribute-sources.js';
import { ignoresHeaders, type TopicState } from '#model/topics/topic-state.js';
import { requireMembership, termsOf } from '../domain/consumer-group.js';
import { memberProgressOf } from '../leasing/core/member-progress.js';
import { GroupMismatch } from '../domain/queues.errors.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { QueueOwners } from '../leasing/owners/queue-owners.js';
import { PullDelivery } from '../leasing/runtime/pull-delivery.js';
import { CountKafkaWork } from './count-kafka-work.js';

interface Found extends Presence {
  readonly progress: MemberProgress;
}

/**
 * Answers a member of a queue's consumer group: notes which partitions it takes from the queue,
 * and what it has handled on Kafka, starts the moves that it asks for, and returns each partition's progress. It never writes to the
 * group (docs/design/group-members.md).
 */
@Injectable()
export class AnswerHeartbeat {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly access: QueueAccess,
    private readonly owners: QueueOwners,
    private readonly delivery: PullDelivery,
    private readonly store: MemberStore,
    private readonly counting: CountKafkaWork,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {}

  /**
   * @param hasLeft whether the member no longer waits for the response
   * @throws SubscriptionNotFound, SubscriptionBroken, GroupMismatch, RequestInvalid, PositionInvalid,
   *   OwnerUnavailable if a partition is not served, LogUnavailable, DatabaseUnavailable
   */
  async execute(
    principal: Principal,
    id: string,
    request: HeartbeatRequest,
    hasLeft: () => boolean,
  ): Promise<Heartbeat> {
    const queue = await this.access.require(principal, id);
    requireMembership(queue, true);
    this.requireSameKafka(request.clusterId);
    const reports = new Map(request.partitions.map((each) => [each.partition, each]));
    if (reports.size < request.partitions.length)
      throw new RequestInvalid('`partitions` names a partition twice.');
    const numbers = [...reports.keys()];
    await this.owners.requireServed(queue.uid, await this.withinLog(queue, request.partitions));
    let found = await this.read(queue, numbers);
    const reportOf = ({ progress }: Found) => reports.get(progress.partition)!;
    const news = found.filter((each) => isNews(reportOf(each), each));
    const moves = found.flatMap((each) => moveOf(reportOf(each), each.progress) ?? []);
    if (news.length > 0) await this.store.noteMembers(queue, news.map(reportOf));
    const moved = moves.length > 0 ? await this.move(queue, moves) : [];
    if (moves.length > 0 || news.some(({ progress }) => progress.state !== 'known'))
      found = await this.read(queue, numbers);
    const topic = this.topics.get(queue.topicUid);
    const partitions = found.map(({ progress }) => {
      const attributeRules = attributeRulesOf(topic, progress);
      return attributeRules ? { ...progress, attributeRules } : progress;
    });
    const present = this.access.present(queue) as SubscriptionState & { kind: 'queue' };
    const isFailing = this.isFailing(queue, numbers);
    // Last, because a member sends its counts again after a failure.
    if (!hasLeft()) this.counting.execute(queue, request.partitions);
    return {
      uid: queue.uid,
      ...termsOf(present),
      ignoresHeaders: ignoresHeaders(topic ?? {}),
      isFailing,
      partitions,
      moved,
    };
  }

  /**
   * Drops what a member has handled beyond the log's end, as after a truncation. The queue would pass
   * future records, and its next owner would report a gap for all queues of the partition.
   */
  private async withinLog(
    queue: SubscriptionState,
    reports: readonly MemberReport[],
  ): Promise<readonly MemberReport[]> {
    const asked = reports.flatMap(({ partition, handled }) => (handled ? partition : []));
    if (asked.length === 0) return reports;
    const ends = await this.log.admin.knownOffsets(queue.topic, 'latest', asked);
    return reports.map((each) =>
      (each.handled?.until ?? 0) > (ends.get(each.partition) ?? 0)
        ? { ...each, handled: undefined }
        : each,
    );
  }

  /** Looks only at the owners that have just replied, because the status of others may be outdated. */
  private isFailing(queue: SubscriptionState, partitions: readonly number[]): boolean {
    return this.owners
      .of(queue.uid)
      .owners.filter((owner) => owner.partitions.some((each) => partitions.includes(each)))
      .some(({ hold }) => hold?.reason === 'too-many-failures' && hold.stalledSince !== null);
  }

  /** A topic of the same name in another cluster has other records. */
  private requireSameKafka(theirs: string | undefined): void {
    const ours = this.log.clusterId;
    if (theirs && ours && theirs !== ours)
      throw new GroupMismatch(
        `The service reads the Kafka cluster "${theirs}", but Millrace is connected to another one. Connect both to the same.`,
      );
  }

  private async read(queue: SubscriptionState, partitions: number[]): Promise<Found[]> {
    const ordering = queue.kind === 'queue' ? queue.settings.ordering : 'none';
    return (await this.store.progress(queue, partitions)).map((stored) => {
      const { partition, isSeen, hasMember } = stored;
      const topicId = stored.topicId ?? queue.kafkaTopicId;
      const start = startOffsetOf(queue, { partition, topicId });
      return {
        progress: { ...memberProgressOf(stored, start, ordering), topicId },
        isSeen,
        hasMember,
      };
    });
  }

  private async move(queue: SubscriptionState, moves: readonly WantedMove[]): Promise<number[]> {
    const topic = await this.log.admin.describeTopic(queue.topic);
    if (topic === undefined) throw new OwnerUnavailable();
    const ends = await this.log.admin.offsets(queue.topic, 'highWatermark');
    for (const { partition, offset, handled } of moves) {
      const last = Math.max(offset, handled?.until ?? 0);
      if (last > (ends.get(partition) ?? 0))
        throw new PositionInvalid(`Partition ${partition} ends before the offset ${last}.`);
    }
    const filterRevision = newestRevision(queue);
    const moved = await this.store.askToMove(
      { ...queue, topicId: topic.id, filterRevision },
      moves,
    );
    this.delivery.wake();
    return moved;
  }
}

/** Whether a report must be stored. Most only repeat the last one. */
function isNews({ epoch, follows }: MemberReport, { isSeen, hasMember, progress }: Found): boolean {
  const { state } = progress;
  if (epoch !== undefined) return !isSeen || state === 'new' || state === 'sought';
  return follows ? !isSeen && state !== 'new' : hasMember;
}

/**
 * `consume` must not open the topic's whole history, so a move stays within the queue's start.
 * @throws PositionInvalid
 */
function moveOf({ move }: MemberReport, found: MemberProgress): WantedMove | undefined {
  const { partition, epoch, startOffset } = found;
  if (move?.epoch !== epoch) return undefined;
  if (move.offset < startOffset)
    throw new PositionInvalid(`In partition ${partition}, the queue starts at ${startOffset}.`);
  return { ...move, partition };
}

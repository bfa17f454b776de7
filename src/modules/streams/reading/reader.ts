import { Logger } from '@nestjs/common';

import type { EventLog } from '#kafka/client/event-log.js';
import { LogTopicGone } from '#kafka/client/log.errors.js';
import { isOfTenant } from '#kits/schema-registry/is-of-tenant.js';
import { decodesFor } from '#kits/schema-registry/read-once.js';
import type { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import { shapeFor } from '#kits/subscriptions/domain/shape-for.js';
import {
  newestRevision,
  SubscriptionMatcher,
} from '#kits/subscriptions/domain/subscription-matcher.js';
import type { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import type { Reporter } from '#kits/telemetry/attempt-log/reporter.js';
import { messageOf } from '#lib/errors/message-of.js';
import { positionOf } from '#model/events/event-envelope.js';
import { reconcile, type Gap, type LogState, type Reconciled } from '#model/log/position.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { cursorHead, cursorLayout, type Cursor } from '../domain/cursor.js';
import { MovingCursor } from '../domain/moving-cursor.js';
import type { Skipped } from '../domain/skipped.js';
import type { GapStore } from '../persistence/gap.store.js';
import type { Grant } from '../persistence/lease.store.js';
import type { LeaseProof } from './lease-proof.js';
import { PartitionSource, type SourceOwner } from './partition-source.js';
import { Puller, type Collected } from './puller.js';
import type { ControlItem, EndReason, ItemSink, Pulled, PullOptions } from './reader-items.js';
import { RecordEvents, type Decoder, type EventsOwner } from './record-events.js';
import { SourceSet } from './source-set.js';
import { Beginnings, type StartingPoint } from './starting-point.js';
import { sliceLimits, type StreamLimits } from './stream-limits.js';
import type { TopicWatch } from './topic-watch.js';

/** Services that are needed to recover a position. */
interface RecoveryServices {
  readonly gaps: Pick<GapStore, 'record'>;
  readonly topics: TopicWatch;
}

/**
 * Finds out where a source can resume if its position is not in the log. It stores the gap durably
 * before anything else is read.
 * @param log the log's state; undefined: the topic with the position's id was deleted
 * @returns undefined if the lease was lost meanwhile
 * @throws LogTopicGone while Kafka has no topic with this name
 * @throws LogUnavailable, or a database error: try again
 */
async function recoverPosition(
  { gaps, topics }: RecoveryServices,
  subscription: SubscriptionState,
  source: PartitionSource,
  log: LogState | undefined,
): Promise<Reconciled | undefined> {
  const present = log ?? (await presentTopic(topics, subscription.topic));
  const { position, gap } = reconcile(source.position, present, source.knownEnd);
  if (gap === undefined) return { position };
  const { partition } = source;
  const epoch = await gaps.record({
    subscriptionUid: subscription.uid,
    topic: subscription.topic,
    partition,
    epoch: source.epoch,
    gap,
    resumeAt: position,
    startOffset: subscription.start[partition] ?? 0,
    filterRevision: newestRevision(subscription),
  });
  if (epoch === undefined) return undefined;
  if (epoch !== source.epoch) source.rebase(position, epoch);
  return { position, gap };
}

async function presentTopic(topics: TopicWatch, name: string): Promise<LogState> {
  const topic = await topics.describe(name);
  if (topic === undefined) throw new LogTopicGone(`Kafka has no topic ${name}.`);
  return { topicId: topic.id, startOffset: 0, endOffset: Number.MAX_SAFE_INTEGER };
}

/** The state of a long-poll client between two polls. */
interface PollClient {
  /** When its last poll ended, monotonic milliseconds; undefined: it is polling now. */
  idleSince: number | undefined;
  /** The cursor after its last events; undefined: it has committed them, or got none. */
  uncommitted: string | undefined;
}

/** Services of the process that a reader uses. */
export interface ReaderServices extends RecoveryServices {
  readonly log: EventLog;
  readonly limits: StreamLimits;
  readonly leases: Pick<LeaseProof, 'stale'>;
  readonly reporter: Pick<Reporter, 'countDelivered'>;
  readonly counts: DeliveryCounts;
  readonly decoder: Decoder;
  readonly decoding: Omit<DecodingReports, 'report'>;
}

/** The reader's id, key and start. */
export interface ReaderIdentity {
  readonly id: string;
  /** Uid of the key that opened the reader. */
  readonly keyUid: string;
  readonly startingPoint: StartingPoint | undefined;
}

/**
 * One reader of a subscription. It merges its partitions into one stream of items, which a client
 * pulls. It keeps at most one slice per partition, so not pulling causes back-pressure.
 */
export class Reader implements SourceOwner, EventsOwner {
  readonly client: PollClient = { idleSince: undefined, uncommitted: undefined };
  private readonly logger = new Logger('StreamReader');
  private readonly sources = new SourceSet();
  private readonly beginnings: Beginnings;
  private readonly notices: Omit<ControlItem, 'cursor'>[] = [];
  private readonly puller = new Puller(this, (sink, budget) => this.collect(sink, budget));
  private readonly events: RecordEvents;
  private matcher: SubscriptionMatcher;
  private assignedOnce = false;
  private assignmentChanged = false;
  private finalCursor: string | undefined;
  private finalSkipped: Skipped | undefined;
  private endReason: EndReason | undefined;

  constructor(
    private readonly services: ReaderServices,
    private state: SubscriptionState,
    private readonly identity: ReaderIdentity,
    /** Kafka's present id of the topic. */
    private topicId: string,
  ) {
    this.matcher = new SubscriptionMatcher(state, services.decoding);
    this.events = new RecordEvents(services.decoder, this);
    this.beginnings = new Beginnings(identity.startingPoint);
  }

  get id(): string {
    return this.identity.id;
  }
  get keyUid(): string {
    return this.identity.keyUid;
  }
  get subscription(): SubscriptionState {
    return this.state;
  }
  get hasNoPartition(): boolean {
    return this.sources.size === 0;
  }
  get ended(): EndReason | undefined {
    return this.endReason;
  }

  /** The client's cursor, after all delivered items. */
  get cursor(): string {
    if (this.finalCursor !== undefined) return this.finalCursor;
    const head = cursorHead({
      subscriptionUid: this.state.uid,
      readerId: this.id,
      topicId: this.topicId,
      filterRevision: newestRevision(this.state),
    });
    return `${head}${this.sources.positionsIn(this.topicId)}`;
  }

  /** The offsets between the client's last events and its cursor. */
  get skipped(): Skipped {
    const { state: subscription, topicId } = this;
    return this.finalSkipped ?? { subscription, topicId, ranges: this.sources.skippedIn(topicId) };
  }

  private get paused(): boolean {
    return this.state.status === 'paused' || this.state.status === 'disabled';
  }

  /** Releases partitions that are no longer granted. */
  release(grants: readonly Grant[]): void {
    const kept = new Map(grants.map(({ partition, epoch }) => [partition, epoch]));
    // A lower epoch is outdated: this reader has raised it since.
    const lost = [...this.sources].filter(
      ({ partition, epoch }) => !((kept.get(partition) ?? Infinity) <= epoch),
    );
    for (const source of lost) this.drop(source);
  }

  /** Starts to read newly granted partitions. */
  acquire(grants: readonly Grant[]): void {
    const added = grants.filter(({ partition }) => !this.sources.has(partition));
    for (const grant of added) this.sources.add(this.sourceOf(grant, grants));
    if (!this.assignedOnce && this.paused) this.reportStatus();
    const changed = !this.assignedOnce || this.assignmentChanged || added.length > 0;
    this.assignedOnce = true;
    this.assignmentChanged = false;
    if (changed) this.reportAssigned();
  }

  /** Applies a change of the subscription. */
  update(after: SubscriptionState): void {
    const filterRevision = newestRevision(this.state);
    const wasPaused = this.paused;
    this.state = after;
    this.matcher = new SubscriptionMatcher(after, this.services.decoding);
    this.sources.rematch(after, filterRevision);
    if (this.paused !== wasPaused) this.reportStatus();
    if (after.status === 'broken') this.end('broken');
    this.puller.wake();
  }

  /** Ends the reader. It delivers only messages that are already waiting. */
  end(reason: EndReason): void {
    if (this.endReason !== undefined) return;
    this.finalCursor = this.cursor;
    this.finalSkipped = this.skipped;
    this.endReason = reason;
    this.sources.dropAll();
    this.puller.wake();
  }

  /**
   * Goes back to a cursor of this reader, because its client did not get the later items, or
   * dropped them.
   */
  rewindTo(cursor: Cursor): void {
    this.sources.rewindTo(cursor, this.state);
  }

  /**
   * Passes the next items to the sink, and waits for the first one. Only one pull may run at a time.
   * @returns no items after the time limit, `ended` if nothing follows
   */
  pull(sink: ItemSink, options: PullOptions): Promise<Pulled> {
    return this.puller.pull(sink, options);
  }

  /** Makes a waiting pull check again whether there are items. */
  wake(): void {
    this.puller.wake();
  }

  onFailure(partition: number, error: unknown): void {
    const reason = messageOf(error);
    this.logger.warn(`${this.state.id}: partition ${partition} cannot be read yet: ${reason}`);
  }

  async onLost(
    source: PartitionSource,
    log: LogState | undefined,
  ): Promise<Reconciled | undefined> {
    const recovered = await recoverPosition(this.services, this.state, source, log);
    if (recovered === undefined) this.drop(source);
    else this.topicId = recovered.position.topicId;
    return recovered;
  }

  onGap(partition: number, { reason, from, to }: Gap): void {
    this.announce('gap', { partition, fromOffset: from, toOffset: to, reason });
  }

  onWait(partition: number, error: unknown, isNew: boolean): void {
    this.services.decoding.waits(this.state.uid);
    if (!isNew) return;
    this.onFailure(partition, error);
    this.announce('waiting', { reason: 'registry-unavailable' });
  }

  onWaitEnd(): void {
    this.services.decoding.goesOn(this.state.uid);
  }

  private drop(source: PartitionSource): void {
    this.sources.drop(source);
    this.assignmentChanged = true;
  }

  private sourceOf(grant: Grant, all: readonly Grant[]): PartitionSource {
    const { log, limits } = this.services;
    const options = {
      topic: this.state.topic,
      partition: grant.partition,
      ...sliceLimits(limits, all.length),
    };
    const beginning = this.beginnings.of(grant, this.state, !this.assignedOnce);
    return new PartitionSource(log, options, grant.epoch, beginning, this);
  }

  private collect(sink: ItemSink, budget: PullOptions): Collected {
    const notices = this.notices.splice(0);
    // They get the present cursor, because the reader may have moved back since they were added.
    for (const notice of notices) sink.control({ ...notice, cursor: this.cursor });
    const withheld = this.paused || this.endReason !== undefined || this.services.leases.stale;
    if (withheld) return { count: notices.length, left: budget, more: 'none' };
    const cursor = new MovingCursor(this, cursorLayout);
    const { counts, decoder, decoding } = this.services;
    const { uid, topic, tenant, raw } = this.state;
    const decodes = decodesFor(decoder, { topic, raw });
    const eventOf = this.events.reading(decodes, (record) => isOfTenant(tenant, record));
    const now = Date.now();
    const { left, more } = this.sources.take(budget, eventOf, (record, event, source) => {
      const { partition, offset, leaderEpoch } = record;
      if (!this.matcher.matches(this.topicId, { partition, offset, leaderEpoch, event }))
        return false;
      // Before the sink: if it fails, the event must not count as skipped.
      source.skippedFrom = offset + 1;
      const after = cursor.at(partition, source.position.offset, source.position.leaderEpoch);
      sink.event(shapeFor(this.state, event, decoding), positionOf(record, this.state), after);
      counts.delivered(1, record.bytes, record.timestamp, now);
      if (decodes && decoder.errorOf(record) !== undefined) decoding.undecodable(uid);
      return true;
    });
    const events = budget.maxEvents - left.maxEvents;
    if (events > 0) this.services.reporter.countDelivered(this.state, events);
    return { count: notices.length + events, left, more };
  }

  private reportStatus(): void {
    const { status, reason } = this.state;
    this.announce(this.paused ? 'paused' : 'resumed', { status, reason });
  }

  private reportAssigned(): void {
    this.announce('assigned', { partitions: this.sources.partitions });
  }

  private announce(name: ControlItem['name'], body: ControlItem['body']): void {
    this.notices.push({ name, body });
    this.puller.wake();
  }
}

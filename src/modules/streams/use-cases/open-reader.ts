import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';

import { holderOf } from '#kits/auth/holder.js';
import type { Principal } from '#kits/auth/principal.js';
import { leaderEpochsOf } from '#kits/subscriptions/positions/topic-ends.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { SubscriptionBroken } from '#kits/subscriptions/subscription.errors.js';
import { cursorOf } from '../domain/cursor.js';
import { parseFrom, type From } from '../domain/from.js';
import { offsetsAt, requireOffsets, type Offsets } from '../reading/offsets-at.js';
import type { Reader } from '../reading/reader.js';
import { Readers } from '../reading/readers.js';
import { startAtCursor, startAtOffsets, type StartingPoint } from '../reading/starting-point.js';
import { TopicWatch } from '../reading/topic-watch.js';

/** Where a client wants to read. The first given field applies. Default: the committed cursor. */
export interface ReadFrom {
  /** The cursor of a client that reconnects. It also continues as the same reader. */
  readonly resume?: string;
  readonly cursor?: string;
  /** See `parseFrom`. */
  readonly from?: string;
}

/**
 * Opens a reader of a stream, without moving a committed position. A client with a read token
 * becomes a watcher: it gets every event, by default from now on.
 */
@Injectable()
export class OpenReader {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly directory: SubscriptionDirectory,
    private readonly topics: TopicWatch,
    private readonly readers: Readers,
  ) {}

  /**
   * @throws SubscriptionNotFound, SubscriptionBroken, CursorInvalid, PositionInvalid, TooManyReaders,
   *   ShuttingDown, LogUnavailable, DatabaseUnavailable
   */
  async execute(principal: Principal, id: string, where: ReadFrom): Promise<Reader> {
    const subscription = await this.directory.requireVisible(principal, id);
    if (subscription.status === 'broken') throw new SubscriptionBroken(id, subscription.reason);
    const text = where.resume ?? where.cursor;
    const cursor = text === undefined ? undefined : cursorOf(subscription.uid, text);
    const topic = await this.topics.describe(subscription.topic);
    if (topic === undefined) throw new SubscriptionBroken(id, 'its topic does not exist in Kafka');
    const { keyUid, grant } = principal;
    const startingPoint = cursor
      ? startAtCursor(cursor)
      : await this.startingPoint(topic, where.from, grant !== undefined);
    // One key of the operator often issues the tokens of all tenants.
    const holder = holderOf(grant ? { ...principal, tenant: subscription.tenant } : principal);
    const options = { subscription, topic, keyUid, holder, startingPoint };
    if (grant !== undefined) return this.readers.watch({ ...options, until: grant.expiresAt });
    const resumeId = where.resume === undefined ? undefined : cursor?.readerId;
    return this.readers.start({ ...options, resumeId });
  }

  /** A watcher has no committed cursor. Its default start is now. */
  private async startingPoint(
    { id, name }: TopicDescription,
    text: string | undefined,
    watches: boolean,
  ): Promise<StartingPoint | undefined> {
    if (text === undefined && !watches) return undefined;
    const offsets = await this.offsetsOf(name, parseFrom(text ?? 'latest'), watches);
    return startAtOffsets(id, offsets, await leaderEpochsOf(this.log, name));
  }

  private async offsetsOf(topic: string, from: From, watches: boolean): Promise<Offsets> {
    if (from.kind !== 'offsets') return offsetsAt(this.log, topic, from);
    const ends = await this.log.admin.offsets(topic, 'latest');
    requireOffsets(from.offsets, ends);
    return watches ? new Map([...ends, ...from.offsets]) : from.offsets;
  }
}

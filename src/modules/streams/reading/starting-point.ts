import {
  newestRevision,
  rematchOffset,
  type MatchedPosition,
} from '#kits/subscriptions/domain/subscription-matcher.js';
import type { Position } from '#model/log/position.js';
import type { LeaderEpochs, SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { Cursor } from '../domain/cursor.js';
import type { Grant } from '../persistence/lease.store.js';

/** Where a reader wants to start, instead of at the committed positions. */
export interface StartingPoint {
  /** Whether it is a cursor. An older one may contain fewer partitions. */
  readonly isCursor: boolean;
  /** Whether it applies to a partition that the reader gets later. */
  applies(grant: Grant, first: boolean): boolean;
  positionOf(partition: number): MatchedPosition | undefined;
}

/** `from` applies the first time that the reader gets a partition. Later it is a lower bound. */
export const startAtOffsets = (
  topicId: string,
  offsets: ReadonlyMap<number, number>,
  leaderEpochs: LeaderEpochs,
): StartingPoint => ({
  isCursor: false,
  applies: () => true,
  positionOf: (partition) => {
    const offset = offsets.get(partition);
    const leaderEpoch = leaderEpochs[partition];
    // Infinity, because no filter was applied to the events before it.
    return offset === undefined
      ? undefined
      : { topicId, offset, leaderEpoch, filterRevision: Infinity };
  },
});

/**
 * A cursor applies when the reader starts, and later to partitions that no other reader has had
 * since. Otherwise, and after a seek, the committed position applies.
 */
export function startAtCursor({ topicId, filterRevision, positions }: Cursor): StartingPoint {
  const named = new Map(positions.map((position) => [position.partition, position]));
  return {
    isCursor: true,
    applies: ({ partition, epoch, soughtEpoch }, first) => {
      const known = named.get(partition)?.epoch ?? 0;
      return known >= soughtEpoch && (first || epoch <= known + 1);
    },
    positionOf: (partition) => {
      const position = named.get(partition);
      return (
        position && {
          topicId,
          offset: position.offset,
          leaderEpoch: position.leaderEpoch,
          filterRevision,
        }
      );
    },
  };
}

/** The committed position, or the subscription's start. Partitions added later start at 0. */
const committedPosition = (subscription: SubscriptionState, grant: Grant): MatchedPosition =>
  grant.position ?? {
    topicId: subscription.kafkaTopicId,
    offset: subscription.start[grant.partition] ?? 0,
    leaderEpoch: subscription.startEpochs?.[grant.partition],
    filterRevision: newestRevision(subscription),
  };

/** Where a reader starts in a partition. */
export interface Beginning {
  readonly position: Position;
  /** The position for a cursor that does not contain the partition. */
  readonly unnamed: Position;
  /** Cursors of earlier epochs are void. */
  readonly soughtEpoch: number;
  /** A changed filter does not turn the reader back further. */
  readonly notBefore: number;
}

/** Where one reader starts in the partitions that it gets over time. */
export class Beginnings {
  /** The epoch of each partition's last seek when the reader first got it. */
  private readonly firstSought = new Map<number, number>();

  constructor(private readonly startingPoint: StartingPoint | undefined) {}

  /**
   * The requested start, if the reader never had the partition and the start belongs to the present
   * topic. Otherwise the committed position, but only after a seek one before `from`. Events that a
   * newer filter must match are read again.
   * @param first whether the reader has only just started
   */
  of(grant: Grant, subscription: SubscriptionState, first: boolean): Beginning {
    const committed = committedPosition(subscription, grant);
    const asked = this.firstSought.has(grant.partition)
      ? this.boundOf(grant, subscription, committed)
      : this.askedFor(grant, first);
    const chosen = asked?.topicId === committed.topicId ? asked : committed;
    const rematched = (stored: MatchedPosition): Position => ({
      topicId: stored.topicId,
      offset: rematchOffset(subscription, grant.partition, stored),
      leaderEpoch: stored.leaderEpoch,
    });
    const unnamed = this.startingPoint?.isCursor ? committed : chosen;
    const { soughtEpoch } = grant;
    const position = rematched(chosen);
    // Somebody who knows a newer filter than this process has chosen the position.
    const isChosen = chosen.filterRevision > newestRevision(subscription);
    const notBefore = isChosen ? position.offset : 0;
    return { position, unnamed: rematched(unnamed), soughtEpoch, notBefore };
  }

  private askedFor(grant: Grant, first: boolean): MatchedPosition | undefined {
    this.firstSought.set(grant.partition, grant.soughtEpoch);
    if (!this.startingPoint?.applies(grant, first)) return undefined;
    return this.startingPoint.positionOf(grant.partition);
  }

  /**
   * `from`, if the committed position is before it. A cursor is no bound: its client may have
   * dropped earlier events when it lost the partition, and expects them again.
   */
  private boundOf(
    { partition, soughtEpoch }: Grant,
    subscription: SubscriptionState,
    committed: MatchedPosition,
  ): MatchedPosition | undefined {
    const from = this.startingPoint?.positionOf(partition);
    if (from === undefined || this.startingPoint?.isCursor) return undefined;
    const wasSought = soughtEpoch > this.firstSought.get(partition)!;
    // A newer leader has written a lower offset only if the log was truncated.
    const wasTruncated = (committed.leaderEpoch ?? -1) > (from.leaderEpoch ?? Infinity);
    const isBefore = rematchOffset(subscription, partition, committed) < from.offset;
    return isBefore && !wasSought && !wasTruncated ? from : undefined;
  }
}

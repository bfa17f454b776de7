import type { CloudEvent } from '#model/events/cloud-event.js';
import { isWithheld } from '#model/events/codec/event-view.js';
import {
  compileFilter,
  compileMightPass,
  readsData,
  type EventPredicate,
} from '#model/events/filter/compile-filter.js';
import { withoutHidden } from '#model/events/transform/hidden-fields.js';
import type { Position } from '#model/log/position.js';
import type { FilterRevision, SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { NO_EVENT } from '#model/subscriptions/subscription-topics.js';

/** A position, and the number of the newest filter that was applied to the events before it. */
export interface MatchedPosition extends Position {
  readonly filterRevision: number;
}

/** An event and its offset. The matcher reads `event` only for a tenant or a filter. */
export interface EventToMatch {
  readonly partition: number;
  readonly offset: number;
  /** Of the event's record; undefined or -1: unknown. */
  readonly leaderEpoch?: number | undefined;
  readonly event: CloudEvent;
}

type CompiledFilter = Readonly<Record<'passes' | 'mightPass', EventPredicate>>;

/** Is told of the records that a subscription skips, although it may want them. */
export interface SkipListener {
  /** Its filter cannot judge a record that could not be decoded. */
  skipped(uid: string): void;
  /** See `isWithheld`. */
  withheld?(subscription: SubscriptionState, topicId: string, event: EventToMatch): void;
}

/** Decides which events a subscription gets: its tenant's, by the filter valid at their offset. */
export class SubscriptionMatcher {
  private readonly compiled = new Map<FilterRevision, CompiledFilter>();

  /** @param listener set it if the matcher decides what is delivered */
  constructor(
    private readonly subscription: SubscriptionState,
    private readonly listener?: SkipListener,
  ) {}

  /**
   * Matches an event against the filter valid at its offset. In a recreated topic, that is the newest
   * one, because the filters' offsets belong to the original topic.
   * @param topicId Kafka's id of the topic that contains the event
   */
  matches(topicId: string, candidate: EventToMatch): boolean {
    const { tenant } = this.subscription;
    if (tenant !== null && candidate.event.tenant !== tenant) return false;
    if (!this.passesFilter(topicId, candidate)) return false;
    if (tenant === null || !isWithheld(candidate.event)) return true;
    if (wasSubscribedAt(this.subscription, topicId, candidate))
      this.listener?.withheld?.(this.subscription, topicId, candidate);
    return false;
  }

  private passesFilter(topicId: string, candidate: EventToMatch): boolean {
    const revision = this.revisionFor(topicId, candidate);
    if (revision === undefined || revision.filter === null) return true;
    const { passes, mightPass } = this.filterOf(revision);
    if (passes(candidate.event)) return true;
    if (mightPass(candidate.event)) this.listener?.skipped(this.subscription.uid);
    return false;
  }

  /** The revision of the filter that applies to the event at a position. */
  revisionFor(
    topicId: string,
    { partition, offset, leaderEpoch }: Omit<EventToMatch, 'event'>,
  ): FilterRevision | undefined {
    const { filters, kafkaTopicId } = this.subscription;
    return topicId === kafkaTopicId
      ? revisionAt(filters, partition, offset, leaderEpoch)
      : filters.at(-1);
  }

  private filterOf(revision: FilterRevision): CompiledFilter {
    const known = this.compiled.get(revision);
    if (known !== undefined) return known;
    const { filter } = revision;
    const { subscription } = this;
    const test = compileFilter(filter);
    // Otherwise the deliveries would tell a customer the value of a hidden field.
    const passes: EventPredicate =
      subscription.hiddenFields && readsData(filter)
        ? (event) => test(withoutHidden(subscription, event))
        : test;
    const compiled = { passes, mightPass: compileMightPass(filter) };
    this.compiled.set(revision, compiled);
    return compiled;
  }
}

/**
 * The newest revision that applies to a record; the oldest one applies from the beginning. A record
 * of a later leader came after the revision, even if a truncated log gave it an earlier offset.
 */
export const revisionAt = (
  revisions: readonly FilterRevision[],
  partition: number,
  offset: number,
  leaderEpoch = -1,
): FilterRevision | undefined =>
  revisions.findLast(
    ({ from, leaderEpochs }) =>
      offset >= (from[partition] ?? 0) || leaderEpoch > (leaderEpochs?.[partition] ?? Infinity),
  ) ?? revisions[0];

/** Whether a record came after a subscription's start, and not while its topic was removed. */
export function wasSubscribedAt(
  view: SubscriptionState,
  topicId: string,
  record: Omit<EventToMatch, 'event'>,
): boolean {
  const { partition, offset, leaderEpoch = -1 } = record;
  const hasStarted =
    topicId !== view.kafkaTopicId ||
    offset >= (view.start[partition] ?? 0) ||
    leaderEpoch > (view.startEpochs?.[partition] ?? Infinity);
  return (
    hasStarted && new SubscriptionMatcher(view).revisionFor(topicId, record)?.filter !== NO_EVENT
  );
}

/** Number of a subscription's newest filter. */
export const newestRevision = ({ filters }: SubscriptionState): number =>
  filters.at(-1)?.number ?? 0;

/**
 * Where to resume after a position whose events an older filter was applied to, because the process did not
 * know of a change yet. It goes back to the start of the newer filters, so no event that they let
 * through is missed.
 * @returns an offset, at most that of the position
 */
export function rematchOffset(
  { filters, kafkaTopicId }: SubscriptionState,
  partition: number,
  { topicId, offset, filterRevision }: MatchedPosition,
): number {
  if (topicId !== kafkaTopicId) return offset;
  const newer = filters.slice(1).filter(({ number }) => number > filterRevision);
  return Math.min(offset, ...newer.map(({ from }) => from[partition] ?? 0));
}

import { startOffsetOf } from '#kits/subscriptions/domain/delivery-status.js';
import { SubscriptionMatcher } from '#kits/subscriptions/domain/subscription-matcher.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import { explainFilter, type Clause } from '#model/events/filter/explain-filter.js';
import { withoutHidden } from '#model/events/transform/hidden-fields.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';

const MAX_CLAUSES = 10;

/** Whether a subscription wants an event, in the order in which its deliveries are listed. */
export const matchResults = [
  'matched',
  'unknown',
  'before-start',
  'filtered',
  'other-tenant',
] as const;
export type MatchResult = (typeof matchResults)[number];

/**
 * Why a filter finds no fields in a payload. The first three are payloads with a schema: the topic
 * has no `decode`, the subscription is `raw`, or decoding has failed.
 */
export const unreadReasons = ['not-decoded', 'raw', 'undecodable', 'not-json'] as const;
type UnreadReason = (typeof unreadReasons)[number];

/** An event and its position. */
export interface LocatedEvent {
  readonly position: EventPosition;
  /** Null: the log no longer has it. */
  readonly event: CloudEvent | null;
  /** The event before decoding. Undefined: its topic does not decode. */
  readonly rawEvent?: CloudEvent | undefined;
  /** Whether its record has bytes that name a schema. */
  readonly isEncoded?: boolean;
  /** Of its record. After a restore, it shows that a low offset is new. Undefined: unknown. */
  readonly leaderEpoch?: number | undefined;
}

/** Why a subscription wants an event, or does not. */
export interface Match {
  readonly result: MatchResult;
  readonly startOffset: number;
  /** Null: no filter was applied to the event. */
  readonly filter: {
    readonly revision: number;
    readonly isCurrent: boolean;
    readonly clauses: readonly (Omit<Clause, 'found'> & Partial<Clause>)[];
    readonly moreClauses: number;
    /** Set if a condition on the payload decides, but could not look into it. */
    readonly unreadPayload?: UnreadReason | undefined;
  } | null;
}

/**
 * Each lookup of an event's deliveries checks many subscriptions of a topic, so their compiled
 * filters are kept.
 */
const matchers = new WeakMap<SubscriptionState, SubscriptionMatcher>();

function matcherOf(subscription: SubscriptionState): SubscriptionMatcher {
  return matchers.getOrInsertComputed(subscription, () => new SubscriptionMatcher(subscription));
}

const eventFor = ({ raw }: SubscriptionState, { event, rawEvent }: LocatedEvent) =>
  raw ? (rawEvent ?? event) : event;

function whyUnread(
  { raw }: SubscriptionState,
  { isEncoded, rawEvent }: LocatedEvent,
): UnreadReason {
  if (!isEncoded) return 'not-json';
  if (rawEvent === undefined) return 'not-decoded';
  return raw ? 'raw' : 'undecodable';
}

/** Matches an event as delivery does. An event `before-start` would match after a seek. */
export function matchResultOf(subscription: SubscriptionState, located: LocatedEvent): MatchResult {
  const { position, leaderEpoch = -1 } = located;
  const event = eventFor(subscription, located);
  const { topicId, partition, offset } = position;
  const { tenant } = subscription;
  if (event === null) return 'unknown';
  if (!matcherOf(subscription).matches(topicId, { partition, offset, leaderEpoch, event }))
    return isShownTo(tenant, event) ? 'filtered' : 'other-tenant';
  if (leaderEpoch > (subscription.startEpochs?.[partition] ?? Infinity)) return 'matched';
  return offset < startOffsetOf(subscription, position) ? 'before-start' : 'matched';
}

/** Explains `matchResultOf`. @param showsValues whether the caller may read the event's content */
export function explainMatch(
  subscription: SubscriptionState,
  located: LocatedEvent,
  showsValues: boolean,
): Match {
  const { position, leaderEpoch } = located;
  const event = eventFor(subscription, located);
  const result = matchResultOf(subscription, located);
  const match = { result, startOffset: startOffsetOf(subscription, position), filter: null };
  const revision = matcherOf(subscription).revisionFor(position.topicId, {
    ...position,
    leaderEpoch,
  });
  if (event === null || result === 'other-tenant' || revision?.filter == null) return match;
  const seen = withoutHidden(subscription, event);
  const { clauses, moreClauses, testsData } = explainFilter(revision.filter, seen, MAX_CLAUSES);
  const isUnread = testsData && (event.data ? event.data.kind !== 'json' : located.isEncoded);
  const filter = {
    revision: revision.number,
    isCurrent: revision === subscription.filters.at(-1),
    clauses: showsValues ? clauses : clauses.map((clause) => ({ ...clause, found: undefined })),
    moreClauses,
    unreadPayload: isUnread ? whyUnread(subscription, located) : undefined,
  };
  return { ...match, filter };
}

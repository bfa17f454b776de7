import { Injectable } from '@nestjs/common';

import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { NEEDS_BROWSE } from '#kits/auth/narrow-scopes/masks.js';
import {
  hasAnyScope,
  hasScope,
  mayPublishTo,
  requireAnyScope,
  withVisibleDebugInfo,
} from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import type { Page } from '#lib/collections/paging.js';
import type { ChosenEvent } from '#model/deliveries/delivery-shapes.js';
import { keyFieldsOf, type KeyFields } from '#model/events/event-key.js';
import { messageId } from '#model/events/message-id.js';
import { recordTime } from '#model/events/record-time.js';
import { EventNotFound } from '#model/events/topic.errors.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { topicViews } from '#model/subscriptions/subscription-topics.js';
import { AttemptLog } from '../../attempts/domain/attempt.js';
import type { GroupLine } from '../../groups/domain/group-view.js';
import { ShowGroups } from '../../groups/use-cases/show-groups.js';
import { DeliveryModules } from '../../reading/delivery-modules.js';
import { ReadableTopics } from '../../reading/readable-topics.js';
import { countOf, membersOf, VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import { checkedStatus } from '../domain/checked-status.js';
import { mayGetEvent, eventDeliveryOf, type EventDelivery } from '../domain/event-delivery.js';
import {
  matchPage,
  scopeOf,
  type MatchPage,
  type MatchQuery,
  type MatchScope,
} from '../domain/match-page.js';
import { explainMatch, type LocatedEvent } from '../domain/match.js';
import { NEEDS_CONSUME, publisherView } from '../domain/publisher-view.js';
import { StoredEvents, type StoredEvent } from '../reading/stored-events.js';

/** What became of an event in a page of its topic's subscriptions. */
export interface EventDeliveries extends Omit<MatchPage, 'data'>, KeyFields {
  readonly messageId: string | null;
  readonly storedAt: string | null;
  readonly attemptsCompleteSince: string | null;
  readonly groups: readonly GroupLine[];
  readonly data: readonly EventDelivery[];
}

/** A worker's values are as private as the payload. Whoever guesses an id knows its message id. */
const withoutValues = (delivery: EventDelivery, why: string): EventDelivery => ({
  ...delivery,
  progress: undefined,
  result: undefined,
  // With the flag, a hidden result would look like no value.
  resultKept: delivery.result === undefined ? delivery.resultKept : undefined,
  resultError: delivery.result !== undefined || delivery.resultError ? why : undefined,
});

/** The part of a page of deliveries that a key may see. @param areNamed see `publisherView` */
export function shownTo(
  principal: Principal,
  page: Page<EventDelivery>,
  areNamed: boolean,
): Page<EventDelivery> {
  const showsValues = hasScope(principal, 'consume');
  const shown = showsValues
    ? page
    : { ...page, data: page.data.map((delivery) => withoutValues(delivery, NEEDS_CONSUME)) };
  return hasScope(principal, 'manage') ? shown : publisherView(shown, areNamed, showsValues);
}

/** What `inspect` gets: every subscription. The route hides error texts and URLs. */
const inspected = (principal: Principal, deliveries: readonly EventDelivery[]) =>
  hasAnyScope(principal, 'consume', 'browse')
    ? deliveries
    : deliveries.map((delivery) => withoutValues(delivery, NEEDS_BROWSE));

/** An event that the caller may ask about, with the uid of its topic. */
export interface FoundEvent {
  readonly uid: string;
  readonly stored: StoredEvent;
}

/** Joins an event's matches, its attempts, and the present state of its deliveries. */
@Injectable()
export class GetEventDeliveries {
  constructor(
    @InjectStateTable(subscriptionsState) private readonly table: StateTable<SubscriptionState>,
    private readonly visible: VisibleSubscriptions,
    private readonly topics: ReadableTopics,
    private readonly events: StoredEvents,
    private readonly modules: DeliveryModules,
    private readonly attempts: AttemptLog,
    private readonly decoder: RecordDecoder,
    private readonly groups: ShowGroups,
  ) {}

  /**
   * @throws ScopeMissing, TopicForbidden, TopicNotFound, EventNotFound, CursorInvalid, LogUnavailable,
   *   DatabaseUnavailable, RegistryUnavailable
   */
  async execute(
    principal: Principal,
    topic: string,
    chosen: ChosenEvent,
    query: MatchQuery,
  ): Promise<EventDeliveries> {
    const [{ uid, stored }, completeSince] = await Promise.all([
      this.locate(principal, topic, chosen, query),
      this.attempts.completeSince(),
    ]);
    const { subscriptions, total } = this.subscriptionsOf(principal, uid, scopeOf(stored, query));
    const page = matchPage(subscriptions, stored, query, total);
    const { event, record } = stored;
    const showsKey = hasAnyScope(principal, 'consume', 'inspect');
    const [data, linesOf] = await Promise.all([
      this.deliveriesOf(principal, page.data, stored),
      query.subscription === undefined ? this.groups.lines(principal) : undefined,
    ]);
    return {
      messageId: event && messageId(topic, event),
      ...(event && showsKey ? keyFieldsOf(event) : { key: null }),
      storedAt: (record && recordTime(record.timestamp)) ?? null,
      attemptsCompleteSince: completeSince?.toISOString() ?? null,
      groups: linesOf?.(stored.position) ?? [],
      ...page,
      ...(hasScope(principal, 'inspect')
        ? { data: inspected(principal, data) }
        : shownTo(principal, { ...page, data }, query.subscription !== undefined)),
    };
  }

  /** The subscriptions of a topic that the caller may see: those in a scope, and the number of all. */
  subscriptionsOf(principal: Principal, topicUid: string, { tenants, ids, others }: MatchScope) {
    const groups = this.visible
      .groups(principal)
      .filter(({ first }) => topicViews(first).some((each) => each.topicUid === topicUid));
    const concerned = new Map(
      [
        ...membersOf(groups.filter(({ first }) => first.tenant === null)),
        ...tenants.flatMap((tenant) => this.visible.all(principal, { tenant })),
        ...ids.flatMap((id) => this.visible.all(principal, { id })),
      ].map((each) => [each.uid, each]),
    );
    const subscriptions = groups
      .filter(({ first }) => first.tenant !== null)
      .flatMap((group) => this.visible.candidates(group, others, concerned))
      .concat([...concerned.values()])
      .map((each) => this.decoder.customers.attachTo(each))
      .flatMap(topicViews)
      .filter((each) => each.topicUid === topicUid);
    return { subscriptions, total: countOf(groups) };
  }

  /** Reads the event, and waits for new subscriptions. @throws like `execute` */
  async locate(
    principal: Principal,
    topic: string,
    chosen: ChosenEvent,
    query: Pick<MatchQuery, 'messageId'>,
  ) {
    if (query.messageId === undefined) requireAnyScope(principal, 'manage', 'inspect');
    return (await this.finder(principal, topic, [chosen]))(chosen, query.messageId);
  }

  /**
   * Returns `locate` for several events: see `StoredEvents.reader`.
   * @param only the ids, separated by commas, of the only subscriptions whose deliveries will be
   *   shown
   */
  async finder(principal: Principal, topic: string, all: readonly ChosenEvent[], only?: string) {
    const { uid } = await this.topics.require(principal, topic);
    const allowsLost = only !== undefined && this.readsQueues(principal, only.split(','));
    const [read] = await Promise.all([
      this.events.reader(principal, topic, all, allowsLost),
      this.table.caughtUp(),
    ]);
    return async (chosen: ChosenEvent, claimedId: string | undefined): Promise<FoundEvent> => {
      if (claimedId === undefined) requireAnyScope(principal, 'manage', 'inspect');
      const stored = await read(chosen);
      const id = stored.event && messageId(topic, stored.event);
      // Another event can take the offset, after a truncation or in a new topic of the same name.
      if (id !== null && id !== (claimedId ?? id)) throw new EventNotFound();
      if (id === null && allowsLost) return { uid, stored };
      const isPublisher = id && hasScope(principal, 'publish') && mayPublishTo(principal, topic);
      if (!hasAnyScope(principal, 'manage', 'inspect') && !isPublisher) throw new EventNotFound();
      return { uid, stored };
    };
  }

  /**
   * Whether a key may read every job of these queues. Then it may wait for one that has outlasted
   * its event: a queue stores only its own results, and a tenant's queue has only that tenant's jobs.
   */
  private readsQueues(principal: Principal, ids: readonly string[]): boolean {
    return (
      (hasScope(principal, 'consume') || hasScope(principal, 'manage')) &&
      ids.every((id) => this.visible.all(principal, { id })[0]?.kind === 'queue')
    );
  }

  /**
   * An event's deliveries in up to `MAX_STATUSES` subscriptions. Pass them through `shownTo`.
   * @param position of a successor, whose outcomes stand for those of the event
   */
  async deliveriesOf(
    principal: Principal,
    subscriptions: readonly SubscriptionState[],
    located: LocatedEvent,
    position = located.position,
  ): Promise<readonly EventDelivery[]> {
    const showsValues = hasAnyScope(principal, 'consume', 'browse');
    const matched = subscriptions.map((subscription) => ({
      subscription,
      match: explainMatch(subscription, located, showsValues),
    }));
    const asked = matched.filter(mayGetEvent).map(({ subscription }) => subscription);
    const [statuses, attemptsOf] = await Promise.all([
      this.modules.statuses(position, asked),
      this.attempts.ofEvents(
        [position],
        asked.map(({ uid }) => uid),
      ),
    ]);
    return matched.map((each) => {
      const { uid } = each.subscription;
      const status = statuses[uid];
      const checked = status && checkedStatus(each.subscription, located, each.match, status);
      const shown = attemptsOf(position, uid).map((one) => withVisibleDebugInfo(principal, one));
      return eventDeliveryOf(each, checked, shown);
    });
  }
}

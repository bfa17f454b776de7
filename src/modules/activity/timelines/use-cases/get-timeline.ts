import { Injectable } from '@nestjs/common';

import { requireAnyScope, withVisibleDebugInfo } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { decodePageCursor, encodePageCursor } from '#lib/collections/paging.js';
import { CursorInvalid } from '#lib/http/request-errors.js';
import { causeOf } from '#model/events/correlation.js';
import { AttemptStore } from '../../attempts/persistence/attempt.store.js';
import { excerptOf } from '../../events/domain/event-text.js';
import type { StoredEvent } from '../../events/reading/stored-events.js';
import { ShowGroups } from '../../groups/use-cases/show-groups.js';
import { DeliveryModules } from '../../reading/delivery-modules.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import type { Entry } from '../domain/chain.js';
import { noTotals } from '../domain/event-state.js';
import {
  CheckDeliveries,
  deliveryOf,
  stepOf,
  type Check,
  type Inquiry,
} from './check-deliveries.js';
import { SurveyChains, type Survey } from './survey-chains.js';

const SHOWN = { attempts: 3, groups: 10, tenants: 100 };

/** Selects a page of a timeline. `TimelineQuery` describes the fields. */
export interface TimelineRequest {
  readonly tenant?: string;
  readonly subscription?: string;
  readonly view?: 'folded' | 'all' | 'failed';
  readonly from?: string;
  readonly reminderSeconds?: number;
  readonly limit: number;
  readonly cursor?: string;
}

/**
 * The indexes of a page's events, and of the next one. The page starts at the index `rank` if the
 * event `from` is gone.
 */
function pageOf(
  { nodes, states, unfolded }: Survey,
  query: TimelineRequest,
  from: string,
  rank: number,
) {
  const { view = 'folded', limit } = query;
  const found = nodes.findIndex(({ copies }) => copies[0].messageId === from);
  const page: number[] = [];
  for (let at = found < 0 ? rank : found; at < nodes.length && page.length <= limit; at += 1)
    if (view === 'all' || (view === 'failed' ? states[at] === 'failed' : unfolded[at]))
      page.push(at);
  return page;
}

function hasEnded(survey: Survey, reminderSeconds = Infinity): boolean {
  const { totals, isSteady, truncated, skippedTopics, silent, nextDueAt } = survey;
  const isWhole = isSteady && !truncated && skippedTopics.length === 0 && silent.size === 0;
  const isDue = nextDueAt < Date.now() + reminderSeconds * 1000;
  return isWhole && totals.events > 0 && !survey.isBusy && !isDue;
}

function contentOf(stored: StoredEvent, { shown }: Check) {
  const event = stored.event!;
  const { id: eventId, source, type } = event;
  const deliveries = shown.map((subscription) => deliveryOf(subscription, stored));
  return {
    ...stored.position,
    eventId,
    source,
    type,
    ...causeOf(event),
    excerpt: excerptOf(event),
    deliveries,
  };
}

/** Shows all that an event has caused. */
@Injectable()
export class GetTimeline {
  constructor(
    private readonly surveys: SurveyChains,
    private readonly deliveries: CheckDeliveries,
    private readonly modules: DeliveryModules,
    private readonly attempts: AttemptStore,
    private readonly visible: VisibleSubscriptions,
    private readonly groups: ShowGroups,
  ) {}

  /** @throws TenantForbidden, SubscriptionNotFound, and like `GetFate.execute` */
  async execute(principal: Principal, id: string, query: TimelineRequest) {
    requireAnyScope(principal, 'consume', 'inspect');
    const cursor = query.cursor
      ? decodePageCursor(query.cursor, 3)
      : [Date.now(), query.from ?? '', 0];
    const [began, from, rank] = cursor as [number, string, number];
    if (![began, rank].every((n) => Number.isSafeInteger(n) && n >= 0)) throw new CursorInvalid();
    // No survey could satisfy a time in the future, such as one from another process's clock.
    const since = Math.min(began, Date.now());
    const subscriptions = query.subscription?.split(',');
    for (const each of subscriptions ?? []) await this.visible.require(principal, each);
    const asked = { id, tenant: query.tenant, subscriptions };
    const { chain, survey } = await this.surveys.execute(principal, asked, since);
    const page = survey ? pageOf(survey, query, from, rank) : [];
    const silent = new Set(survey?.silent);
    const data = survey ? await this.rows({ principal, silent }, survey, page, query.limit) : [];
    const last = page[query.limit];
    const next = survey
      ? last && [since, survey.notable[last]!.messageId, last]
      : [since, from, rank];
    return {
      correlationId: chain.correlationId,
      tenant: survey?.tenant ?? (chain.tenant || null),
      otherTenants: survey?.otherTenants.slice(0, SHOWN.tenants) ?? [],
      complete: survey !== undefined,
      ended: survey !== undefined && hasEnded({ ...survey, silent }, query.reminderSeconds),
      totals: survey?.totals ?? { ...noTotals(), events: chain.entries.length },
      truncated: survey?.truncated ?? false,
      skippedTopics: [...new Set([...(survey?.skippedTopics ?? []), ...chain.damagedTopics])],
      unavailableModules: [...silent],
      data,
      nextCursor: next ? encodePageCursor(next) : null,
    };
  }

  private async rows(inquiry: Inquiry, survey: Survey, page: readonly number[], limit: number) {
    const entries = page.slice(0, limit).map((at) => survey.notable[at]!);
    const contents = new Map<Entry, ReturnType<typeof contentOf>>();
    for await (const { entry, stored } of this.deliveries.read(inquiry.principal, entries))
      contents.set(entry, contentOf(stored, survey.checks.get(entry)!));
    const [stepFor, linesOf] = await Promise.all([
      this.steps(inquiry, [...contents.values()]),
      this.groups.lines(inquiry.principal),
    ]);
    return entries.flatMap((entry, index) => {
      const [at, content] = [page[index]!, contents.get(entry)];
      const names = content ?? entry.reminder;
      if (names === undefined) return [];
      const { copies, depth } = survey.nodes[at]!;
      const { messageId, causationId, tenant } = copies[0];
      const { topic, eventId, source, type, publishedBy } = names;
      const { reminder } = copies.at(-1)!;
      const deliveries =
        content?.deliveries.map((each) => stepFor(each, survey.checks.get(entry)!)) ?? [];
      const groups = content ? linesOf(content) : [];
      return {
        messageId,
        causationId,
        depth,
        topic,
        tenant,
        eventId,
        source,
        type,
        publishedBy,
        ...survey.shown[at]!,
        at: new Date(entry.at).toISOString(),
        position: content && { partition: content.partition, offset: content.offset },
        copies: copies.filter(({ position }) => position).length,
        excerpt: content?.excerpt ?? null,
        reminder: reminder && { scheduledAt: reminder.scheduledAt, error: reminder.error },
        deliveries,
        moreDeliveries: (survey.checks.get(entry)?.total ?? 0) - deliveries.length,
        groups: groups.slice(0, SHOWN.groups),
        moreGroups: Math.max(0, groups.length - SHOWN.groups),
        foldedAfter: (page[index + 1] ?? survey.nodes.length) - at - 1,
      };
    });
  }

  private async steps({ principal, silent }: Inquiry, contents: ReturnType<typeof contentOf>[]) {
    const all = contents.flatMap(({ deliveries }) => deliveries);
    const uids = [...new Set(all.map(({ subscription }) => subscription.uid))];
    const [statuses, attemptsOf] = await Promise.all([
      this.modules.statusList(all, silent),
      this.attempts.ofEvents(contents, uids, SHOWN.attempts),
    ]);
    return (delivery: (typeof all)[number], check: Check) => {
      const logged = attemptsOf(delivery.position, delivery.subscription.uid);
      const shown = logged.map((attempt) => withVisibleDebugInfo(principal, attempt));
      return stepOf(delivery, check, statuses.get(delivery), shown).step;
    };
  }
}

import { Injectable } from '@nestjs/common';

import { holderOf } from '#kits/auth/holder.js';
import { tenantFor, withVisibleDebugInfo } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { requireTopic } from '#kits/subscriptions/domain/require-topic.js';
import { keptName, type EventNames } from '#kits/telemetry/attempt-log/event-names.js';
import { decodePageCursor, encodePageCursor, pageOf, type Page } from '#lib/collections/paging.js';
import { CursorInvalid, RequestInvalid } from '#lib/http/request-errors.js';
import { Quotas } from '#lib/quota/quotas.js';
import { attemptStatuses, type AttemptStatus } from '#model/deliveries/attempt-report.js';
import type { EventInTopic } from '#model/deliveries/delivery-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import {
  attemptOf,
  compareKeys,
  LAST_KEY,
  newestAttempts,
  type AttemptKey,
  type FoundAttempt,
  type Selection,
} from '../domain/attempt-pack.js';
import { RESULTS, type Attempt, type AttemptResult, type EventOffset } from '../domain/attempt.js';
import { attemptsAmong, type DeliveryName } from '../domain/delivery.js';
import { AttemptStore, type ScannedPacks } from '../persistence/attempt.store.js';
import { NamesInTopics } from '../reading/names-in-topics.js';
import { FindDeliveries } from './find-deliveries.js';

/** Which attempts to list. Times are Unix milliseconds; `until` is exclusive. */
export interface AttemptFilter extends Partial<EventNames> {
  readonly status?: AttemptResult;
  readonly since?: number | undefined;
  readonly until?: number | undefined;
  readonly limit: number;
  readonly cursor?: string;
}

/** A page of attempts, each with the id of its subscription. */
export interface AttemptPage extends Page<
  Attempt & { readonly subscription: string; readonly topic?: string }
> {
  readonly completeSince: string | null;
}

/** Who asks. `gone` aborts when the caller has left. */
export interface Caller {
  readonly principal: Principal;
  readonly gone: AbortSignal;
}

/** The list of more subscriptions costs as much as a search. */
const FEW_SUBSCRIPTIONS = 20;
/** So does a longer page, because Postgres reads a whole page of each subscription. */
const SHORT_PAGE = 100;
/** The list of one event reaches back by so many failures. */
const MAX_OF_EVENT = 2_000;

function statusesOf(status: AttemptResult | undefined): readonly AttemptStatus[] {
  if (status === undefined) return attemptStatuses;
  if (status === 'failed') return ['failed', 'dead-lettered'];
  return attemptStatuses.filter((stored) => RESULTS[stored] === status);
}

function keyBefore({ until, cursor }: AttemptFilter): AttemptKey {
  const end: AttemptKey = until === undefined ? LAST_KEY : [until, 0, 0];
  if (cursor === undefined) return end;
  const key = decodePageCursor(cursor, end.length) as AttemptKey;
  if (!key.every((part) => Number.isSafeInteger(part))) throw new CursorInvalid();
  return compareKeys(key, end) < 0 ? key : end;
}

function selectionOf(filter: AttemptFilter): Selection {
  const { since = 0, limit, type, eventId, messageId } = filter;
  const given = Object.entries({ type, eventId, messageId }).flatMap(([field, name]) =>
    name === undefined ? [] : [[field, keptName(name)] as const],
  );
  const names = given.length === 0 ? undefined : Object.fromEntries(given);
  return { before: keyBefore(filter), since, names, limit: limit + 1 };
}

/** A scan that has stopped early gives a short page, whose cursor continues the scan. */
function pageIn({ packs, stoppedAt }: ScannedPacks, selection: Selection): Page<FoundAttempt> {
  const certain = newestAttempts(packs, selection).filter(
    ({ key }) => stoppedAt === undefined || compareKeys(key, stoppedAt) >= 0,
  );
  const { data, nextCursor } = pageOf(certain, selection.limit - 1, ({ key }) => key);
  return { data, nextCursor: nextCursor ?? (stoppedAt ? encodePageCursor(stoppedAt) : null) };
}

/** Lists attempts, newest first. */
@Injectable()
export class ListAttempts {
  constructor(
    private readonly subscriptions: VisibleSubscriptions,
    private readonly store: AttemptStore,
    private readonly namesInTopics: NamesInTopics,
    private readonly quotas: Quotas,
    private readonly find: FindDeliveries,
  ) {}

  /**
   * @param event only the attempts of this one
   * @throws SubscriptionForbidden, SubscriptionNotFound, RequestInvalid, CursorInvalid, ShareUsedUp
   */
  async ofSubscription(
    caller: Caller,
    id: string,
    filter: AttemptFilter,
    event: EventInTopic | undefined,
  ): Promise<AttemptPage> {
    const subscription = await this.subscriptions.require(caller.principal, id);
    if (selectionOf(filter).names !== undefined && subscription.kind !== 'webhook')
      throw new RequestInvalid('Only webhooks can be searched by type, eventId or messageId.');
    if (event === undefined) return this.list(caller, [subscription], filter);
    const view = requireTopic(subscription, event.topic);
    const position = { ...event, topicId: this.subscriptions.topicIdOf(view) };
    return this.at(caller, subscription, position, filter);
  }

  /** The attempts of one delivery or job. @throws CursorInvalid, ShareUsedUp, and like `FindDeliveries.byId` */
  async ofDelivery(
    caller: Caller,
    id: string,
    name: DeliveryName,
    filter: AttemptFilter,
  ): Promise<AttemptPage> {
    const subscription = await this.subscriptions.require(caller.principal, id);
    tenantFor(caller.principal, name.tenant);
    const { stored, names } = await this.scan(caller, () => this.find.byId(subscription, name));
    const page = await this.at(caller, subscription, stored.position, filter);
    return { ...page, data: attemptsAmong(page.data, names.messageId) };
  }

  private async at(
    caller: Caller,
    subscription: SubscriptionState,
    position: EventOffset,
    filter: AttemptFilter,
  ): Promise<AttemptPage> {
    const selection = { ...selectionOf(filter), offset: position.offset };
    const around = await this.store.packsAround([position], [subscription.uid], MAX_OF_EVENT);
    const statuses = statusesOf(filter.status);
    const packs = around.filter(({ facts }) => statuses.includes(facts.status));
    return this.show(caller, [subscription], pageIn({ packs }, selection));
  }

  /**
   * The attempts of those webhooks of a tenant that the key may see.
   * @param named the tenant in the request; default: the key's own
   * @throws TenantForbidden, RequestInvalid, CursorInvalid, ShareUsedUp
   */
  ofTenant(caller: Caller, named: string | undefined, filter: AttemptFilter): Promise<AttemptPage> {
    const tenant = tenantFor(caller.principal, named);
    if (!tenant) throw new RequestInvalid('Set tenant: this key has none of its own.');
    return this.list(caller, this.subscriptions.webhooksOf(caller.principal, tenant), filter);
  }

  private async list(
    caller: Caller,
    subscriptions: readonly SubscriptionState[],
    filter: AttemptFilter,
  ): Promise<AttemptPage> {
    const selection = selectionOf(filter);
    const uids = subscriptions.map(({ uid }) => uid);
    const read = () => this.store.packsBefore(uids, statusesOf(filter.status), selection);
    const isCheap =
      selection.names === undefined &&
      uids.length <= FEW_SUBSCRIPTIONS &&
      filter.limit <= SHORT_PAGE;
    const scanned = await (isCheap ? read() : this.scan(caller, read));
    return this.show(caller, subscriptions, pageIn(scanned, selection));
  }

  private async show(
    caller: Caller,
    subscriptions: readonly SubscriptionState[],
    { data, nextCursor }: Page<FoundAttempt>,
  ): Promise<AttemptPage> {
    const byUid = new Map(subscriptions.map((each) => [each.uid, each]));
    const found = data.map((each) => ({
      ...each,
      subscription: byUid.get(each.pack.subscriptionUid)!,
    }));
    const unnamed = found.filter(({ range }) => range.names === undefined);
    const names =
      unnamed.length === 0
        ? undefined
        : await this.scan(caller, () => this.namesInTopics.of(unnamed));
    return {
      data: found.map((each) => ({
        subscription: each.subscription.id,
        ...(each.subscription.topics && {
          topic: this.subscriptions.topicNameOf(each.subscription, each.pack.facts.topicId),
        }),
        ...withVisibleDebugInfo(caller.principal, attemptOf(each, names?.get(each))),
      })),
      nextCursor,
      completeSince: (await this.store.completeSince())?.toISOString() ?? null,
    };
  }

  private scan<Result>({ principal, gone }: Caller, work: () => Promise<Result>): Promise<Result> {
    return this.quotas.scan(holderOf(principal), gone, work);
  }
}

import { Injectable } from '@nestjs/common';

import type { Principal } from '#kits/auth/principal.js';
import { checkEvent, orRefusal } from '#kits/publishing/check-entry.js';
import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import type { ClientCall } from '#kits/publishing/domain/client-call.js';
import { TenantRateExceeded } from '#kits/publishing/domain/ingest.errors.js';
import {
  asEventError,
  type Position,
  type PublishOutcome,
  type StoredEvents,
} from '#kits/publishing/domain/stored-events.js';
import { TopicRules } from '#kits/publishing/topic-rules.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import { requireUnreserved } from '#model/events/reserved-sources.js';
import type { TopicState } from '#model/topics/topic-state.js';
import type { Deduplication } from '../domain/deduplication.js';
import { CountSchemaFaults } from './count-schema-faults.js';
import { LimitReservations } from './limit-reservations.js';
import { LimitTenantRates } from './limit-tenant-rates.js';
import { PublishEvents, type Publication } from './publish-events.js';

/** The stored events of a batch, and the errors of the others by their index. */
export interface PartialResult extends StoredEvents {
  readonly refused: ReadonlyMap<number, MillraceError>;
}

/** An event that the topic accepts, or may have accepted earlier. */
interface Item {
  readonly accepted: AcceptedEvent;
  readonly key: Deduplication | undefined;
  readonly call: ClientCall | undefined;
  /** Set if a schema has rejected it. */
  readonly countRejection: (() => void) | undefined;
  /** Undefined: the event is still to be stored. */
  outcome: PublishOutcome | undefined;
}

const isOpen = ({ outcome }: Item): boolean => outcome === undefined;

/** The arguments with which to publish events. Without keys, that needs no Postgres. */
function publicationOf(items: readonly Item[], principal: Principal) {
  const deduplication = items.some(({ key }) => key) ? items.map(({ key }) => key) : undefined;
  const calls = items.some(({ call }) => call) ? items.map(({ call }) => call) : undefined;
  return [
    items.map(({ accepted }) => accepted),
    { principal, deduplication, calls, partial: true },
  ] as const;
}

/** An outage concerns the whole request, and proxies and metrics must see its status. */
function requireNoOutage([first, ...others]: readonly PublishOutcome[]): void {
  const isOutage = (each?: PublishOutcome): each is MillraceError =>
    each instanceof MillraceError && each.kind === 'unavailable';
  if (!isOutage(first) || !others.every(isOutage)) return;
  // One error stands for all, so it must not deny that another event may be stored.
  throw [first, ...others].find((each) => each instanceof LogUnavailable) ?? first;
}

function resultOf(topic: string, items: readonly (Item | MillraceError)[]): PartialResult {
  const accepted: AcceptedEvent[] = [];
  const positions: Position[] = [];
  const refused = new Map<number, MillraceError>();
  items.forEach((item, index) => {
    if (item instanceof Error) refused.set(index, item);
    else if (item.outcome instanceof Error) refused.set(index, asEventError(item.outcome));
    else {
      accepted.push(item.accepted);
      positions.push(item.outcome!);
    }
  });
  return { topic, accepted, positions, refused };
}

/**
 * Publishes a batch whose events fail alone. After a 429, it holds back the later events of that
 * tenant. After a 503, it holds back those of that partition. So a retry keeps the order.
 */
@Injectable()
export class PublishEachEvent {
  constructor(
    private readonly publish: PublishEvents,
    private readonly rules: TopicRules,
    private readonly reservations: LimitReservations,
    private readonly rates: LimitTenantRates,
    private readonly faults: CountSchemaFaults,
  ) {}

  /** @throws those errors of `PublishEvents.execute` that concern the whole request */
  async execute(publication: Publication): Promise<PartialResult> {
    const { events, principal, deduplication, calls, senderWaits } = publication;
    const topic = await this.publish.topicOf(publication);
    const counts: (() => void)[] = [];
    const rules = this.rules.admission(topic, principal.tenant);
    const admission = this.faults.watching(topic, rules, (count) => counts.push(count));
    const checked = events.map((event, index) =>
      orRefusal((): Item => {
        requireUnreserved(event);
        counts.length = 0;
        const { accepted, refusal } = checkEvent(event, admission);
        const [key, call] = [deduplication?.[index], calls?.[index]];
        return { accepted, key, call, outcome: refusal, countRejection: counts[0] };
      }),
    );
    const items = checked.filter((item): item is Item => !(item instanceof Error));
    await this.refuseUnlessRepeated(topic, items, principal);
    for (const item of items) if (item.outcome instanceof Error) item.countRejection?.();
    this.limitRates(items.filter(isOpen), principal);
    const open = items.filter(isOpen);
    if (open.length > 0) {
      const [accepted, caller] = publicationOf(open, principal);
      const outcomes = await this.publish.storeAccepted(topic, accepted, {
        ...caller,
        senderWaits,
      });
      requireNoOutage(outcomes);
      open.forEach((item, at) => (item.outcome = outcomes[at]));
    }
    return resultOf(topic.name, checked);
  }

  /** Neither the topic's rules nor the limit of reservations refuse an event that is stored. */
  private async refuseUnlessRepeated(
    topic: TopicState,
    items: readonly Item[],
    principal: Principal,
  ): Promise<void> {
    const full = this.reservations.refusalOf(principal.tenant);
    const refused = items.filter(
      ({ key, outcome }) => (outcome ?? full) && (key ?? topic.deduplicationSeconds),
    );
    if (refused.length === 0) return;
    const repeats = await this.publish.findRepeats(topic, ...publicationOf(refused, principal));
    refused.forEach((item, at) => (item.outcome = repeats[at] ?? item.outcome ?? full));
    const first = full === undefined ? -1 : items.findIndex(({ outcome }) => outcome === full);
    if (first >= 0) for (const item of items.slice(first)) item.outcome ??= full;
  }

  private limitRates(items: readonly Item[], { tenant }: Principal): void {
    for (const group of Map.groupBy(items, ({ accepted }) => accepted.event.tenant).values()) {
      try {
        this.rates.admitAll(
          group.map(({ accepted }) => accepted),
          tenant,
        );
      } catch (error) {
        if (!(error instanceof TenantRateExceeded)) throw error;
        for (const item of group) item.outcome = error;
      }
    }
  }
}

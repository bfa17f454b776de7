import { Injectable } from '@nestjs/common';

import { MillraceError } from '#common/errors/millrace-error.js';
import { EventError } from '#common/events/event.errors.js';
import { TopicNotFound } from '#common/events/topic.errors.js';
import type { TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { StoreEntry } from '#kafka/contracts/ingest.contracts.js';
import { requireInTime } from '#kafka/transport/transport.errors.js';
import { ADMIN } from '#shared/auth/principal.js';
import { eventOf } from '#shared/publishing/attached-events.js';
import {
  acceptEvent,
  withoutTopicRules,
  type AcceptedEvent,
} from '#shared/publishing/domain/accept-event.js';
import { asEventError, type Position } from '../domain/stored-events.js';
import { TopicRules } from '#shared/publishing/topic-rules.js';
import { LimitReservations } from './limit-reservations.js';
import { LimitTenantRates } from './limit-tenant-rates.js';
import { PublishEvents } from './publish-events.js';

/** An entry's position, or why it has none. */
export type EntryOutcome = Position | Error;

interface AcceptedEntry {
  readonly index: number;
  readonly entry: StoreEntry;
  readonly accepted: AcceptedEvent;
  /**
   * By a rule of the topic, or for too many reservations. It is the outcome, unless the event is a
   * repeat.
   */
  readonly refusal?: MillraceError | undefined;
}

function orRefusal<T>(accept: () => T): T | EventError {
  try {
    return accept();
  } catch (error) {
    if (error instanceof EventError) return error;
    throw error;
  }
}

/** The arguments with which to publish the entries of one tenant. */
function publicationOf(group: readonly AcceptedEntry[]) {
  const { entry, accepted } = group[0]!;
  const { keyUid } = entry.principal;
  // The sender has checked the rights.
  const principal = { ...ADMIN, keyUid, keyId: keyUid, tenant: accepted.event.tenant ?? null };
  const deduplication = group.map((each) => each.entry.deduplication);
  return [group.map((each) => each.accepted), { principal, deduplication }] as const;
}

/** Stores the events that another module publishes. One that fails does not fail the others. */
@Injectable()
export class StoreEntries {
  constructor(
    private readonly rules: TopicRules,
    private readonly publish: PublishEvents,
    private readonly reservations: LimitReservations,
    private readonly rates: LimitTenantRates,
  ) {}

  /**
   * Each tenant's events are stored together and in order, within that tenant's quota.
   * @param payloads the data of each entry's event
   * @param deadline when the sender stops waiting, in Unix milliseconds
   * @throws TopicNotFound, TransportUnavailable, DeadlinePassed if no event was stored
   */
  async execute(
    name: string,
    entries: readonly StoreEntry[],
    payloads: readonly (Buffer | undefined)[],
    deadline?: number,
  ): Promise<readonly EntryOutcome[]> {
    await this.rules.awaitTopics(new Set(entries.flatMap(({ topicUid }) => topicUid ?? [])));
    const types = entries.map(({ event }) => ({ type: String(event.attributes['type']) }));
    const topic = await this.rules.topicFor(name, types);
    requireInTime(deadline);
    const outcomes = Array.from<EntryOutcome>({ length: entries.length });
    const byTenant = new Map<string | undefined, AcceptedEntry[]>();
    entries.forEach((entry, index) => {
      const checked = this.accept(topic, entry, payloads[index]);
      if (checked instanceof Error) outcomes[index] = checked;
      else {
        const { tenant } = checked.accepted.event;
        const group = byTenant.get(tenant) ?? [];
        group.push({ index, entry, ...checked });
        byTenant.set(tenant, group);
      }
    });
    await Promise.all([...byTenant.values()].map((group) => this.store(topic, group, outcomes)));
    return outcomes;
  }

  private accept(
    topic: TopicState,
    { topicUid = topic.uid, principal, event: attached }: StoreEntry,
    payload: Buffer | undefined,
  ): Pick<AcceptedEntry, 'accepted' | 'refusal'> | MillraceError {
    if (topicUid !== topic.uid) return new TopicNotFound(topic.name);
    const admission = this.rules.admission(topic, principal.tenant);
    return orRefusal(() => {
      const event = eventOf(attached, payload);
      const accepted = orRefusal(() => acceptEvent(event, admission));
      if (!(accepted instanceof Error))
        return { accepted, refusal: this.reservations.refusalOf(accepted.event.tenant ?? null) };
      return { accepted: acceptEvent(event, withoutTopicRules(admission)), refusal: accepted };
    });
  }

  /** The first entries, which their tenant's rate allows. It sets the outcomes of the others. */
  private withinRate(
    entries: readonly AcceptedEntry[],
    outcomes: EntryOutcome[],
  ): readonly AcceptedEntry[] {
    const tenant = entries[0]?.accepted.event.tenant;
    const { admitted, refusal } = this.rates.admitFirst(tenant, entries.length);
    if (refusal === undefined) return entries;
    for (const { index } of entries.slice(admitted)) outcomes[index] = refusal;
    return entries.slice(0, admitted);
  }

  /** Sets the outcomes of one tenant's entries. */
  private async store(
    topic: TopicState,
    group: readonly AcceptedEntry[],
    outcomes: EntryOutcome[],
  ): Promise<void> {
    const refused = group.filter(({ refusal }) => refusal !== undefined);
    const valid = group.filter(({ refusal }) => refusal === undefined);
    try {
      if (refused.length > 0) {
        const repeats = await this.publish.findRepeats(topic, ...publicationOf(refused));
        refused.forEach(({ index, refusal }, at) => (outcomes[index] = repeats[at] ?? refusal!));
      }
      const allowed = this.withinRate(valid, outcomes);
      if (allowed.length === 0) return;
      const stored = await this.publish.storeAccepted(topic, ...publicationOf(allowed));
      allowed.forEach(({ index }, at) => {
        const outcome = stored[at]!;
        outcomes[index] = outcome instanceof MillraceError ? asEventError(outcome) : outcome;
      });
    } catch (error) {
      if (!(error instanceof MillraceError)) throw error;
      for (const { index } of group) outcomes[index] ??= error;
    }
  }
}

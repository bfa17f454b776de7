import { Injectable } from '@nestjs/common';

import { MillraceError } from '#common/errors/millrace-error.js';
import { EventError } from '#common/events/event.errors.js';
import { TopicNotFound } from '#common/events/topic.errors.js';
import type { TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { StoreEntry } from '#kafka/contracts/ingest.contracts.js';
import { ADMIN } from '#shared/auth/principal.js';
import { eventOf } from '#shared/ingest/attached-events.js';
import { acceptEvent, type AcceptedEvent } from '../domain/accept-event.js';
import { asEventError, type Position } from '../domain/stored-events.js';
import { TopicRules } from '../publishing/topic-rules.js';
import { PublishEvents } from './publish-events.js';

/** An entry's position, or why it has none. */
export type EntryOutcome = Position | Error;

interface AcceptedEntry {
  readonly index: number;
  readonly entry: StoreEntry;
  readonly accepted: AcceptedEvent;
}

/** Stores the events that another module publishes. One that fails does not fail the others. */
@Injectable()
export class StoreEntries {
  constructor(
    private readonly rules: TopicRules,
    private readonly publish: PublishEvents,
  ) {}

  /**
   * Each tenant's events are stored together and in order, within that tenant's quota.
   * @param payloads the data of each entry's event
   * @throws TopicNotFound, TransportUnavailable if no event was stored
   */
  async execute(
    name: string,
    entries: readonly StoreEntry[],
    payloads: readonly (Buffer | undefined)[],
  ): Promise<readonly EntryOutcome[]> {
    await this.rules.awaitTopics(new Set(entries.flatMap(({ topicUid }) => topicUid ?? [])));
    const types = entries.map(({ event }) => ({ type: String(event.attributes['type']) }));
    const topic = await this.rules.topicFor(name, types);
    const outcomes = Array.from<EntryOutcome>({ length: entries.length });
    const byTenant = new Map<string | undefined, AcceptedEntry[]>();
    entries.forEach((entry, index) => {
      const accepted = this.accept(topic, entry, payloads[index]);
      if (accepted instanceof Error) outcomes[index] = accepted;
      else {
        const group = byTenant.get(accepted.event.tenant) ?? [];
        group.push({ index, entry, accepted });
        byTenant.set(accepted.event.tenant, group);
      }
    });
    await Promise.all(
      [...byTenant.values()].map(async (group) => {
        const stored = await this.store(topic, group);
        group.forEach(({ index }, at) => (outcomes[index] = stored[at]!));
      }),
    );
    return outcomes;
  }

  private accept(
    topic: TopicState,
    { topicUid = topic.uid, principal, event }: StoreEntry,
    payload: Buffer | undefined,
  ): AcceptedEvent | MillraceError {
    if (topicUid !== topic.uid) return new TopicNotFound(topic.name);
    try {
      return acceptEvent(eventOf(event, payload), this.rules.admission(topic, principal.tenant));
    } catch (error) {
      if (error instanceof EventError) return error;
      throw error;
    }
  }

  private async store(
    topic: TopicState,
    group: readonly AcceptedEntry[],
  ): Promise<readonly EntryOutcome[]> {
    const { entry, accepted } = group[0]!;
    const { keyUid } = entry.principal;
    try {
      const outcomes = await this.publish.storeAccepted(
        topic,
        group.map((each) => each.accepted),
        {
          // The sender has checked the rights.
          principal: { ...ADMIN, keyUid, keyId: keyUid, tenant: accepted.event.tenant ?? null },
          deduplication: group.map((each) => each.entry.deduplication),
        },
      );
      return outcomes.map((each) => (each instanceof MillraceError ? asEventError(each) : each));
    } catch (error) {
      if (error instanceof MillraceError) return group.map(() => error);
      throw error;
    }
  }
}

import { Injectable } from '@nestjs/common';

import type { RequestOf } from '#kafka/contracts/contract.js';
import type { storeEvents } from '#kafka/contracts/ingest.contracts.js';
import { requireInTime } from '#kafka/transport/transport.errors.js';
import { entryChecker, principalOf, topicOfEntries } from '#kits/publishing/check-entry.js';
import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import { asEventError, type Position } from '#kits/publishing/domain/stored-events.js';
import { TopicRules } from '#kits/publishing/topic-rules.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import type { StoreEntry } from '#model/publishing/published-event.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { LimitReservations } from './limit-reservations.js';
import { PublishEvents } from './publish-events.js';

const NOT_STORED = { notStored: true } as const;

/** An entry's position, or why it has none. */
export type EntryOutcome = Position | Error | typeof NOT_STORED;

interface AcceptedEntry {
  readonly index: number;
  readonly entry: StoreEntry;
  readonly accepted: AcceptedEvent;
  /** Set if the event must not be stored. It is the outcome, unless the event is a repeat. */
  readonly refusal: MillraceError | typeof NOT_STORED | undefined;
}

/** The arguments with which to publish the entries of one tenant. */
function publicationOf(group: readonly AcceptedEntry[]) {
  const { entry, accepted } = group[0]!;
  const principal = principalOf(entry, accepted);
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
  ) {}

  /**
   * Each tenant's events are stored together and in order, within that tenant's quota. The sender
   * has checked the attributes, and charged the tenants' rates with `takeRate`.
   * @param payloads the data of each entry's event
   * @param deadline when the sender stops waiting, in Unix milliseconds
   * @throws TopicNotFound, TransportUnavailable, DeadlinePassed if no event was stored
   */
  async execute(
    { topic: name, entries, lookUpOnly }: RequestOf<typeof storeEvents>,
    payloads: readonly (Buffer | undefined)[],
    deadline?: number,
  ): Promise<readonly EntryOutcome[]> {
    const topic = await topicOfEntries(this.rules, name, entries);
    requireInTime(deadline);
    const outcomes = Array.from<EntryOutcome>({ length: entries.length });
    const lookups = new Set(lookUpOnly);
    const byTenant = new Map<string | undefined, AcceptedEntry[]>();
    const check = entryChecker(this.rules, topic);
    entries.forEach((entry, index) => {
      const checked = check(entry, payloads[index]);
      if (checked instanceof Error) outcomes[index] = checked;
      else {
        const { tenant } = checked.accepted.event;
        const group = byTenant.getOrInsert(tenant, []);
        const refusal = lookups.has(index)
          ? NOT_STORED
          : (checked.refusal ?? this.reservations.refusalOf(tenant ?? null));
        group.push({ index, entry, accepted: checked.accepted, refusal });
      }
    });
    await Promise.all([...byTenant.values()].map((group) => this.store(topic, group, outcomes)));
    return outcomes;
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
      if (valid.length === 0) return;
      const stored = await this.publish.storeAccepted(topic, ...publicationOf(valid));
      valid.forEach(({ index }, at) => {
        const outcome = stored[at]!;
        outcomes[index] = outcome instanceof MillraceError ? asEventError(outcome) : outcome;
      });
    } catch (error) {
      if (!(error instanceof MillraceError)) throw error;
      for (const { index } of group) outcomes[index] ??= error;
    }
  }
}

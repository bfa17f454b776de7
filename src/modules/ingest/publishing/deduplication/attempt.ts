import { LogUnavailable } from '#kafka/client/log.errors.js';
import { partitionFor } from '#kafka/client/publish/batcher.js';
import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import type { Position, PublishOutcome } from '#kits/publishing/domain/stored-events.js';
import { newUid } from '#lib/entities/ids.js';
import type { StoredPosition, Plan } from '../../domain/deduplication.js';
import type { Reservation, ReservationId, PartitionEnd, StoredOffsets } from './ports.js';
import { RESERVATION_HEADER, markOf } from './reservation-terms.js';

/** Kafka's outcomes by the index in the request. Repeats were not sent, and have none. */
export type SentOutcomes = readonly (PublishOutcome | undefined)[];

/** After any other error, the record is surely not in the log. */
const mayBeStored = (outcome: PublishOutcome | undefined): boolean =>
  !(outcome instanceof Error) || outcome instanceof LogUnavailable;

/** The answer to the repeat of the event at a position. */
export const duplicateOf = (
  { partition, offset }: Position,
  originalId: string | undefined,
  { event }: AcceptedEvent,
): Position =>
  originalId === undefined || originalId === event.id
    ? { partition, offset, duplicate: true }
    : { partition, offset, duplicate: true, id: originalId };

/**
 * One attempt to carry out a plan: its reservations, its records, and the meaning of their
 * outcomes.
 */
export class Attempt {
  readonly reservations: readonly Reservation[];
  /** The indexes of the events to store. */
  readonly indexes: number[] = [];
  /** Chosen before the reservation, so that a search reads only one partition. */
  private readonly partitions: readonly number[];

  constructor(
    private readonly accepted: readonly AcceptedEvent[],
    private readonly plan: Plan,
    private readonly ends: readonly PartitionEnd[],
    readonly id = newUid(),
  ) {
    this.partitions = accepted.map(({ record }) => partitionFor(record.partitionBy, ends.length));
    plan.representatives.forEach((representative, index) => {
      if (representative === index) this.indexes.push(index);
    });
    this.reservations = plan.reservations.map(({ identity, index }) => {
      const partition = this.partitions[index]!;
      return { identity, index, partition, fromOffset: ends[partition]!.offset };
    });
  }

  /** The index of the first event that the plan refuses; -1: none. */
  get firstRefused(): number {
    return this.plan.representatives.findIndex((each) => each instanceof Error);
  }

  /** The same attempt with a new plan, if that needs exactly the reservations that were won. */
  continuedWith(plan: Plan, lost: ReadonlySet<string>): Attempt | undefined {
    const won = this.reservations.filter(({ identity }) => !lost.has(identity.key));
    const fits =
      won.length === plan.reservations.length &&
      plan.reservations.every(
        ({ identity, index }, at) => identity === won[at]!.identity && index === won[at]!.index,
      );
    return fits ? new Attempt(this.accepted, plan, this.ends, this.id) : undefined;
  }

  /** For each event: whether it is one of these, or follows one of them in its partition. */
  atOrBehind(isBlocked: (index: number) => boolean): readonly boolean[] {
    const blocked = new Set<number>();
    return this.partitions.map((partition, index) => {
      if (isBlocked(index)) blocked.add(partition);
      return blocked.has(partition);
    });
  }

  /** The events to store, in their order. */
  events(): readonly AcceptedEvent[] {
    return this.indexes.map((index) => {
      const accepted = this.accepted[index]!;
      const { key, value, headers, partitionBy } = accepted.record;
      const mark = { name: RESERVATION_HEADER, value: Buffer.from(markOf(this.id, index)) };
      const partition = this.partitions[index];
      const record = { key, value, headers: [...headers, mark], partitionBy, partition };
      return { ...accepted, record };
    });
  }

  /**
   * The reservations whose events are surely not in the log. Before the sending, that is all of
   * them.
   */
  unusedReservations(sent?: SentOutcomes): readonly ReservationId[] {
    return this.reservations
      .filter(({ index }) => sent === undefined || !mayBeStored(sent[index]))
      .map(({ identity }) => ({ key: identity.key, attempt: this.id }));
  }

  /** The reservations that stay, because their events may be in the log. */
  keptReservations(sent: SentOutcomes): readonly Reservation[] {
    return this.reservations.filter(({ index }) => mayBeStored(sent[index]));
  }

  storedOffsets(sent: SentOutcomes): StoredOffsets {
    const positions = this.plan.representatives.map(
      (representative): StoredPosition | undefined => {
        if (representative instanceof Error) return undefined;
        if (typeof representative !== 'number') return representative;
        const outcome = sent[representative];
        if (outcome === undefined || outcome instanceof Error) return undefined;
        const { partition, offset } = outcome;
        return { partition, offset, leaderEpoch: this.ends[partition]!.leaderEpoch };
      },
    );
    const windowSeconds = Math.max(
      ...this.reservations.map(({ identity }) => identity.windowSeconds),
    );
    return { attempt: this.id, positions, windowSeconds };
  }

  /** The outcome of each event. A repeat within the request fails if its original has failed. */
  outcomes(sent: SentOutcomes): readonly PublishOutcome[] {
    return this.plan.representatives.map((representative, index) => {
      if (representative === index) return sent[index]!;
      if (representative instanceof Error) return representative;
      const [outcome, originalId] =
        typeof representative === 'number'
          ? [sent[representative]!, this.accepted[representative]!.event.id]
          : [representative, representative.eventId];
      if (outcome instanceof Error) return outcome;
      const duplicate = duplicateOf(outcome, originalId, this.accepted[index]!);
      return this.plan.foreign.has(index) ? { ...duplicate, foreign: true } : duplicate;
    });
  }
}

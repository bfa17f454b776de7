import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import { RepeatUndecided } from '#kits/publishing/domain/ingest.errors.js';
import type { Position, PublishOutcome } from '#kits/publishing/domain/stored-events.js';
import { IdempotencyKeyReused } from '#kits/publishing/idempotency-key.js';
import { backOffMs } from '#lib/async/back-off.js';
import type { Clock } from '#lib/time/clock.js';
import { planOf, type Identity } from '../../domain/deduplication.js';
import { Attempt, duplicateOf } from './attempt.js';
import { Originals } from './originals.js';
import type { Reservation, ReservationId, ReservationStore, TopicLog } from './ports.js';
import { LEASE_MS, SEND_WITHIN_MS } from './reservation-terms.js';

/** Long enough to outlast the lease of a publisher that has died. */
const DECIDE_WITHIN_MS = LEASE_MS + 5_000;
const POLLING = { firstMs: 10, longestMs: 250 };

/** Hands events to Kafka. If it throws, it has sent nothing. */
export type Send = (events: readonly AcceptedEvent[]) => Promise<readonly PublishOutcome[]>;

/** Continues an attempt without the keys that it has lost, if that is possible at once. */
type Revise = (attempt: Attempt, lost: ReadonlySet<string>) => Promise<Attempt | undefined>;

/** Events to store once. */
export interface OnceRequest {
  readonly log: TopicLog;
  readonly accepted: readonly AcceptedEvent[];
  /** The names that reveal a repeat, by the event's index: its source and id, or a caller's key. */
  readonly identities: readonly (readonly Identity[])[];
  /** A reused or undecided key is the outcome of its event, instead of the request's error. */
  readonly partial?: boolean;
  /** Receives the reservations that stay stored after sending, to count them for the tenant. */
  readonly onReserved?: (reservations: readonly Reservation[]) => void;
}

/** The dependencies and listeners of a deduplicator. */
export interface DeduplicatorParts {
  readonly store: ReservationStore;
  readonly clock: Clock;
  readonly pause: (ms: number) => Promise<void>;
  /** Events are stored again, because their reservations had no event in the log. */
  readonly onTakeover: (reservations: number) => void;
  /** Reservations stay although they have no event, so repeats wait for the end of the lease. */
  readonly onReleaseFailed: (error: unknown) => void;
}

/**
 * Stores each event once: it reserves the event's identities, sends it, and saves the stored
 * offsets (docs/design/publishing.md). A request sends only when it holds all its reservations,
 * which keeps the order of its events. It holds none while it waits for another request, so
 * requests that overlap cannot block each other.
 */
export class Deduplicator {
  constructor(private readonly parts: DeduplicatorParts) {}

  /**
   * @returns the outcome of each event; a repeat has the position of its original
   * @throws IdempotencyKeyReused, RepeatUndecided, and the errors of the ports; it has sent nothing
   */
  async publish(
    { log, accepted, identities, partial, onReserved }: OnceRequest,
    send: Send,
  ): Promise<readonly PublishOutcome[]> {
    const { store, clock, onTakeover } = this.parts;
    const arrivedAt = clock.monotonicMs();
    const originals = new Originals(store, log, onTakeover);
    let heldBack: readonly (RepeatUndecided | undefined)[] = [];
    const plan = () => planOf(identities, originals.found, heldBack);
    const withoutRepeats: Revise = async (attempt, lost) => {
      const repeated = identities.flat().filter(({ key }) => lost.has(key));
      await originals.findConfirmed(repeated, clock.monotonicMs() - arrivedAt);
      const next = attempt.continuedWith(plan(), lost);
      return partial || next?.firstRefused === -1 ? next : undefined;
    };
    for (let round = 0; ; round += 1) {
      const attempt = new Attempt(accepted, plan(), log.ends);
      const reused = partial ? -1 : attempt.firstRefused;
      // If two events differ in one key's content, only a look-up shows which of them is at fault.
      if (reused >= 0 && round > 0)
        throw new IdempotencyKeyReused(accepted.length > 1 ? reused : undefined);
      const reserved = reused < 0 && (await this.reserveAll(attempt, withoutRepeats));
      if (reserved) return this.sendReserved(reserved, send, onReserved);
      // A second round is normal: the first has found the repeats, and the second sends the rest.
      // So neither a pause nor a check of the deadline comes between these two.
      if (round > 0) await this.pause(round, arrivedAt);
      const wanted = attempt.reservations.map(({ identity }) => identity);
      try {
        await this.decide(originals, wanted, arrivedAt);
      } catch (error) {
        if (!partial || !(error instanceof RepeatUndecided)) throw error;
        // The time is up, so the other events get one last round.
        heldBack = attempt
          .atOrBehind((index) => identities[index]!.some(({ key }) => originals.undecided.has(key)))
          .map((isHeld) => (isHeld ? error : undefined));
      }
    }
  }

  /**
   * Looks up which events are repeats. It neither reserves nor sends any event.
   * @returns for each repeat, the position of its original
   * @throws as `publish` does
   */
  async findRepeats({
    log,
    accepted,
    identities,
    partial,
  }: OnceRequest): Promise<readonly (Position | undefined)[]> {
    const { store, clock, onTakeover } = this.parts;
    const originals = new Originals(store, log, onTakeover);
    await this.decide(originals, identities.flat(), clock.monotonicMs());
    return identities.map((names, index) => {
      const own = names[0]?.exclusive ? [names[0]] : names;
      const match = own.find(({ key }) => originals.found.has(key));
      if (match === undefined) return undefined;
      const original = originals.found.get(match.key)!;
      if (match.fingerprint === original.fingerprint)
        return duplicateOf(original, original.eventId, accepted[index]!);
      if (partial) return undefined;
      throw new IdempotencyKeyReused(accepted.length > 1 ? index : undefined);
    });
  }

  /** Waits until no other request may still store one of these events. */
  private async decide(
    originals: Originals,
    wanted: readonly Identity[],
    arrivedAt: number,
  ): Promise<void> {
    let polls = 0;
    while (!(await originals.decide(wanted, this.parts.clock.monotonicMs() - arrivedAt))) {
      await this.pause((polls += 1), arrivedAt);
    }
  }

  /**
   * @returns an attempt that holds all its reservations and may send now; undefined: none is held
   */
  private async reserveAll(attempt: Attempt, revise: Revise): Promise<Attempt | undefined> {
    const { store, clock } = this.parts;
    if (attempt.reservations.length === 0) return attempt;
    const { lost, sentAt } = await store.reserve(attempt.id, attempt.reservations);
    if (lost.size === attempt.reservations.length) return undefined;
    try {
      const reserved = lost.size === 0 ? attempt : await revise(attempt, lost);
      if (reserved && clock.monotonicMs() - sentAt < SEND_WITHIN_MS) return reserved;
    } catch (error) {
      await this.release(attempt.unusedReservations());
      throw error;
    }
    await store.release(attempt.unusedReservations());
    return undefined;
  }

  private async sendReserved(
    attempt: Attempt,
    send: Send,
    onReserved: OnceRequest['onReserved'],
  ): Promise<readonly PublishOutcome[]> {
    const sent: PublishOutcome[] = [];
    try {
      const outcomes = attempt.indexes.length === 0 ? [] : await send(attempt.events());
      outcomes.forEach((outcome, at) => (sent[attempt.indexes[at]!] = outcome));
    } catch (error) {
      await this.release(attempt.unusedReservations());
      throw error;
    }
    if (attempt.reservations.length > 0) this.parts.store.confirm(attempt.storedOffsets(sent));
    onReserved?.(attempt.keptReservations(sent));
    const unused = attempt.unusedReservations(sent);
    if (unused.length > 0) await this.release(unused);
    return attempt.outcomes(sent);
  }

  /** Releases reservations. It only reports a failure, so the caller still gets Kafka's answer. */
  private release(reservations: readonly ReservationId[]): Promise<void> {
    return this.parts.store.release(reservations).catch(this.parts.onReleaseFailed);
  }

  private pause(count: number, arrivedAt: number): Promise<void> {
    if (this.parts.clock.monotonicMs() - arrivedAt > DECIDE_WITHIN_MS) {
      throw new RepeatUndecided(
        'Millrace could not find out in time whether the events are repeats. Send them again.',
      );
    }
    return this.parts.pause(backOffMs(count, POLLING));
  }
}

import { setImmediate as nextTurn } from 'node:timers/promises';

import { LogDiskFull, LogUnavailable } from '#kafka/client/log.errors.js';
import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import type { PublishOutcome } from '#kits/publishing/domain/stored-events.js';
import type { Reservation, ReservationStore, StoredOffsets, TopicLog } from '../ports.js';
import { RESERVATION_HEADER } from '../reservation-terms.js';

/** A record of the simulated log. */
export interface SimulatedRecord {
  readonly id: string;
  readonly mark: string;
  readonly leaderEpoch: number;
}

/** What Kafka does with a request. */
export type Ending = 'stores' | 'is slow' | 'stores a part, and times out' | 'refuses';

/** Runs before and after each effect. It may pause, reject, or never return. */
export type Step = () => Promise<void>;

const SLOW_MS = 6_500;

/** Postgres, Kafka and the time, for publishers that may die between any two effects. */
export class SimulatedWorld {
  now = 0;
  readonly partitions: SimulatedRecord[][] = [[], []];
  private leaderEpoch = 0;
  private readonly reservations = new Map<string, Reservation & { attempt: string; at: number }>();
  private readonly storedOffsets = new Map<string, StoredOffsets>();
  private readonly timers: { readonly at: number; readonly wake: () => void }[] = [];

  readonly pause = (ms: number): Promise<void> =>
    new Promise((wake) => {
      this.timers.push({ at: this.now + ms, wake });
    });

  /** Lets the time pass until nothing waits for it. */
  async run(): Promise<void> {
    for (;;) {
      await nextTurn();
      const next = this.timers.sort((a, b) => a.at - b.at).shift();
      if (next === undefined) return;
      this.now = next.at;
      next.wake();
    }
  }

  /** A leader without any of the records takes over. */
  truncate(): void {
    this.leaderEpoch += 1;
    for (const records of this.partitions) records.length = 0;
  }

  store(step: Step): ReservationStore {
    return {
      reserve: (attempt, reservations) => {
        const sentAt = this.now;
        return between(step, () => {
          const won = reservations.filter(({ identity }) => !this.reservations.has(identity.key));
          for (const reservation of won)
            this.reservations.set(reservation.identity.key, {
              ...reservation,
              attempt,
              at: this.now,
            });
          const lost = reservations.filter((each) => !won.includes(each));
          return { lost: new Set(lost.map(({ identity }) => identity.key)), sentAt };
        });
      },
      find: (keys) => between(step, () => keys.flatMap((key) => this.heldReservation(key) ?? [])),
      release: (reservations) =>
        between(step, () => {
          for (const { key, attempt } of reservations) {
            if (this.reservations.get(key)?.attempt === attempt) this.reservations.delete(key);
          }
        }),
      // A failed step loses the stored offsets, as the port allows.
      confirm: (offsets) =>
        void between(step, () => this.storedOffsets.set(offsets.attempt, offsets)).catch(
          () => undefined,
        ),
    };
  }

  log(step: Step): TopicLog {
    return {
      id: 'topic',
      ends: this.partitions.map(({ length }) => ({
        offset: length,
        leaderEpoch: this.leaderEpoch,
      })),
      intactUntil: (partition, epoch) =>
        between(
          step,
          () => this.partitions[partition]!.filter((each) => each.leaderEpoch <= epoch).length,
        ),
      search: ({ partition, from, to = Infinity }, marks) =>
        between(step, () => {
          const found = this.partitions[partition]!.flatMap(({ mark, leaderEpoch }, offset) =>
            offset >= from && offset < to && marks.has(mark)
              ? [[mark, { partition, offset, leaderEpoch }] as const]
              : [],
          );
          return new Map(found);
        }),
    };
  }

  /** Kafka handles a request, whether or not its sender still lives. */
  async produce(
    events: readonly AcceptedEvent[],
    ending: Ending,
  ): Promise<readonly PublishOutcome[]> {
    if (ending === 'refuses') return events.map(() => new LogDiskFull());
    await this.pause(ending === 'stores' ? 1 : SLOW_MS);
    if (ending !== 'stores a part, and times out') return events.map((event) => this.append(event));
    for (const event of events.slice(0, Math.ceil(events.length / 2))) this.append(event);
    return events.map(() => new LogUnavailable('It may be stored.'));
  }

  private append({ event, record }: AcceptedEvent): PublishOutcome {
    const { partition } = record as typeof record & { readonly partition: number };
    const mark = String(record.headers.find(({ name }) => name === RESERVATION_HEADER)?.value);
    const end = this.partitions[partition]!.push({
      id: event.id,
      mark,
      leaderEpoch: this.leaderEpoch,
    });
    return { partition, offset: end - 1 };
  }

  private heldReservation(key: string) {
    const reservation = this.reservations.get(key);
    if (reservation === undefined) return undefined;
    const { eventId, fingerprint, windowSeconds } = reservation.identity;
    const position = this.storedOffsets.get(reservation.attempt)?.positions[reservation.index];
    return {
      ...reservation,
      key,
      eventId,
      fingerprint,
      windowSeconds,
      position,
      ageMs: this.now - reservation.at,
    };
  }
}

async function between<T>(step: Step, effect: () => T): Promise<T> {
  await step();
  const result = effect();
  await step();
  return result;
}

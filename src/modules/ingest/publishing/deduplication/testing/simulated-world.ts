import { setImmediate as nextTurn } from 'node:timers/promises';

import { LogDiskFull, LogUnavailable } from '#kafka/client/log.errors.js';
import type { AcceptedEvent } from '../../../domain/accept-event.js';
import type { PublishOutcome } from '../../../domain/stored-events.js';
import { CLAIM_HEADER } from '../claim-terms.js';
import type { Claim, ClaimStore, Receipt, TopicLog } from '../ports.js';

/** A record of the simulated log. */
export interface SimulatedRecord {
  readonly id: string;
  readonly mark: string;
  readonly leaderEpoch: number;
}

/** What Kafka does with a request. */
export type Fate = 'stores' | 'is slow' | 'stores a part, and times out' | 'refuses';

/** Runs before and after each effect. It may pause, reject, or never return. */
export type Step = () => Promise<void>;

const SLOW_MS = 6_500;

/** Postgres, Kafka and the time, for publishers that may die between any two effects. */
export class SimulatedWorld {
  now = 0;
  readonly partitions: SimulatedRecord[][] = [[], []];
  private leaderEpoch = 0;
  private readonly claims = new Map<string, Claim & { attempt: string; at: number }>();
  private readonly receipts = new Map<string, Receipt>();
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

  store(step: Step): ClaimStore {
    return {
      claim: (attempt, claims) => {
        const sentAt = this.now;
        return between(step, () => {
          const won = claims.filter(({ identity }) => !this.claims.has(identity.key));
          for (const claim of won)
            this.claims.set(claim.identity.key, { ...claim, attempt, at: this.now });
          return { won: won.length, sentAt };
        });
      },
      find: (keys) => between(step, () => keys.flatMap((key) => this.heldClaim(key) ?? [])),
      release: (claims) =>
        between(step, () => {
          for (const { key, attempt } of claims) {
            if (this.claims.get(key)?.attempt === attempt) this.claims.delete(key);
          }
        }),
      // A failed step loses the receipt, as the port allows.
      confirm: (receipt) =>
        void between(step, () => this.receipts.set(receipt.attempt, receipt)).catch(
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
  async produce(events: readonly AcceptedEvent[], fate: Fate): Promise<readonly PublishOutcome[]> {
    if (fate === 'refuses') return events.map(() => new LogDiskFull());
    await this.pause(fate === 'stores' ? 1 : SLOW_MS);
    if (fate !== 'stores a part, and times out') return events.map((event) => this.append(event));
    for (const event of events.slice(0, Math.ceil(events.length / 2))) this.append(event);
    return events.map(() => new LogUnavailable('It may be stored.'));
  }

  private append({ event, record }: AcceptedEvent): PublishOutcome {
    const { partition } = record as typeof record & { readonly partition: number };
    const mark = String(record.headers.find(({ name }) => name === CLAIM_HEADER)?.value);
    const end = this.partitions[partition]!.push({
      id: event.id,
      mark,
      leaderEpoch: this.leaderEpoch,
    });
    return { partition, offset: end - 1 };
  }

  private heldClaim(key: string) {
    const claim = this.claims.get(key);
    if (claim === undefined) return undefined;
    const { eventId, fingerprint, windowSeconds } = claim.identity;
    const place = this.receipts.get(claim.attempt)?.places[claim.index];
    return {
      ...claim,
      key,
      eventId,
      fingerprint,
      windowSeconds,
      place,
      ageMs: this.now - claim.at,
    };
  }
}

async function between<T>(step: Step, effect: () => T): Promise<T> {
  await step();
  const result = effect();
  await step();
  return result;
}

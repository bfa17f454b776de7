import { Inject, Injectable, Logger } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { decodesFor } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { messageOf } from '#lib/errors/message-of.js';
import { throttledWarning } from '#lib/logging/throttled-warning.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { Undelivered } from '#model/deliveries/delivery-shapes.js';
import { LogCounter, type CountBudget } from '../counting/log-counter.js';
import { lagOf } from '../domain/progress.js';
import { newestRevision } from '../domain/subscription-matcher.js';
import { sumUndelivered, UndeliveredCount } from '../domain/undelivered.js';
import { EventSampler } from '../health/event-sampler.js';
import { KindStore } from '../persistence/kind.store.js';
import { TallyStore, type TallyName } from '../persistence/tally.store.js';
import { partsOf, type BacklogReading } from './read-backlogs.js';

/** Each payer may spend this many units of a `CountBudget` in each period. */
const UNITS = 20_000;
const PERIOD_MS = 2_000;
/** A call starts no read after this time. */
const CALL_MS = 500;
/** A working subscription soon passes a shorter lag, so that count is not worth a write. */
const SAVED_LAG = 1_000;

/** Whose budget pays for reading the log. No tenant can use up that of the others. */
export type Payer = 'health' | 'lists' | 'operator' | `tenant ${string}`;

/** The undelivered events of one subscription. */
export interface OwnCount {
  readonly undelivered: Undelivered;
  /** In the order of `partsOf`. */
  readonly topics: readonly Pick<UndeliveredCount, 'estimate' | 'firstOwn'>[];
}

/** Whether a subscription's events are likely to wait for a while. */
export const isHeldUp = ({ state, facts, stored }: BacklogReading): boolean =>
  state.status !== 'active' ||
  Boolean(facts.failingSince) ||
  (state.kind === 'stream' && !facts.hasReader) ||
  (stored?.assessment.health.state ?? 'healthy') !== 'healthy';

const lagIn = (reading: BacklogReading): number =>
  reading.facts.isOnlyWatched ? 0 : lagOf(reading);

/**
 * Counts the own undelivered events of subscriptions, from their stored state and the log
 * (docs/design/activity.md#undelivered-events).
 */
@Injectable()
export class CountUndelivered {
  private readonly warn = throttledWarning(new Logger('Health'), this.clock);
  private readonly spent = new Map<Payer, number>();
  private periodEndsAt = 0;

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly decoder: RecordDecoder,
    private readonly store: KindStore,
    private readonly tallies: TallyStore,
    private readonly sampler: EventSampler,
  ) {}

  /**
   * Returns a count for each reading. One that the budget or a failed read leaves incomplete is not
   * exact, and the next call continues it.
   * @param mayRead whether a count is worth reading the log; default: each is
   * @throws DatabaseUnavailable
   */
  async execute(
    readings: readonly BacklogReading[],
    payer: Payer,
    mayRead: (reading: BacklogReading) => boolean = () => true,
  ): Promise<readonly OwnCount[]> {
    const parts = readings.flatMap((whole) =>
      partsOf(whole).map((part) => ({ ...part, stored: whole.stored })),
    );
    const counts = await this.countInTopics(parts, payer, mayRead);
    return readings.map((whole) => {
      const own = counts.splice(0, partsOf(whole).length);
      return {
        undelivered: sumUndelivered(own.map(({ result }) => result)),
        topics: own,
      };
    });
  }

  /** @param readings each is about one topic */
  private async countInTopics(
    readings: readonly BacklogReading[],
    payer: Payer,
    mayRead: (reading: BacklogReading) => boolean,
  ): Promise<UndeliveredCount[]> {
    const lagging = readings.filter((each) => lagIn(each) > 0 && mayRead(each));
    const stored = zip(lagging, await this.tallies.find(lagging.map((each) => this.nameOf(each))));
    const open = readings.filter(
      (each) => stored.has(each) || each.facts.waiting || each.facts.firstDue,
    );
    const pending = zip(open, await this.store.pending(open.map(({ state }) => state)));
    const counts = readings.map(
      (each) =>
        new UndeliveredCount(
          each.state,
          each.facts,
          each.bounds,
          pending.get(each),
          stored.get(each)?.spans,
        ),
    );
    const countOf = zip(readings, counts);
    await this.doubtCompacted(counts);
    const counter = new LogCounter(this.log, this.decoder, this.budgetOf(payer));
    await counter.complete(lagging.map((each) => countOf.get(each)!));
    if (counter.failures.length > 0)
      this.warn(`Undelivered events cannot all be counted: ${messageOf(counter.failures[0])}`);
    await this.tallies.save(
      lagging
        .filter((each) => counter.advanced.has(countOf.get(each)!))
        .filter((each) => payer === 'health' || isHeldUp(each) || lagIn(each) >= SAVED_LAG)
        .map((each) => ({ ...stored.get(each)!, spans: countOf.get(each)!.spans })),
    );
    return counts;
  }

  /** Compaction may have removed the events that an earlier count has found. */
  private async doubtCompacted(counts: readonly UndeliveredCount[]): Promise<void> {
    const reusing = counts.filter(({ tallies }) =>
      [...tallies.values()].some(({ events }) => events > 0),
    );
    const topics = await this.sampler.maybeCompacted(
      new Set(reusing.map(({ state }) => state.topic)),
    );
    for (const count of reusing) if (topics.has(count.state.topic)) count.doubt();
  }

  private nameOf({ state, bounds }: BacklogReading): TallyName {
    const basis = [
      bounds.ends?.topicId,
      newestRevision(state),
      decodesFor(this.decoder, state),
      state.hiddenFields?.get(state.topic),
      this.log.headerModeOf(state.topic),
      ...[this.log.attributeSourcesOf(state.topic) ?? []].flat(),
    ];
    return { uid: state.uid, topic: state.topic, basis: JSON.stringify(basis) };
  }

  private budgetOf(payer: Payer): CountBudget {
    const { clock, spent } = this;
    const begun = clock.monotonicMs();
    if (begun >= this.periodEndsAt) {
      spent.clear();
      this.periodEndsAt = begun + PERIOD_MS;
    }
    return {
      spend: (units) => void spent.set(payer, (spent.get(payer) ?? 0) + units),
      isUsedUp: () => (spent.get(payer) ?? 0) >= UNITS || clock.monotonicMs() - begun >= CALL_MS,
    };
  }
}

const zip = <Key, Value>(keys: readonly Key[], values: readonly Value[]) =>
  new Map(values.map((value, index) => [keys[index]!, value]));

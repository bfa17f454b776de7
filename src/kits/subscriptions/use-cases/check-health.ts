import { isDeepStrictEqual } from 'node:util';
import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import type { EventContract } from '#kafka/contracts/contract.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { Undelivered } from '#model/deliveries/delivery-shapes.js';
import type { TopicOffsets } from '#model/log/log-record.js';
import type { HealthReport } from '#model/subscriptions/health.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { assessHealth, standstills, type HealthLimits } from '../domain/assess-health.js';
import { figuresOf, quietFigures, type Figures } from '../domain/figures.js';
import { healthOf } from '../domain/health.js';
import { gapAt, longerWait, WaitWatch } from '../domain/wait-watch.js';
import { EventSampler } from '../health/event-sampler.js';
import { HEALTH_LIMITS } from '../health/health-limits.js';
import { HealthSignals } from '../health/health-signals.js';
import { QuietSubscriptions } from '../health/quiet-subscriptions.js';
import { KIND_ADAPTER, type KindAdapter } from '../kind-adapter.js';
import { SubscriptionGauges } from '../metrics/subscription-gauges.js';
import { HealthStore, type NewGap, type StoredHealth } from '../persistence/health.store.js';
import { SubscriptionDirectory } from '../subscription-directory.js';
import { CountUndelivered, isHeldUp, type OwnCount } from './count-undelivered.js';
import { partsOf, ReadBacklogs, type BacklogReading } from './read-backlogs.js';

/** Nest injection token of the domain event that reports the health of a kind's subscriptions. */
export const HEALTH_REPORTED = Symbol('HealthReported');

/** The pause grows with the work, so that checks take a small share of the process's time. */
const PAUSE_PER_SUBSCRIPTION_MS = 5;
const PAUSE_PER_WORK = 5;
const LONGEST_PAUSE_MS = 30_000;
/** A subscription at rest waits this many shortest pauses: as long as a failure takes to count. */
const PAUSES_AT_REST = 5;
/** Requests wait while a page is assessed. */
export const CHECKED_AT_ONCE = 250;

interface Change extends StoredHealth {
  readonly state: SubscriptionState;
  readonly report: HealthReport;
  /** The gaps that it announces. */
  readonly gaps: readonly NewGap[];
}

interface Assessed {
  readonly reading: BacklogReading;
  readonly change: Change | undefined;
  readonly figures: Figures;
}

/**
 * Regularly assesses the health of a kind's subscriptions, records the gaps that no reader finds,
 * and announces changes and new gaps. Every process of the kind does so, and the first one reports.
 * Each shows the figures in its metrics.
 */
@Injectable()
export class CheckHealth {
  /** By the subscription's uid, and then by topic. */
  private readonly watches = new Map<string, Map<string, WaitWatch>>();
  /** Healthy and caught up at the last check. A changed subscription is another object. */
  private resting = new WeakSet<SubscriptionState>();
  /** Healthy queues without messages, which rest only while their topics have these ends. */
  private emptyAt = new WeakMap<SubscriptionState, TopicOffsets>();
  private restEndsAt = 0;
  private pauseMs = 0;

  constructor(
    @Inject(HEALTH_LIMITS) private readonly limits: HealthLimits,
    @Inject(HEALTH_REPORTED) private readonly reported: EventContract<HealthReport>,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(KIND_ADAPTER) private readonly adapter: KindAdapter,
    private readonly unitOfWork: UnitOfWork,
    private readonly directory: SubscriptionDirectory,
    private readonly read: ReadBacklogs,
    private readonly sampler: EventSampler,
    private readonly store: HealthStore,
    private readonly signals: HealthSignals,
    private readonly gauges: SubscriptionGauges,
    private readonly count: CountUndelivered,
    private readonly quiet: QuietSubscriptions,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: `Checking the health of ${directory.kind} subscriptions`,
      run: (stopped) => this.execute(stopped),
      pauseMs: () => Math.min(LONGEST_PAUSE_MS, Math.max(this.limits.checkEveryMs, this.pauseMs)),
    });
  }

  /** @throws LogUnavailable, DatabaseUnavailable: the first failure, after all pages had their turn */
  async execute(stopped?: AbortSignal): Promise<void> {
    const begun = this.clock.monotonicMs();
    for (const uid of this.watches.keys()) if (!this.directory.find(uid)) this.watches.delete(uid);
    const awake = await this.quiet.beginCheck();
    if (begun >= this.restEndsAt) {
      this.resting = new WeakSet();
      this.emptyAt = new WeakMap();
      this.restEndsAt = begun + PAUSES_AT_REST * this.limits.checkEveryMs;
    }
    await this.wakeQueues(awake.filter((state) => this.emptyAt.has(state)));
    const due = awake.filter((state) => !this.resting.has(state) && !this.emptyAt.has(state));
    const failures: unknown[] = [];
    for (const page of chunksOf(due, CHECKED_AT_ONCE)) {
      try {
        await this.checkPage(page, stopped);
      } catch (error) {
        failures.push(error);
      }
      if (stopped?.aborted) return;
    }
    const workMs = this.clock.monotonicMs() - begun;
    this.pauseMs = Math.max(this.quiet.total * PAUSE_PER_SUBSCRIPTION_MS, workMs * PAUSE_PER_WORK);
    if (failures.length > 0) throw failures[0];
    this.gauges.checkCompleted();
  }

  /** Ends the rest of those queues whose topics have changed. A queue may have no worker. */
  private async wakeQueues(empty: readonly SubscriptionState[]): Promise<void> {
    if (empty.length === 0) return;
    const topics = [...new Set(empty.map(({ topic }) => topic))];
    const ends = await this.log.admin.offsetsOfTopics(topics, 'latest');
    for (const state of empty)
      if (!isDeepStrictEqual(ends.get(state.topic), this.emptyAt.get(state)))
        this.emptyAt.delete(state);
  }

  private async checkPage(
    page: readonly SubscriptionState[],
    stopped: AbortSignal | undefined,
  ): Promise<void> {
    const readings = await this.read.execute(page);
    if (stopped?.aborted) return;
    const counts = await this.count.execute(readings, 'health', (each) =>
      this.isWorthCounting(each),
    );
    await this.observe(readings, counts);
    const assessed = await this.assess(readings, counts);
    await this.report(assessed.flatMap(({ change }) => change ?? []));
    for (const { reading, figures } of assessed) {
      const { state, facts, bounds } = reading;
      if (this.quiet.checked(state, partsOf(reading), figures.health)) {
        this.watches.delete(state.uid);
        this.gauges.set(state.uid, quietFigures(figures.health));
        continue;
      }
      this.gauges.set(state.uid, figures);
      const isHealthy = healthOf(state, figures.health).state === 'healthy';
      const watched = this.watchedOf(reading);
      if (isHealthy && watched.every((part) => part.watch.isCaughtUp(part.state, part.facts)))
        this.resting.add(state);
      else if (isHealthy && bounds.ends && watched[0]?.watch.isEmptyQueue(state, facts))
        this.emptyAt.set(state, bounds.ends);
    }
  }

  /** The parts of a reading, each with its watch. */
  private watchedOf(reading: BacklogReading) {
    const wasStalled = standstills.has(reading.stored?.assessment.health.reason);
    const watches = this.watches.getOrInsertComputed(reading.state.uid, () => new Map());
    return partsOf(reading).map((part) => {
      const { topic } = part.state;
      const watch = watches.getOrInsertComputed(topic, () => this.newWatch(part.state, wasStalled));
      return { ...part, topic, watch };
    });
  }

  /** The watch of a woken subscription begins one check earlier, so its trouble shows no later. */
  private newWatch(state: SubscriptionState, wasStalled: boolean): WaitWatch {
    const { uid, topic } = state;
    const watch = new WaitWatch(wasStalled);
    const missed = this.quiet.missedBy(uid, topic);
    if (missed) watch.observe(state, { uid, positions: missed.positions }, missed, missed.at);
    return watch;
  }

  private async observe(
    readings: readonly BacklogReading[],
    counts: readonly OwnCount[],
  ): Promise<void> {
    const now = this.clock.now().getTime();
    for (const reading of readings)
      if (!hasPosition(reading)) this.watches.delete(reading.state.uid);
    const watched = readings.flatMap((reading, index) =>
      (hasPosition(reading) ? this.watchedOf(reading) : []).map((part, at) => ({
        ...part,
        count: counts[index]!.topics[at]!,
      })),
    );
    for (const { state, facts, bounds, topic, watch, count } of watched)
      watch.observe(
        state,
        facts,
        { ...bounds, partitions: this.log.partitionCount(topic) ?? 0 },
        now,
        count.firstOwn,
      );
    const waiting = watched.flatMap(({ topic, watch }) =>
      watch.waiting.map((standing) => ({ topic, standing })),
    );
    const unread = watched.flatMap(({ state, facts, topic, watch }) =>
      watch
        .unread(state, facts, now, this.limits)
        .map((standing) => ({ subscriptionUid: state.uid, topic, standing })),
    );
    await this.sampler.sample(waiting, unread, now);
    await this.store.recordUnread(
      unread.flatMap(({ standing, ...of }) => {
        const gap = gapAt(standing);
        return gap === undefined ? [] : [{ ...of, partition: standing.partition, gap }];
      }),
    );
  }

  private async assess(
    readings: readonly BacklogReading[],
    counts: readonly OwnCount[],
  ): Promise<readonly Assessed[]> {
    const newGaps = new Map<string, NewGap[]>(readings.map(({ state }) => [state.uid, []]));
    for (const gap of await this.store.newGaps([...newGaps.keys()]))
      newGaps.get(gap.uid)!.push(gap);
    const now = this.clock.now().getTime();
    const { maxPending } = this.adapter;
    const checks = readings.map((reading, index) => {
      const { uid } = reading.state;
      const wait = this.watchedOf(reading)
        .map(({ topic, watch }) => watch.wait(this.sampler.retentionOf(topic), now))
        .reduce(longerWait);
      const found = newGaps.get(uid)!;
      const seen = {
        ...reading,
        subscription: reading.state,
        wait,
        maxPending,
        gaps: newsOf(found),
        now,
      };
      const assessed = assessHealth(seen, reading.stored?.assessment, this.limits);
      return { reading, seen, assessed, found, count: counts[index]! };
    });
    // A report names the count, also if the subscription was healthy until now.
    const open = checks.filter(({ assessed, count }) => assessed && !count.undelivered.isExact);
    const completed = await this.count.execute(
      open.map(({ reading }) => reading),
      'health',
    );
    for (const [index, check] of open.entries()) check.count = completed[index]!;
    return checks.map(({ reading, seen, assessed, found, count: { undelivered, topics } }) => {
      const change = assessed && changeOf(reading, assessed, found, now, undelivered);
      const figures = figuresOf(
        seen,
        (change ?? reading.stored)?.assessment.health,
        topics.reduce((sum, { estimate }) => sum + estimate, 0),
        reading.parts,
      );
      return { reading, change, figures };
    });
  }

  /** Nothing is read twice for a subscription that keeps up. */
  private isWorthCounting(reading: BacklogReading): boolean {
    return (
      isHeldUp(reading) ||
      this.watchedOf(reading).some(({ state, facts, watch }) => watch.needsCount(state, facts))
    );
  }

  private async report(changes: readonly Change[]): Promise<void> {
    if (changes.length === 0) return;
    const saved = await this.unitOfWork.runWithoutWaiting(async (tx) => {
      const uids = await this.store.save(tx.manager, changes);
      const own = changes.filter(({ uid }) => uids.has(uid));
      for (const { uid, report } of own) tx.publishEvent(this.reported, uid, report);
      return own;
    });
    for (const { state, report, gaps } of saved) this.signals.announce(state, report, gaps);
  }
}

/** The topic of a broken subscription is gone, even if a new one has its name. */
const hasPosition = ({ state, facts }: BacklogReading): boolean =>
  state.status !== 'broken' && !facts.isOnlyWatched;

const newsOf = (gaps: readonly NewGap[]) =>
  gaps.length === 0
    ? undefined
    : {
        reasons: [...new Set(gaps.map(({ reason }) => reason))],
        events: gaps.reduce((sum, { events }) => sum + events, 0),
      };

function changeOf(
  { state, facts: { failure, failureRate }, stored }: BacklogReading,
  { assessment, alerts }: NonNullable<ReturnType<typeof assessHealth>>,
  gaps: readonly NewGap[],
  now: number,
  undelivered: Undelivered,
): Change {
  const { uid } = state;
  // Receivers order reports by their time, and the clocks of processes differ.
  const at = new Date(Math.max(now, (stored?.at.getTime() ?? 0) + 1));
  const error = failure
    ? { code: failure.code, status: failure.status }
    : failureRate?.lastFailure?.error;
  const { health } = assessment;
  return {
    uid,
    version: (stored?.version ?? 0) + 1,
    at,
    assessment,
    state,
    report: { subscriptionUid: uid, at: at.toISOString(), health, alerts, error, undelivered },
    gaps: alerts.includes('gap') ? gaps : [],
  };
}

import { setImmediate as turn } from 'node:timers/promises';

import { promise } from '#engine/core/testing/ledger.js';
import { PARTITION } from '#engine/core/testing/store-model.js';
import { ReadEvent } from '#engine/runtime/read-event.js';
import { TOPIC_ID, type SimulatedEvent } from '#engine/runtime/testing/engine-simulation.js';
import type { WriteOutcome } from '#engine/runtime/testing/memory-store.js';
import type { Settlement, SettleResult } from '#model/deliveries/lease-shapes.js';
import type { FlowSettings } from '#model/subscriptions/flow-settings.js';
import type { JobOutcome } from '../../../domain/outcome.js';
import type { LeasingLane } from '../../core/leasing-lane.js';
import { eventsOf, runsOf, type LeasedEvent } from './leased-event.js';
import { MAX_ATTEMPTS, QueueModel } from './queue-model.js';
import { QueueSimulation } from './queue-simulation.js';

const LEASE_MS = 3_000;
const ACK = { verb: 'ack' } as const;

/** The settings of the queue. */
export interface RunOptions extends FlowSettings {
  readonly ordered: boolean;
  readonly priorities?: boolean;
  readonly concurrency: number;
  readonly maxLostLeases?: number | undefined;
  /** The rows that it may have beyond `concurrency`; default: as in production. */
  readonly maxPending?: number;
  /** See `LaneLimits.overflowWindow`; default: as in production. */
  readonly overflowWindow?: number;
  /** Whether its topic decodes; default: no. */
  readonly decodes?: boolean;
  /** With it, every ack has a result that names its lease. */
  readonly resultSeconds?: number | null;
  /** Whether each end must store an outcome; default: yes. */
  readonly hasOutcomes?: boolean;
}

/** Does each step with the real queue and with its model. A broken promise throws. */
export class QueueRun {
  readonly simulation: QueueSimulation;
  readonly model: QueueModel;
  /** By offset. */
  private readonly events: SimulatedEvent[] = [];
  private wantedType: string | null = null;
  private knowsFilter = true;
  private hasSwitched = false;
  private savedAt = 0;
  private soughtOffset = 0;

  constructor(private readonly options: RunOptions) {
    this.simulation = new QueueSimulation(
      {
        hasOutcomes: true,
        ...options,
        schedule: { backoffsMs: [], jitter: 0 },
        maxAttempts: MAX_ATTEMPTS,
        allowsPrefetch: true,
        maxPerSecond: null,
        leaseMs: LEASE_MS,
      },
      options.maxPending,
      options.overflowWindow,
    );
    this.simulation.registry.isUsed = options.decodes === true;
    this.model = new QueueModel(options.ordered || options.debounce != null);
    this.model.maxLostLeases = options.maxLostLeases;
    this.model.mayPass = options.priorities === true;
  }

  async publish(events: readonly SimulatedEvent[]): Promise<void> {
    for (const event of events) {
      const { key, tenant, type, delayMs, isUnique, joins, priority } = event;
      const isWanted = (this.wantedType ?? type) === type;
      this.model.publish({
        key: isUnique ? `${key} of ${type}${joins ? ', joining' : ''}` : key,
        isUnique,
        // A debounce replaces such a job like any other.
        joins: joins && !this.options.debounce,
        priority,
        tenant,
        isWanted,
        hasStaleFilter: !this.knowsFilter,
        firstDue: this.simulation.now + delayMs,
      });
      this.events.push({ id: String(this.events.length), ...event });
      this.simulation.publish(event);
    }
    await turn();
  }

  /** A client repeats an add, and Millrace is unsure, so it stores a copy. @param age 0: the newest */
  async addAgain(age: number): Promise<void> {
    const event = this.events.at(-1 - (age % this.events.length));
    if (event) await this.publish([event]);
  }

  async receive(
    maxEvents: number,
    signal?: AbortSignal,
    prefetch = 0,
  ): Promise<readonly LeasedEvent[]> {
    const { subscriber } = this.simulation.owner;
    const demand = { maxEvents, prefetch, maxBytes: 10_000, waitMs: 0, leaseMs: null };
    const runs = await this.withCheckpoints(subscriber.receive(demand, signal));
    for (const { event, offset } of runs.flatMap(({ events }) => events))
      promise(this.simulation.hasPresentForm(event), `${offset} came in the wrong form`);
    const given = eventsOf(runs);
    promise(given.length <= 1 || !given.some(({ alone }) => alone), 'a message did not come alone');
    const hasLast =
      !this.options.maxLostLeases &&
      given.some(({ deliveryCount }) => deliveryCount >= MAX_ATTEMPTS);
    promise(given.length <= maxEvents || !hasLast, 'a last delivery came with prefetch');
    this.noteSuperseded();
    for (const leased of given) {
      const lane = this.simulation.owner.subscriber.laneIn(PARTITION)?.lane as
        | LeasingLane
        | undefined;
      const lost = lane?.find({ topicId: TOPIC_ID, offset: leased.offset })?.expiredLeases ?? 0;
      this.model.received(leased, this.simulation.now, this.knowsFilter, lost);
    }
    const { length } = this.model.messages.filter(({ lease }) => lease && !lease.isResumed);
    promise(length <= this.options.concurrency, `${length} messages are leased`);
    this.checkConcurrency();
    return given;
  }

  /** Lets the queue read all that it can, and checks that the next job is the most urgent. */
  async receiveUrgent(): Promise<void> {
    const { simulation, options } = this;
    await this.fillShare(undefined);
    await this.setRegistry('up');
    await this.learnFilter();
    for (const _ of [1, 2]) await this.wait(1_100, null);
    const { subscriber } = simulation.owner;
    const { unreadFrom } = await this.withCheckpoints(subscriber.counts());
    const feedsUntil = subscriber.laneIn(PARTITION)?.lane.overflow.feedsUntil(Infinity);
    const seesAll = unreadFrom[0] === simulation.records.length && feedsUntil !== 0;
    const [job] = await this.receive(1);
    // Under a limit, a job keeps the slot that it has got before a more urgent one came.
    const isFree = !options.perKey && !options.perTenant && options.maxPending === undefined;
    if (job && seesAll && isFree && !this.hasSwitched)
      this.model.checkPriority(job, simulation.now);
  }

  async switchPriorities(): Promise<void> {
    const { simulation } = this;
    simulation.policy = { ...simulation.policy, priorities: !simulation.policy.priorities };
    this.hasSwitched = true;
    await this.learnFilter();
    simulation.owner.subscriber.update(simulation.state);
  }

  /** @param age 0: the newest receipt */
  settle(age: number, settlement: Settlement): Promise<void> {
    return this.settleMany([age], settlement);
  }

  /** One request settles several messages: whole runs, parts of runs, old and new ones. */
  async settleMany(ages: readonly number[], settlement: Settlement): Promise<void> {
    const chosen = ages.flatMap((age) => this.receiptOf(age) ?? []);
    // The model cannot tell which of two receipts of a message the owner applies first.
    const many = [...new Map(chosen.map((leased) => [leased.offset, leased])).values()];
    if (many.length === 0) return;
    const results = await this.send(many, settlement);
    promise(results.length === many.length, `${many.length} receipts got ${results.join()}`);
    for (const [index, leased] of many.entries())
      this.model.settled(leased, settlement, results[index], this.simulation.now);
    this.checkConcurrency();
  }

  /** Cancels a message in any state, with its copies. @param age 0: the newest message */
  async cancel(age: number): Promise<void> {
    const id = this.events.at(-1 - (age % this.events.length))?.id;
    for (const [offset, event] of this.events.entries())
      if (event.id === id) await this.cancelAt(offset);
  }

  private async cancelAt(offset: number): Promise<void> {
    const { messages } = this.model;
    if (!messages[offset]?.isWanted) return;
    const { owner, state } = this.simulation;
    const filterRevision = state.filters.at(-1)!.number;
    const { orderKey } = ReadEvent.of(this.simulation.records[offset]!);
    const isOpen = messages[offset].outcome === 'open';
    const uniqueOrderKey = messages[offset].isUnique && isOpen ? orderKey! : undefined;
    const message = { topicId: TOPIC_ID, partition: 0, offset, filterRevision, uniqueOrderKey };
    // Some jobs are cancelled by several callers at once. One of them ends it.
    const callers = offset % 2 === 0 && !uniqueOrderKey ? 3 : 1;
    const cancel = () => owner.subscriber.cancellations.apply(message);
    const all = await this.withCheckpoints(Promise.all(Array.from({ length: callers }, cancel)));
    const ends = all.filter((each) => each === 'cancelled');
    promise(ends.length <= 1, `${offset} was cancelled ${ends.length} times`);
    const result = ends[0] ?? all[0]!;
    this.noteSuperseded();
    // A unique job that was merged meanwhile stands for its successor.
    let last = offset;
    for (let by; typeof (by = this.simulation.store.model.earlyEnds.get(last)) === 'number';)
      last = by;
    const target = uniqueOrderKey && result !== 'absent' ? last : offset;
    this.model.cancelled(target, result, state.filters.length === 1);
  }

  /** An ack waits for a slow store. Another worker must not get the key's next message meanwhile. */
  async ackSlowly(age: number, outcome: WriteOutcome, crashes: boolean): Promise<void> {
    const leased = this.receiptOf(age);
    if (leased === undefined) return;
    const { store, owner } = this.simulation;
    await this.withCheckpoints(owner.subscriber.counts());
    let respond!: (outcome: WriteOutcome) => void;
    store.outcome = new Promise((resolve) => (respond = resolve));
    const acking = this.send([leased], ACK);
    await turn();
    // The ack has freed its slot among the outstanding messages.
    // With limits or unique jobs, a lease would wait for the store too.
    const stores = owner.subscriber.hasFlowControl || this.model.messages.some((m) => m.isUnique);
    if (this.options.concurrency > 100 && !stores) await this.receive(1, AbortSignal.timeout(2));
    respond(outcome);
    const [result] = await acking;
    store.outcome = 'stored';
    if (result === 'not-saved') this.model.doubt(leased);
    else this.model.settled(leased, ACK, result, this.simulation.now);
    await (crashes ? this.crash() : owner.save());
  }

  /** Time passes. The first checkpoint after it fails if there is an ack to come before the second. */
  async wait(ms: number, ackAge: number | null): Promise<void> {
    const { simulation } = this;
    simulation.now += ms;
    simulation.owner.subscriber.pump();
    this.model.expire(simulation.now, simulation.owner.subscriber.saves);
    await turn();
    if (ackAge === null || this.model.receipts.length === 0) await simulation.owner.save();
    else {
      simulation.store.outcome = 'failed';
      await simulation.owner.save();
      simulation.store.outcome = 'stored';
      await this.settle(ackAge, ACK);
    }
    this.savedAt = simulation.now;
  }

  /** Events, a new filter and checkpoints come before the response to a search for due rows. */
  async searchSlowly(events: readonly SimulatedEvent[], outcome: WriteOutcome): Promise<void> {
    const { store, owner } = this.simulation;
    let respond!: () => void;
    store.searching = new Promise((resolve) => (respond = resolve));
    await this.wait(3_000, null);
    await this.learnFilter();
    await this.publish(events);
    store.outcome = outcome;
    await owner.save();
    store.searching = undefined;
    respond();
    await owner.save();
    store.outcome = 'stored';
    await this.wait(600, null);
  }

  /** The lane and the subscriber sleep if they may. @param afterMs 11,000 ends the reading for workers */
  async sleep(afterMs: number): Promise<void> {
    await this.wait(afterMs, null);
    // A lane is idle only after its `done` rows are deleted, and a further checkpoint has seen that.
    for (const _ of [1, 2]) await this.simulation.owner.save();
    this.simulation.sleep();
  }

  /** Workers finish the messages that they can get, so that the lane can often sleep. */
  async finishAndSleep(afterMs: number): Promise<void> {
    await this.receive(100);
    await this.settleMany([...this.model.receipts.keys()].toReversed(), ACK);
    await this.sleep(afterMs);
  }

  async wake(): Promise<void> {
    this.simulation.owner.subscriber['all'].wake(PARTITION.partition);
  }

  /** From now on, they also try to sleep amid other steps: around each checkpoint and each query. */
  async sleepAtAnyMoment(): Promise<void> {
    const { simulation } = this;
    simulation.store.whileWriting = simulation.store.whileReading = () => {
      simulation.sleep();
      setImmediate(() => simulation.sleep());
    };
  }

  async crash(): Promise<void> {
    await this.simulation.kill();
    await this.takeOver(this.savedAt - 1_000);
  }

  /** Events come, and workers settle what they get. Then the store forgets these last commits. */
  async forget(events: readonly SimulatedEvent[], settlement: Settlement): Promise<void> {
    await this.learnFilter();
    await this.wait(0, null);
    const [failOver, takeBack] = [this.simulation.replicate(), this.model.replicate()];
    const { savedAt } = this;
    await this.publish(events);
    await this.settleMany([...(await this.receive(5)).keys()], settlement);
    // The floor passes a row only in the second checkpoint.
    for (const _ of [1, 2]) await this.wait(0, null);
    takeBack();
    await failOver();
    this.noteLostLeases(savedAt - 1_000);
  }

  async handOver(): Promise<void> {
    await this.simulation.owner.engine.onRevoked([PARTITION]);
    await this.simulation.kill();
    await this.takeOver(Infinity);
  }

  /** Another process acquires the partition. An `ok` of the former one, which runs on, must hold too. */
  async ackAtFormerOwner(age: number): Promise<void> {
    const former = this.simulation.owner;
    await this.takeOver(this.savedAt - 1_000);
    const leased = this.receiptOf(age);
    const [result] = await this.send(leased ? [leased] : [], ACK, former);
    if (result === 'done') this.model.settled(leased!, ACK, result, this.simulation.now);
    await this.simulation.kill(former);
  }

  async seek(position: number): Promise<void> {
    await this.learnFilter();
    const offset = position % (this.model.messages.length + 1);
    await this.simulation.seek(offset);
    this.model.seek(offset);
    this.soughtOffset = offset;
  }

  /** The owner learns of it later. */
  async changeFilter(type: string | null): Promise<void> {
    const { state, records } = this.simulation;
    const filter = type === null ? null : { exact: { type } };
    const revision = { number: state.filters.length + 1, from: { 0: records.length }, filter };
    this.simulation.state = { ...state, filters: [...state.filters, revision] };
    this.wantedType = type;
    this.knowsFilter = false;
  }

  async learnFilter(): Promise<void> {
    this.simulation.announce();
    this.knowsFilter = true;
  }

  /** See `EngineSimulation.fillShare`. */
  async fillShare(tenant: string | undefined): Promise<void> {
    this.simulation.fillShare(tenant);
  }

  /** The registry goes away or comes back. */
  async setRegistry(state: 'up' | 'down'): Promise<void> {
    this.simulation.registry.state = state;
  }

  /** Workers finish everything. No message may be missing, and none may come back after a crash. */
  async drain(): Promise<void> {
    this.simulation.fillShare();
    await this.setRegistry('up');
    await this.learnFilter();
    await this.crash();
    for (let idle = 0; idle < 3 || (idle < 50 && this.model.unfinished.length > 0); idle += 1) {
      await this.wait(LEASE_MS, null);
      await this.checkCount();
      for (const age of (await this.receive(100)).keys()) {
        await this.settle(age, ACK);
        idle = 0;
      }
    }
    promise(this.model.unfinished.length === 0, `${this.model.unfinished.join()} never came`);
    for (const [offset, { outcome }] of this.model.messages.entries()) {
      const row = this.simulation.store.model.row(TOPIC_ID, offset);
      promise(
        outcome !== 'dead' || (row?.state === 'dead' && row.record !== null),
        `the dead letter ${offset} is lost`,
      );
    }
    this.checkOutcomes();
  }

  /** Each message since the last seek has one outcome, which agrees with the rest of the store. */
  private checkOutcomes(): void {
    const { outcomes, earlyEnds, results } = this.simulation.store.model;
    if (!this.simulation.policy.hasOutcomes)
      return promise(outcomes.length === 0, 'it stored outcomes');
    const all = outcomes.map((text) => JSON.parse(text) as JobOutcome);
    for (const [offset, { isWanted, tenant }] of this.model.messages.entries()) {
      if (!isWanted) continue;
      const own = all.filter((each) => each.offset === offset);
      const isDead = this.simulation.store.model.row(TOPIC_ID, offset)?.state === 'dead';
      const end = isDead ? 'dead' : (earlyEnds.get(offset) ?? 'delivered');
      const expected = offset < this.soughtOffset ? '' : String(end);
      const ends = own.map((each) => each.end).join();
      promise(ends === expected, `${offset} has the outcomes [${ends}], not [${expected}]`);
      for (const { job, inLog, result, tenant: noted } of own) {
        const isOwn = job
          ? job.id === this.events[offset]!.id && job.tenant === tenant
          : inLog?.topicId === TOPIC_ID &&
            (noted === (tenant ?? null) ||
              (noted === undefined && (!tenant || end === 'delivered')));
        const json = end === 'delivered' ? results.get(offset)?.json : undefined;
        promise(
          isOwn && result?.json === json,
          `the outcome of ${offset} has a wrong job or result`,
        );
      }
    }
  }

  /** The model is unsure of acks without an `ok`, and of events that an outdated filter has seen. */
  private async checkCount(): Promise<void> {
    this.noteSuperseded();
    const { messages } = this.model;
    const stored = this.simulation.store.model;
    // The size of a queue's overflow is an estimate.
    if (stored.lane?.overflow !== undefined) return;
    // A dead letter is stored only after its record is loaded.
    const isUnsure = messages.map(
      ({ outcome, hasStaleFilter }, offset) =>
        outcome === 'unsure' ||
        (outcome === 'open' && hasStaleFilter) ||
        (outcome === 'dead' && stored.row(TOPIC_ID, offset)?.state !== 'dead'),
    );
    const least = this.model.unfinished.filter((offset) => !isUnsure[offset]).length;
    const most = least + isUnsure.filter(Boolean).length;
    const { events, isExact } = await this.simulation.undelivered();
    // Only a changed filter may make it "at least", and each row can then hide one event.
    const hidden = isExact ? 0 : stored.rows.size;
    promise(isExact || this.simulation.state.filters.length > 1, 'its count is not exact');
    promise(
      least - hidden <= events && events <= most,
      `it counts ${events}, not ${least} to ${most}`,
    );
  }

  /**
   * A request waits while a lane could read, and in rare states only the next checkpoint restarts its
   * reader. The simulation has no timer for checkpoints, and its clock stands still meanwhile.
   */
  private withCheckpoints<Result>(request: Promise<Result>): Promise<Result> {
    const timer = setInterval(() => void this.simulation.owner.save(), 500);
    return request.finally(() => clearInterval(timer));
  }

  private noteSuperseded(): void {
    for (const [offset, cause] of this.simulation.store.model.earlyEnds)
      if (cause !== 'cancelled') this.model.superseded(offset, cause);
  }

  private checkConcurrency(): void {
    const { perTenant, perKey } = this.options;
    const leased = this.model.messages.filter(({ lease }) => lease !== undefined);
    for (const { tenant, key } of leased) {
      const ofTenant = leased.filter((other) => other.tenant === tenant);
      const ofKey = ofTenant.filter((other) => other.key === key);
      promise(
        !tenant || ofTenant.length <= (perTenant?.concurrency ?? Infinity),
        `the tenant ${tenant} has ${ofTenant.length} leases`,
      );
      promise(
        !key || ofKey.length <= (perKey?.concurrency ?? Infinity),
        `the key ${key} has ${ofKey.length} leases`,
      );
    }
  }

  /** Settles, and checks the stored progress and results. Only the ack that ends a message writes one. */
  private async send(
    many: readonly LeasedEvent[],
    settlement: Settlement,
    { subscriber } = this.simulation.owner,
  ): Promise<readonly SettleResult[]> {
    const { model: stored } = this.simulation.store;
    const hasResults = settlement.verb === 'ack' && this.options.resultSeconds != null;
    const before = new Map(stored.results);
    const runs = runsOf(many).map((run) =>
      hasResults
        ? { ...run, results: run.offsets.map(() => ({ json: JSON.stringify(run.lease) })) }
        : run,
    );
    const verdicts = await subscriber.settle(runs, settlement);
    // A late ack may name a message that was superseded meanwhile. The model must learn that first.
    if (settlement.verb === 'ack') this.noteSuperseded();
    for (const [index, { name, offset }] of many.entries()) {
      const isDone = verdicts[index] === 'done';
      if (isDone && settlement.verb === 'extend' && settlement.progress !== undefined)
        promise(
          stored.row(TOPIC_ID, offset)?.progress === settlement.progress,
          `the progress of ${offset} is not stored`,
        );
      if (!hasResults || verdicts[index] === 'not-saved') continue;
      const { outcome, tenant = null, isWanted, isCancelling } = this.model.messages[offset]!;
      const result = stored.results.get(offset);
      // A lane does not track events that its filter excludes, so a repeated ack may count again.
      if (isDone && !isWanted) continue;
      // A cancelled message keeps no result, even if its worker finishes.
      if (!isDone || outcome === 'finished' || isCancelling)
        promise(result === before.get(offset), `a stale ack changed the result of ${offset}`);
      else if (isWanted) {
        const isOwn = outcome === 'unsure' || result?.json === JSON.stringify(name);
        promise(isOwn && result?.tenant === tenant, `the result of ${offset} is lost or wrong`);
      }
    }
    return verdicts;
  }

  private receiptOf(age: number): LeasedEvent | undefined {
    return this.model.receipts.at(-1 - (age % this.model.receipts.length));
  }

  private async takeOver(storedBefore: number): Promise<void> {
    const { model: stored } = this.simulation.store;
    for (const { state, record } of stored.rows.values()) {
      promise(state === 'dead' || record === null, 'a row contains a payload');
    }
    await this.simulation.takeOver();
    this.knowsFilter = true;
    this.noteLostLeases(storedBefore);
  }

  private noteLostLeases(storedBefore: number): void {
    const { model: stored } = this.simulation.store;
    const storesAll = this.simulation.owner.subscriber.hasFlowControl;
    this.model.crash(storesAll ? Infinity : storedBefore, ({ name, offset }) => {
      const row = stored.row(TOPIC_ID, offset);
      return row?.lease?.number === name.number && row.lease.ownerEpoch === name.ownerEpoch;
    });
  }
}

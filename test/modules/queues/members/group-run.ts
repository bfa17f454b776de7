/**
 * One partition, its consumer group, its queue, and the members that take turns to run it. The
 * members follow the client's real rules (`Partition`). A seed chooses each next step, so requests
 * arrive late or never, responses get lost, and processes die between any two steps.
 */
import type { Settlement } from '#model/deliveries/lease-shapes.js';
import {
  eventsOf,
  runsOf,
  type LeasedEvent,
} from '#modules/queues/leasing/runtime/testing/leased-event.js';
import { decodeMark, encodeMark } from '../../../../packages/client/src/kafka/mark.js';
import { Partition, type Run } from '../../../../packages/client/src/kafka/partition.js';
import { randomNumbers } from '../../../support/random-numbers.js';
import { LEASE_MS, MAX_ATTEMPTS, SimulatedQueue } from './simulated-queue.js';

const [FENCE_MS, AWAY_AFTER_MS, SESSION_MS, HANDLER_MS] = [5_000, 4_000, 10_000, 3_000];
const KEYS = ['a', 'b', 'c', 'd', undefined];

/** What may happen in a run. Deployments and failing handlers are part of all. */
export interface Conditions {
  /** Crashes, splits, outages, and requests that are late or lost. */
  readonly hasFaults?: boolean;
  /** The version without Millrace takes turns too, and the queue gets paused. */
  readonly hasOldVersion?: boolean;
  /** Resets with Kafka's tools, and replays in Millrace. */
  readonly hasReplays?: boolean;
  /** The service has `autoCommit: false`, and loses what it has not flushed. */
  readonly buffers?: boolean;
  /** The group's commits expire, and the service starts at the log's end then. */
  readonly losesCommits?: boolean;
}

/** A promise does not hold. */
export class Broken extends Error {}

interface Job {
  readonly event: LeasedEvent;
  readonly since: number;
}

interface Member {
  readonly partition: Partition;
  readonly generation: number;
  jobs: Job[];
  readonly running: Map<Run, { readonly job: Job | undefined; readonly endsAt: number }>;
  /** Its requests that have not ended, by kind. */
  readonly asking: Set<'heartbeat' | 'commit' | 'receive'>;
  buffer: number[];
  unsettled: number;
  failsSince?: number | undefined;
  lacksMillrace?: boolean;
  /** Since when it is dead, or cannot reach Kafka. */
  goneSince?: number;
  isDead?: boolean;
  isLeaving?: boolean;
  knowsPause: boolean;
}

export class GroupRun {
  readonly queue = new SimulatedQueue();
  /** How many records have succeeded more than once. */
  repeats = 0;
  readonly steps: string[] = [];
  private readonly random: () => number;
  private readonly keys: (string | undefined)[] = [];
  private readonly bad = new Set<number>();
  /** The records that have succeeded, or that a reset has passed. */
  private readonly handled = new Set<number>();
  /** The records that must still run, or run again. */
  private readonly owed = new Set<number>();
  private readonly lastOfKey = new Map<string | undefined, number>();
  private readonly failures = new Map<number, number>();
  private commit = { offset: 0, metadata: null as string | null, knowsPause: false };
  private generation = 0;
  private members: Member[] = [];
  /** Requests and responses on their way. Each arrives, or gets lost. */
  private flying: { arrive(): unknown; lose(): void }[] = [];
  private isCalm = false;
  private lastMove: (() => unknown) | undefined;

  constructor(
    seed: number,
    private readonly conditions: Conditions,
  ) {
    this.random = randomNumbers(seed);
  }

  /** Takes random steps, then ends all faults and lets the work finish. @throws Broken */
  async run(steps: number): Promise<void> {
    await this.queue.takeOver();
    try {
      for (let step = 0; step < steps; step += 1) await this.step();
      await this.calmDown();
    } finally {
      await this.queue.kill();
    }
  }

  private get now(): number {
    return this.queue.now;
  }

  private get owner(): Member | undefined {
    return this.members.find(({ generation }) => generation === this.generation);
  }

  private get hasFaults(): boolean {
    return this.conditions.hasFaults === true && !this.isCalm;
  }

  private chance(share: number): boolean {
    return this.random() < share;
  }

  private below(count: number): number {
    return Math.floor(this.random() * count);
  }

  private note(step: string): void {
    this.steps.push(`${this.now - 1_000_000} ${step}`);
  }

  private require(holds: boolean, fault: string): void {
    if (!holds) throw new Broken(`${fault}, after:\n${this.steps.slice(-60).join('\n')}`);
  }

  private isFinished(offset: number): boolean {
    return this.handled.has(offset) || this.queue.isDead(offset);
  }

  private async step(): Promise<void> {
    if (!this.isCalm) await this.disturb();
    if (this.owner === undefined) this.assign();
    for (const member of this.members) if (!member.isDead) this.act(member);
    for (let left = this.flying.length; left > 0; left -= 1) {
      if (this.hasFaults && this.chance(0.3)) continue;
      const [message] = this.flying.splice(this.hasFaults ? this.below(this.flying.length) : 0, 1);
      if (this.hasFaults && this.chance(0.03)) message!.lose();
      else await message!.arrive();
    }
    if (this.chance(0.5)) await this.queue.work();
    this.queue.now += this.below(this.isCalm ? 1_000 : 300);
    if (this.now - (this.owner?.goneSince ?? this.now) > SESSION_MS) this.leave();
  }

  private async disturb(): Promise<void> {
    const { hasFaults, hasOldVersion, hasReplays } = this.conditions;
    const { owner, queue } = this;
    if (this.chance(0.15)) this.publish();
    if (owner && this.chance(0.01)) {
      this.note('deployment');
      owner.isLeaving = true;
      owner.partition.close();
    }
    if (hasReplays && queue.hasMember && this.chance(0.004)) {
      const offset = this.below(Math.min(this.commit.offset, owner?.partition.offset ?? 0) + 1);
      this.note(`replay from ${offset}`);
      queue.want(offset);
      for (let passed = 0; passed < offset; passed += 1) this.owed.delete(passed);
      this.oweFrom(offset);
      // This is the worst moment for an old move to arrive, and chance alone would seldom find it.
      if (hasFaults && this.lastMove) this.delay(this.lastMove, this.now + this.below(1_500));
    }
    if (hasOldVersion && this.chance(queue.state.status === 'active' ? 0.004 : 0.015))
      this.setStatus(queue.state.status === 'active' ? 'paused' : 'active');
    if (!hasFaults || owner === undefined) return;
    if (this.chance(owner.lacksMillrace ? 0.015 : 0.01)) {
      owner.lacksMillrace = !owner.lacksMillrace;
      this.note(owner.lacksMillrace ? 'Millrace is away' : 'Millrace is back');
    }
    if (owner.goneSince === undefined && this.chance(0.006)) {
      owner.goneSince = this.now;
      owner.isDead = this.chance(0.5);
      this.note(owner.isDead ? 'the member dies' : 'the member loses Kafka');
      if (owner.isDead) owner.running.clear();
    }
    if (this.chance(0.004)) {
      this.note('Millrace restarts');
      await queue.kill();
      // A restart outlasts the handlers and their leases. Lost leases have tests of their own.
      for (const member of this.members) this.dropJobs(member);
      await queue.takeOver();
    }
  }

  private publish(): void {
    const [offset, key] = [this.keys.length, KEYS[this.below(KEYS.length)]];
    this.keys.push(key);
    this.owed.add(offset);
    if (this.chance(0.05)) this.bad.add(offset);
    this.queue.publish({ key, type: 'a', delayMs: 0, bytes: 10 });
  }

  private setStatus(status: 'active' | 'paused'): void {
    this.note(status);
    this.queue.state = { ...this.queue.state, status, since: new Date(this.now).toISOString() };
    this.queue.announce();
  }

  private oweFrom(first: number): void {
    for (let offset = first; offset < this.keys.length; offset += 1) {
      this.owed.add(offset);
      this.failures.delete(offset);
    }
  }

  // The group

  private leave(): void {
    this.generation += 1;
    this.members = this.members.filter((each) => each.goneSince && !each.isDead).slice(-1);
  }

  /** Gives the partition to a new member. Before that, others may use the empty group. */
  private assign(): void {
    const { hasOldVersion, hasReplays, losesCommits, buffers } = this.conditions;
    if (!this.isCalm && hasOldVersion && this.chance(0.4)) this.runOldVersion();
    if (!this.isCalm && hasReplays && this.chance(0.3)) this.reset();
    if (!this.isCalm && losesCommits && this.chance(0.5))
      this.commit = { offset: -1, metadata: null, knowsPause: false };
    const { offset: committed, metadata, knowsPause } = this.commit;
    const end = this.keys.length;
    const partition = new Partition(
      { partition: 0, committed, metadata, start: 0, end, highWatermark: end },
      {
        fromBeginning: false,
        autoCommit: !buffers,
        mustWait: false,
        fenceMs: FENCE_MS,
        onPassed() {},
      },
    );
    const lacksMillrace = this.hasFaults && this.chance(0.3);
    this.note(
      `member ${this.generation} starts at ${committed} "${metadata}"${lacksMillrace ? ' alone' : ''}`,
    );
    const empty = {
      jobs: [],
      running: new Map(),
      asking: new Set<never>(),
      buffer: [],
      unsettled: 0,
    };
    this.members.push({
      partition,
      generation: this.generation,
      knowsPause,
      lacksMillrace,
      ...empty,
    });
  }

  private runOldVersion(): void {
    let { offset } = this.commit;
    for (let left = this.below(12); left > 0 && offset < this.keys.length; left -= 1) {
      if (this.bad.has(offset) && this.chance(0.5)) break;
      this.begin(offset, 'the old version');
      this.succeed(offset);
      offset += 1;
      this.accept({ offset, metadata: null, knowsPause: false });
    }
  }

  private reset(): void {
    const offset = this.below(this.keys.length + 1);
    this.note(`reset to ${offset}`);
    this.commit = { offset, metadata: null, knowsPause: false };
    for (let passed = 0; passed < offset; passed += 1) {
      this.handled.add(passed);
      this.owed.delete(passed);
    }
    // A replay that no member has taken up yet wins over the reset.
    if (!this.queue.isSought) this.oweFrom(offset);
    this.lastOfKey.clear();
  }

  private accept(commit: GroupRun['commit']): void {
    this.commit = commit;
    if (this.conditions.losesCommits) return;
    const skipped = this.keys.findIndex((_, at) => at < commit.offset && !this.isFinished(at));
    this.require(skipped < 0, `skip: the commit of ${commit.offset} passes ${skipped}`);
  }

  // A member

  private act(member: Member): void {
    const { partition, asking, running } = member;
    for (const [run, { endsAt }] of running) if (this.now >= endsAt) this.end(member, run);
    if (member.buffer.length > 0 && this.chance(0.1)) this.flush(member);
    const source = partition.sourceAt(this.now);
    if (source !== 'queue') this.release(member);
    const isDrained = member.isLeaving && running.size === 0 && member.unsettled === 0;
    if (isDrained && asking.size === 0) return this.finish(member);
    if (isDrained) return;
    if (!asking.has('commit') && (partition.awaitsCommit || this.chance(0.3)))
      this.sendCommit(member);
    if (!asking.has('heartbeat') && (partition.awaitsHeartbeat || this.chance(0.2)))
      this.sendHeartbeat(member);
    if (source === 'queue') this.takeJobs(member);
    const { offset } = partition;
    if (source === 'kafka' && running.size === 0 && offset < this.keys.length) {
      this.require(!member.knowsPause, `pause: ${offset} comes from Kafka`);
      this.start(member, offset, undefined);
    }
  }

  /** The last heartbeat, the last commit, and the end of the session. */
  private finish(member: Member): void {
    member.asking.add('receive');
    const leave = () => {
      if (member === this.owner && member.goneSince === undefined) this.leave();
    };
    this.sendHeartbeat(member, () => this.sendCommit(member, leave));
  }

  /** Sends a request. One that its sender has given up may still arrive. */
  private ask<Answer>(
    member: Member,
    to: 'Kafka' | 'Millrace',
    execute: () => Answer | Promise<Answer>,
    then: (answer: Answer | undefined) => void,
  ): void {
    const isCut = () => (to === 'Kafka' ? member.goneSince !== undefined : member.lacksMillrace);
    const answer = (given?: Answer) => member.isDead || then(isCut() ? undefined : given);
    const lose = () => {
      if (to === 'Millrace' && this.chance(0.5)) this.delay(execute);
      answer();
    };
    const arrive = async () => {
      const given = await execute();
      this.flying.push({ arrive: () => answer(given), lose: () => answer() });
    };
    this.flying.push(isCut() ? { arrive: () => answer(), lose } : { arrive, lose });
  }

  private delay(execute: () => unknown, until = this.now + this.below(20_000)): void {
    const arrive = () =>
      this.now < until && !this.isCalm ? this.delay(execute, until) : execute();
    this.flying.push({ arrive, lose() {} });
  }

  private sendCommit(member: Member, next?: () => void): void {
    const commit = member.partition.commit(this.now);
    const { knowsPause } = member;
    const mark = commit.mark!;
    const metadata = encodeMark(mark, this.chance(0.1) ? 8 : undefined);
    const execute = () => {
      if (member !== this.owner) return false;
      if (metadata !== this.commit.metadata)
        this.note(`commit ${JSON.stringify(decodeMark(mark.offset, metadata))}`);
      this.accept({ offset: mark.offset, metadata, knowsPause });
      return true;
    };
    member.asking.add('commit');
    this.ask(member, 'Kafka', execute, (isAccepted) => {
      member.asking.delete('commit');
      if (isAccepted) member.partition.committed(commit);
      next?.();
    });
  }

  private sendHeartbeat(member: Member, next?: () => void): void {
    const { partition } = member;
    const [report, sentAt] = [partition.report(this.now), this.now];
    const execute = () => {
      if (report.move)
        this.note(`move ${JSON.stringify(report.move)} in epoch ${this.queue.epoch}`);
      return this.queue.heartbeat(report);
    };
    if (report.move) this.lastMove = execute;
    member.asking.add('heartbeat');
    this.ask(member, 'Millrace', execute, (heartbeat) => {
      member.asking.delete('heartbeat');
      member.failsSince = heartbeat ? undefined : (member.failsSince ?? sentAt);
      if (heartbeat) {
        member.knowsPause = heartbeat.reasonToWait !== null;
        partition.answered(heartbeat as never, heartbeat.partitions[0] as never, report);
      } else partition.failed(this.now - member.failsSince! >= AWAY_AFTER_MS ? 'away' : undefined);
      next?.();
    });
  }

  private takeJobs(member: Member): void {
    const { partition, asking, running } = member;
    const job = running.size < 3 ? member.jobs.shift() : undefined;
    if (job && this.now - job.since < LEASE_MS / 2) this.start(member, job.event.offset, job);
    if (asking.has('receive') || member.jobs.length > 0) return;
    const [{ epoch }, since, owner] = [partition, this.now, this.queue.owner];
    const demand = {
      maxEvents: 3,
      maxBytes: 10_000,
      waitMs: 0,
      leaseMs: null,
      partitions: { 0: epoch },
    };
    asking.add('receive');
    this.ask(
      member,
      'Millrace',
      () => this.queue.owner.subscriber.receive(demand),
      (runs) => {
        asking.delete('receive');
        if (epoch === partition.epoch && owner === this.queue.owner)
          member.jobs.push(...eventsOf(runs ?? []).map((event) => ({ event, since })));
      },
    );
  }

  private release(member: Member): void {
    for (const job of member.jobs.splice(0)) this.settle(member, job, { verb: 'release' });
  }

  private dropJobs(member: Member): void {
    for (const [run, { job }] of member.running) if (job) this.end(member, run);
    member.jobs = [];
  }

  private settle(member: Member, { event }: Job, settlement: Settlement): void {
    const execute = async () => {
      const settling = this.queue.owner.subscriber.settle(runsOf([event]), settlement);
      await this.queue.owner.save();
      const result = await settling;
      this.note(`${settlement.verb} ${event.offset}: ${JSON.stringify(result)}`);
      if (settlement.verb !== 'nack' || result[0] !== 'done') return;
      const failures = (this.failures.get(event.offset) ?? 0) + 1;
      this.failures.set(event.offset, failures);
      const isCounted = !this.conditions.hasReplays && failures > MAX_ATTEMPTS;
      this.require(!isCounted, `attempts: ${event.offset} has failed ${failures} times`);
    };
    member.unsettled += 1;
    this.ask(member, 'Millrace', execute, () => (member.unsettled -= 1));
  }

  // The handler

  private start(member: Member, offset: number, job: Job | undefined): void {
    const key = this.keys[offset];
    const run = member.partition.begin(offset, key === undefined ? null : Buffer.from(key));
    if (run === undefined) return job && this.settle(member, job, { verb: 'ack' });
    this.begin(offset, `member ${member.generation} from ${run.source}`);
    member.running.set(run, { job, endsAt: this.now + (this.chance(0.1) ? HANDLER_MS : 0) });
  }

  private begin(offset: number, by: string): void {
    const { buffers, losesCommits } = this.conditions;
    const key = this.keys[offset];
    this.note(`${by} begins ${offset} of ${key}`);
    const runs = this.members.flatMap(({ running }) => [...running.keys()]);
    const other = runs.find((run) => this.keys[run.offset] === key);
    this.require(other === undefined, `overlap: ${offset} runs beside ${other?.offset}`);
    if (buffers || losesCommits) return;
    const earlier = this.keys.findIndex(
      (each, at) => at < offset && each === key && !this.isFinished(at),
    );
    this.require(earlier < 0, `order: ${offset} runs before ${earlier}`);
  }

  private end(member: Member, run: Run): void {
    const { offset } = run;
    const { job } = member.running.get(run)!;
    member.running.delete(run);
    const succeeds = !this.bad.has(offset) || this.isCalm || (!job && this.chance(0.05));
    if (succeeds && this.conditions.buffers) member.buffer.push(offset);
    else if (succeeds) this.succeed(offset);
    member.partition.end(run, succeeds);
    if (job) this.settle(member, job, succeeds ? { verb: 'ack' } : { verb: 'nack', delayMs: null });
  }

  private flush(member: Member): void {
    this.note(`flush ${member.buffer.join()}`);
    for (const offset of member.buffer) this.succeed(offset);
    member.partition.serviceCommitted(Math.max(...member.buffer.splice(0)) + 1);
  }

  private succeed(offset: number): void {
    if (this.handled.has(offset)) this.repeats += 1;
    this.handled.add(offset);
    this.owed.delete(offset);
    // A record that comes again after a success is a repeat, and has all of its attempts.
    this.failures.delete(offset);
    if (!this.bad.has(offset)) this.lastOfKey.set(this.keys[offset], offset);
  }

  private async calmDown(): Promise<void> {
    this.isCalm = true;
    this.note('calm');
    if (this.queue.state.status === 'paused') this.setStatus('active');
    for (const member of this.members) member.lacksMillrace = false;
    const lost = () => [...this.owed].filter((offset) => !this.queue.isDead(offset));
    // A service that buffers commits only when it gets a record.
    const isCommitted = () => this.conditions.buffers || this.commit.offset === this.keys.length;
    const isIdle = () =>
      this.owner?.partition.sourceAt(this.now) === 'queue' &&
      this.owner.partition.offset === this.keys.length;
    for (let step = 0, idle = 0; step < 3_000 && idle < 20; step += 1) {
      await this.step();
      idle = lost().length === 0 && isCommitted() && isIdle() ? idle + 1 : 0;
    }
    this.require(lost().length === 0, `lost: ${lost().join()} never ran`);
    this.require(isCommitted() && isIdle(), `stuck: the commit stays at ${this.commit.offset}`);
    if (this.conditions.buffers || this.conditions.losesCommits) return;
    for (const [key, last] of this.lastOfKey) {
      const newest = this.keys.findLastIndex((each, at) => each === key && !this.bad.has(at));
      this.require(last === newest, `order: the key ${key} ends on ${last}, not on ${newest}`);
    }
  }
}

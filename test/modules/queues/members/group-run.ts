/**
 * One partition, its consumer group, its queue, and the members that take turns to run it. They are
 * the client's real `Member`, with its readers and workers, on a fake session and a virtual clock. A
 * seed chooses each next step, so requests arrive late or never, responses get lost, and processes
 * die between any two steps. While the partition changes its source, such faults come far more often.
 */
import type { Settlement } from '#model/deliveries/lease-shapes.js';
import { MillraceError } from '../../../../packages/client/src/errors.js';
import type { Call } from '../../../../packages/client/src/http/connection.js';
import { FetchBudget } from '../../../../packages/client/src/kafka/fetch-budget.js';
import { decodeHandover } from '../../../../packages/client/src/kafka/handover.js';
import { Member } from '../../../../packages/client/src/kafka/member.js';
import { jobOf } from '../../../../packages/client/src/kafka/payload.js';
import type { KafkaMessage, Session } from '../../../../packages/client/src/kafka/session.js';
import { TopicQueue } from '../../../../packages/client/src/kafka/topic-queue.js';
import { sleep } from '../../../../packages/client/src/signals.js';
import { RejectMessage } from '../../../../packages/client/src/work/handler.js';
import { Runner } from '../../../../packages/client/src/work/runner.js';
import { randomNumbers } from '../../../support/random-numbers.js';
import { FakeRoutes, type Body } from './fake-routes.js';
import { FakeSession, type FakeKafka } from './fake-session.js';
import { MAX_ATTEMPTS, MAX_LOST_LEASES, SimulatedQueue } from './simulated-queue.js';
import { VirtualTime } from './virtual-time.js';
import { Isolation } from '../../../../packages/client/src/work/isolation.js';

const [FENCE_MS, SESSION_MS, HANDLER_MS, RESTART_MS] = [5_000, 10_000, 3_000, 7_000];
const KEYS = ['a', 'b', 'c', 'd', undefined];
const NAME = { topic: 'orders', partition: 0 };
/** How much more likely a fault or a deployment is while the partition has no source. */
const IN_A_SWITCH = 8;

/** What may happen in a run. */
export interface Conditions {
  /** No handler fails. */
  readonly isHealthy?: boolean;
  /** All handlers take their time, and most switches meet a deployment or a fault. */
  readonly isHectic?: boolean;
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
  /** Some records kill their process. */
  readonly hasKillers?: boolean;
  /** Members read Kafka only in outages, as with Confluent's client. */
  readonly staysOnQueue?: boolean;
  /** Every second member ends its marks as 0.5.0 did, and stays on the queue. */
  readonly hasFormerRelease?: boolean;
  /** The service has `eachBatch`. It stores a batch whole or, in some runs, resolves each record. */
  readonly takesBatches?: boolean;
}

/** What a run has counted. */
export interface Tally {
  /** Records that have succeeded more than once. */
  repeats: number;
  fromKafka: number;
  fromQueue: number;
  /** Changes from one source to the other. */
  switches: number;
  /** The calls of `eachBatch`. */
  batches: number;
}

/** A promise does not hold. */
export class Broken extends Error {}

/** What a record's handler does. `bad` fails until the run calms down. */
type Kind = 'good' | 'fails once' | 'fails twice' | 'bad' | 'rejects' | 'kills';

const FAILING_RUNS = {
  good: 0,
  kills: 0,
  'fails once': 1,
  'fails twice': 2,
  bad: Infinity,
  rejects: Infinity,
};

interface Process {
  readonly member: Member;
  readonly session: FakeSession;
  readonly isFormerRelease: boolean;
  /** The offsets whose handlers run. */
  readonly running: Set<number>;
  /** How often each offset has failed here. */
  readonly failures: Map<number, number>;
  buffer: number[];
  lacksMillrace: boolean;
  /** Since when it is dead, or cannot reach Kafka. */
  goneSince?: number;
  isDead?: boolean;
  isLeaving?: boolean;
  knowsPause: boolean;
}

const never = new Promise<never>(() => {});
const noAnswer = () => new MillraceError('CLIENT.CONNECTION_FAILED', 'Lost.', { transient: true });

export class GroupRun implements FakeKafka {
  readonly topic = NAME.topic;
  readonly records: KafkaMessage[] = [];
  generation = 0;
  readonly queue: SimulatedQueue;
  readonly tally: Tally = { repeats: 0, fromKafka: 0, fromQueue: 0, switches: 0, batches: 0 };
  private readonly steps: string[] = [];
  private readonly random: () => number;
  private readonly time = new VirtualTime(() => this.now);
  private readonly routes: FakeRoutes;
  private readonly keys: (string | undefined)[] = [];
  private readonly kinds: Kind[] = [];
  /** The records that have succeeded, or that a reset has passed. */
  private readonly handled = new Set<number>();
  /** The records that must still run, or run again. */
  private readonly owed = new Set<number>();
  private readonly lastOfKey = new Map<string | undefined, number>();
  private readonly runs = new Map<number, number>();
  private readonly nacks = new Map<number, number>();
  private stored: FakeKafka['commit'] = { offset: 0, metadata: null };
  private commitKnowsPause = false;
  private processes: Process[] = [];
  /** Requests on their way, and responses on theirs. Each arrives, or gets lost. */
  private readonly requests: { arrive(): unknown; lose(): void }[] = [];
  private readonly responses: { arrive(): unknown; lose(): void }[] = [];
  private isCalm = false;
  private downUntil = 0;
  private lastSource: string | undefined;
  private lastMove: (() => unknown) | undefined;
  private readonly succeededOnKafka = new Set<number>();
  /** The acks of those records, which have succeeded too late for a move. */
  private lateAcks = 0;
  private broken: Broken | undefined;
  /** These differ from run to run. */
  private readonly concurrency: number;
  private readonly troubleShare: number;
  private readonly resolvesEach: boolean;

  constructor(
    seed: number,
    private readonly conditions: Conditions,
  ) {
    this.random = randomNumbers(seed);
    this.concurrency = conditions.isHectic ? 4 : [1, 3, 3][this.below(3)]!;
    this.troubleShare = conditions.isHealthy ? 0 : [0.02, 0.04, 0.15][this.below(3)]!;
    const backoffsMs = [[1_000], [1_000], [1_000, 70_000], [4_000]][this.below(4)]!;
    this.queue = new SimulatedQueue(backoffsMs, conditions.hasKillers ? MAX_LOST_LEASES : 1_000);
    this.resolvesEach = conditions.takesBatches === true && this.chance(0.5);
    this.routes = new FakeRoutes(this.queue, (...settled) => this.onSettled(...settled));
  }

  /** Takes random steps, then ends all faults and lets the work finish. @throws Broken */
  async run(steps: number): Promise<void> {
    await this.queue.takeOver();
    const restore = this.time.install(this.random);
    try {
      for (let step = 0; step < steps; step += 1) await this.step();
      await this.calmDown();
    } finally {
      for (const each of this.processes) each.isDead = true;
      restore();
      await this.queue.kill();
    }
  }

  get commit(): FakeKafka['commit'] {
    return this.stored;
  }

  /** Takes a member's commit. */
  set commit({ offset, metadata }: FakeKafka['commit']) {
    const { owner } = this;
    if (owner?.isFormerRelease) metadata = metadata && metadata.replace(/[^ ]*$/, '#');
    if (metadata !== this.stored.metadata)
      this.note(`commit ${JSON.stringify(decodeHandover(offset, metadata))}`);
    this.accept(offset, metadata);
  }

  private get now(): number {
    return this.queue.now;
  }

  private get owner(): Process | undefined {
    return this.processes.find(({ session }) => session.generation === this.generation);
  }

  private get source(): string | undefined {
    return this.owner?.member.partitionOf(NAME)?.sourceAt(this.now);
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

  /** It does not throw, because the client would take that for a failure of its handler. */
  private require(holds: boolean, fault: string): void {
    if (!holds) this.broken ??= new Broken(`${fault}, after:\n${this.steps.slice(-70).join('\n')}`);
  }

  private isFinished(offset: number): boolean {
    return this.handled.has(offset) || this.queue.isDead(offset);
  }

  private async step(): Promise<void> {
    await this.time.run(() => {
      if (!this.isCalm) this.disturb();
      if (this.owner === undefined) this.assign();
      for (const each of this.processes) this.act(each);
      for (const response of this.arriving(this.responses)) response.arrive();
    });
    if (this.downUntil === Infinity) await this.restart();
    for (const request of this.arriving(this.requests)) await request.arrive();
    if (this.chance(0.5)) await this.queue.work();
    this.queue.now += this.below(this.isCalm ? 400 : 160);
    if (this.now - (this.owner?.goneSince ?? this.now) > SESSION_MS) this.leave();
    if (this.broken) throw this.broken;
  }

  /** Takes the messages that arrive in this step, and loses some. */
  private *arriving(flying: GroupRun['requests']) {
    for (let left = flying.length; left > 0; left -= 1) {
      if (this.hasFaults && this.chance(0.3)) continue;
      const [message] = flying.splice(this.hasFaults ? this.below(left) : 0, 1);
      if (this.hasFaults && this.chance(0.02)) message!.lose();
      else yield message!;
    }
  }

  private disturb(): void {
    const { hasFaults, hasOldVersion, hasReplays } = this.conditions;
    const { owner, queue } = this;
    const isSwitching = !this.source && owner?.goneSince === undefined && !owner?.lacksMillrace;
    const factor = (isSwitching ? IN_A_SWITCH : 1) * (this.conditions.isHectic ? 2 : 1);
    const happens = (share: number) => this.chance(share * factor);
    if (this.chance(0.06)) for (let left = 1 + this.below(3); left > 0; left -= 1) this.publish();
    if (owner && !owner.isLeaving && happens(0.003)) void this.deploy(owner);
    if (hasReplays && queue.hasMember && happens(0.0015)) {
      const own = owner?.member.partitionOf(NAME)?.offset ?? 0;
      const offset = this.below(Math.min(this.stored.offset, own) + 1);
      this.note(`replay from ${offset}`);
      queue.want(offset);
      for (let passed = 0; passed < offset; passed += 1) this.owed.delete(passed);
      this.oweFrom(offset);
      // This is the worst moment for an old move to arrive, and chance alone would seldom find it.
      if (hasFaults && this.lastMove) this.delay(this.lastMove, this.now + this.below(1_500));
    }
    if (hasOldVersion && this.chance(queue.state.status === 'active' ? 0.002 : 0.008))
      this.setStatus(queue.state.status === 'active' ? 'paused' : 'active');
    if (owner && this.chance(owner.session.paused ? 0.1 : 0.001)) {
      owner.session.paused = !owner.session.paused;
      owner.member.update();
    }
    if (!hasFaults || owner === undefined) return;
    if (owner.lacksMillrace ? this.chance(0.008) : happens(0.002)) {
      owner.lacksMillrace = !owner.lacksMillrace;
      this.note(owner.lacksMillrace ? 'Millrace is away' : 'Millrace is back');
    }
    if (owner.goneSince === undefined && happens(0.001)) this.cutOff(owner, this.chance(0.5));
    // A restart outlasts the handlers and their leases. Lost leases have tests of their own.
    if (happens(0.0004)) this.downUntil = Infinity;
  }

  private async restart(): Promise<void> {
    this.note('Millrace restarts');
    this.downUntil = this.now + RESTART_MS;
    await this.queue.kill();
    await this.queue.takeOver();
  }

  private async deploy(process: Process): Promise<void> {
    this.note('deployment');
    process.isLeaving = true;
    await process.member.revoke(Infinity);
    if (process === this.owner && process.goneSince === undefined) this.leave();
  }

  private cutOff(process: Process, isDead: boolean): void {
    this.note(isDead ? 'the member dies' : 'the member loses Kafka');
    process.goneSince = this.now;
    process.isDead = isDead;
    if (isDead) process.running.clear();
  }

  private publish(): void {
    const [offset, key] = [this.keys.length, KEYS[this.below(KEYS.length)]];
    const troubles: Kind[] = ['fails once', 'fails once', 'fails twice', 'bad', 'rejects'];
    const kind = this.chance(this.troubleShare) ? troubles[this.below(troubles.length)]! : 'good';
    this.keys.push(key);
    this.kinds.push(this.conditions.hasKillers && this.chance(0.02) ? 'kills' : kind);
    this.owed.add(offset);
    const bytes = key === undefined ? null : Buffer.from(key);
    this.records.push({ offset: String(offset), timestamp: '0', key: bytes, value: null });
    this.queue.publish({ key, type: 'a', delayMs: 0, bytes: 10 });
  }

  private setStatus(status: 'active' | 'paused'): void {
    this.note(status);
    this.queue.state = { ...this.queue.state, status, since: new Date(this.now).toISOString() };
    this.queue.announce();
  }

  private oweFrom(first: number): void {
    for (let offset = first; offset < this.keys.length; offset += 1) this.owed.add(offset);
  }

  // The group

  private leave(): void {
    this.generation += 1;
    const survivor = this.processes.findLast((each) => each.goneSince && !each.isDead);
    for (const each of this.processes) each.isDead ||= each !== survivor;
    this.processes = survivor ? [survivor] : [];
  }

  /** Gives the partition to a new member. Before that, others may use the empty group. */
  private assign(): void {
    const { hasOldVersion, hasReplays, losesCommits } = this.conditions;
    if (!this.isCalm && hasOldVersion && this.chance(0.4)) this.runOldVersion();
    if (!this.isCalm && hasReplays && this.chance(0.3)) this.reset();
    if (!this.isCalm && losesCommits && this.chance(0.5)) this.accept(-1, null);
    const process = this.startProcess();
    const { offset, metadata } = this.stored;
    const alone = process.lacksMillrace ? ' alone' : '';
    this.note(`member ${this.generation} starts at ${offset} "${metadata}"${alone}`);
    this.processes.push(process);
    process.member.assign(process.session);
  }

  private runOldVersion(): void {
    let { offset } = this.stored;
    for (let left = this.below(12); left > 0 && offset < this.keys.length; left -= 1) {
      if (this.kinds[offset] !== 'good' && this.chance(0.5)) break;
      this.begin(offset, 'the old version');
      this.succeed(offset);
      this.accept((offset += 1), null);
    }
  }

  private reset(): void {
    const offset = this.below(this.keys.length + 1);
    this.note(`reset to ${offset}`);
    for (let passed = 0; passed < offset; passed += 1) {
      this.handled.add(passed);
      this.owed.delete(passed);
    }
    this.accept(offset, null);
    // A replay that no member has taken up yet wins over the reset.
    if (!this.queue.isSought) this.oweFrom(offset);
    this.lastOfKey.clear();
  }

  private accept(offset: number, metadata: string | null): void {
    this.stored = { offset, metadata };
    if (metadata === null) this.commitKnowsPause = false;
    if (this.conditions.losesCommits) return;
    const skipped = this.keys.findIndex((_, at) => at < offset && !this.isFinished(at));
    this.require(skipped < 0, `skip: the commit of ${offset} passes ${skipped}`);
  }

  // A member

  private startProcess(): Process {
    const { buffers, staysOnQueue, hasFormerRelease } = this.conditions;
    const isFormerRelease = hasFormerRelease === true && this.generation % 2 === 1;
    const logger = { log() {}, warn() {}, error() {} };
    const attempt = (call: Call) => this.call(process, call);
    const backOff = async (failure: MillraceError, _: number, signal?: AbortSignal) => {
      if (!failure.transient) throw failure;
      await sleep(100, signal);
    };
    const link = { connection: { attempt, retrying: attempt, backOff, logger }, client: {} };
    const settings = { topic: this.topic, ordering: 'key-or-partition' } as const;
    const { concurrency } = this;
    const readsFirst = !(buffers || staysOnQueue || isFormerRelease);
    const topic = {
      queue: new TopicQueue(link as never, 'queue', settings, { concurrency }),
      runner: new Runner(concurrency),
      budget: new FetchBudget(),
      rules: { fromBeginning: false, autoCommit: !buffers, readsFirst, fenceMs: FENCE_MS },
      batches: this.conditions.takesBatches
        ? { autoResolves: true, maxSize: 12, maxBytes: Infinity, isolation: new Isolation() }
        : undefined,
    };
    const member = new Member({
      groupId: 'billing',
      topics: new Map([[this.topic, topic]]),
      autoCommit: !buffers,
      logger,
      onForeignCommit() {},
    });
    const session = new FakeSession(this, {
      handle: (...given) => this.handle(process, ...given),
      handleBatch: (...given) => this.handleBatch(process, ...given),
      take: (...fetched) => member.takeRecords(...fetched),
      ask: (execute) => {
        const [{ knowsPause }, isCut] = [process, () => process.goneSince !== undefined];
        return this.ask(process, isCut, false, () => {
          const [before, answer] = [this.stored, execute()];
          if (this.stored !== before) this.commitKnowsPause = knowsPause;
          return answer;
        });
      },
    });
    const process: Process = {
      member,
      session,
      isFormerRelease,
      running: new Set(),
      failures: new Map(),
      buffer: [],
      lacksMillrace: this.hasFaults && this.chance(0.2),
      knowsPause: this.commitKnowsPause,
    };
    return process;
  }

  private act(process: Process): void {
    if (process.isDead) return;
    if (process.goneSince === undefined && this.chance(0.7))
      process.session.fetch(1 + this.below(8));
    if (process.buffer.length === 0 || !this.chance(0.05)) return;
    this.note(`flush ${process.buffer.join()}`);
    for (const offset of process.buffer) this.succeed(offset);
    process.member.partitionOf(NAME)?.serviceCommitted(Math.max(...process.buffer.splice(0)) + 1);
  }

  /** Sends a request to Millrace. A poll without jobs is repeated, instead of waiting there. */
  private async call(process: Process, { path, body: text }: Call): Promise<object> {
    const [route, body] = [path.split('/').at(-1)!, JSON.parse(String(text ?? '{}')) as Body];
    const move = route === 'heartbeat' && body.partitions[0]!.move;
    const execute = () => {
      if (move) this.note(`move ${JSON.stringify(move)} in epoch ${this.queue.epoch}`);
      return this.routes.answer(route, body);
    };
    if (move) this.lastMove = execute;
    const isCut = () => process.lacksMillrace || this.now < this.downUntil;
    const answer = await this.ask(process, isCut, true, execute);
    if ('reasonToWait' in answer) process.knowsPause = answer.reasonToWait !== null;
    return answer;
  }

  /** @param mayBeLate whether a request that its sender has given up may still arrive */
  private ask<Answer>(
    process: Process,
    isCut: () => boolean,
    mayBeLate: boolean,
    execute: () => Answer | Promise<Answer>,
  ): Promise<Answer> {
    if (process.isDead) return never;
    return new Promise((resolve, reject) => {
      const fail = () => process.isDead || reject(noAnswer());
      const failLater = () => void this.responses.push({ arrive: fail, lose: fail });
      const arrive = async () => {
        if (isCut()) return failLater();
        try {
          const answer = await execute();
          const respond = () => (isCut() || process.isDead ? fail() : resolve(answer));
          this.responses.push({ arrive: respond, lose: fail });
        } catch (error) {
          // Only Kafka refuses requests here.
          this.require(!mayBeLate, `error: ${(error as Error).stack}`);
          failLater();
        }
      };
      const lose = () => {
        if (mayBeLate && this.chance(0.5)) this.delay(execute);
        failLater();
      };
      this.requests.push({ arrive, lose });
    });
  }

  private delay(execute: () => unknown, until = this.now + this.below(20_000)): void {
    const arrive = () =>
      this.now < until && !this.isCalm ? this.delay(execute, until) : execute();
    this.requests.push({ arrive, lose() {} });
  }

  private onSettled(offset: number, settlement: Settlement, result: string): void {
    const { verb } = settlement;
    this.note(`${verb} ${offset}: ${result}`);
    if (verb === 'ack' && this.succeededOnKafka.has(offset)) this.lateAcks += 1;
    if (verb !== 'nack' || result !== 'done' || this.conditions.hasReplays) return;
    this.require(this.kinds[offset] !== 'good', `blame: ${offset} is good, but has failed`);
    if ('mayBeOutage' in settlement && settlement.mayBeOutage) return;
    const nacks = this.nacks.set(offset, (this.nacks.get(offset) ?? 0) + 1).get(offset)!;
    this.require(nacks <= MAX_ATTEMPTS, `attempts: ${offset} has failed ${nacks} times`);
  }

  // The handler

  private async handle(
    process: Process,
    ...[, message, heartbeat, source]: Parameters<Session['handle']>
  ): Promise<void> {
    if (process.isDead) return never;
    const offset = Number(message.offset);
    const { attempts } = jobOf({ heartbeat })!.job;
    this.require(source === 'queue' || !process.knowsPause, `pause: ${offset} comes from Kafka`);
    this.require(!process.session.paused, `pause: ${offset} runs although the service has paused`);
    this.begin(offset, `member ${process.session.generation} from ${source}, try ${attempts},`);
    this.tally[source === 'kafka' ? 'fromKafka' : 'fromQueue'] += 1;
    const mustRise = this.concurrency === 1 && this.conditions.isHealthy;
    this.require(
      !mustRise || offset === this.handled.size,
      `rising: ${offset} is not the next one`,
    );
    if (source !== (this.lastSource ?? source)) this.tally.switches += 1;
    this.lastSource = source;
    const runs = this.runs.set(offset, (this.runs.get(offset) ?? 0) + 1).get(offset)!;
    const kind = this.kinds[offset];
    if (kind === 'kills') {
      this.require(runs <= MAX_LOST_LEASES + 3, `crashes: ${offset} has killed ${runs} processes`);
      this.cutOff(process, true);
      return never;
    }
    process.running.add(offset);
    if (this.conditions.isHectic) await sleep(this.below(this.chance(0.3) ? HANDLER_MS : 900));
    else if (this.chance(0.5)) await sleep(this.chance(0.08) ? HANDLER_MS : 1);
    if (process.isDead) return never;
    process.running.delete(offset);
    if (this.isFailing(offset, runs)) this.fail(process, offset);
    this.store(process, offset, source);
  }

  private async handleBatch(
    process: Process,
    ...[, messages, control, source]: Parameters<Session['handleBatch']>
  ): Promise<void> {
    if (process.isDead) return never;
    const offsets = messages.map(({ offset }) => Number(offset));
    const isRising = offsets.every((offset, at) => at === 0 || offset > offsets[at - 1]!);
    this.require(isRising, `rising: the batch is ${offsets.join()}`);
    this.require(offsets.length <= 12, `size: the batch is ${offsets.join()}`);
    this.require(!process.session.paused, 'pause: a batch runs although the service has paused');
    this.require(process.running.size === 0, 'overlap: two batches of a partition run');
    const mustRise = this.conditions.isHealthy && offsets[0] !== this.handled.size;
    this.require(!mustRise, `rising: ${offsets[0]} is not the next one`);
    for (const offset of offsets)
      this.begin(offset, `member ${process.session.generation} from ${source}`, offsets);
    this.tally.batches += 1;
    this.tally[source === 'kafka' ? 'fromKafka' : 'fromQueue'] += offsets.length;
    if (source !== (this.lastSource ?? source)) this.tally.switches += 1;
    this.lastSource = source;
    if (offsets.some((offset) => this.kinds[offset] === 'kills')) {
      this.cutOff(process, true);
      return never;
    }
    for (const offset of offsets) process.running.add(offset);
    await sleep(this.chance(0.08) ? HANDLER_MS : this.below(this.conditions.isHectic ? 900 : 2));
    if (process.isDead) return never;
    process.running.clear();
    const bad = offsets.findIndex((offset) => {
      const runs = this.runs.set(offset, (this.runs.get(offset) ?? 0) + 1).get(offset)!;
      return this.isFailing(offset, runs);
    });
    for (const offset of bad < 0 ? offsets : offsets.slice(0, this.resolvesEach ? bad : 0)) {
      this.store(process, offset, source);
      if (this.resolvesEach) control.resolveOffset(String(offset));
      if (this.resolvesEach && this.chance(0.2)) control.keepResolved();
    }
    if (bad >= 0) this.fail(process, offsets[bad]!);
  }

  private isFailing(offset: number, runs: number): boolean {
    return runs <= FAILING_RUNS[this.kinds[offset]!] && !this.isCalm;
  }

  private store(process: Process, offset: number, source: string): void {
    if (source === 'kafka') this.succeededOnKafka.add(offset);
    if (this.conditions.buffers) process.buffer.push(offset);
    else this.succeed(offset);
  }

  private fail({ failures }: Process, offset: number): never {
    const isRejected = this.kinds[offset] === 'rejects';
    const count = failures.set(offset, (failures.get(offset) ?? 0) + 1).get(offset)!;
    this.note(`${offset} ${isRejected ? 'is rejected' : 'fails'}`);
    const { hasFaults, buffers, takesBatches } = this.conditions;
    const isExact = !hasFaults && !buffers && !takesBatches;
    // A failure in the service's own pause is no attempt.
    if (this.owner?.session.paused && !isRejected) failures.set(offset, count - 1);
    this.require(
      !isExact || count <= (isRejected ? 1 : MAX_ATTEMPTS),
      `attempts: ${offset} has run ${count} times in one member`,
    );
    throw isRejected ? new RejectMessage('Never.') : new Error('It is bad.');
  }

  private begin(offset: number, by: string, batch: readonly number[] = []): void {
    const { buffers, losesCommits } = this.conditions;
    const key = this.keys[offset];
    this.note(`${by} begins ${offset} of ${key}`);
    const running = this.processes.flatMap((each) => [...each.running]);
    const other = running.find((each) => this.keys[each] === key);
    this.require(other === undefined, `overlap: ${offset} runs beside ${other}`);
    const own = this.owner?.running.size ?? 0;
    this.require(own < this.concurrency, `concurrency: ${offset} runs beside ${own} others`);
    if (buffers || losesCommits) return;
    const earlier = this.keys.findIndex(
      (each, at) => at < offset && each === key && !this.isFinished(at) && !batch.includes(at),
    );
    this.require(earlier < 0, `order: ${offset} runs before ${earlier}`);
  }

  private succeed(offset: number): void {
    this.note(`${offset} succeeds${this.handled.has(offset) ? ' again' : ''}`);
    if (this.handled.has(offset)) this.tally.repeats += 1;
    const { hasFaults, buffers, hasKillers, hasFormerRelease } = this.conditions;
    const mayRepeat = hasFaults || buffers || hasKillers || hasFormerRelease;
    this.require(mayRepeat || !this.handled.has(offset), `repeat: ${offset} has succeeded before`);
    this.handled.add(offset);
    this.owed.delete(offset);
    // A record that comes again after a success is a repeat, and has all of its attempts.
    this.nacks.delete(offset);
    if (this.kinds[offset] === 'good') this.lastOfKey.set(this.keys[offset], offset);
  }

  private async calmDown(): Promise<void> {
    const { buffers, losesCommits, staysOnQueue, hasFaults, hasKillers } = this.conditions;
    this.isCalm = true;
    this.note('calm');
    if (this.queue.state.status === 'paused') this.setStatus('active');
    await this.time.run(() => {
      for (const each of this.processes) {
        each.lacksMillrace = each.session.paused = false;
        each.member.update();
      }
    });
    const end = this.keys.length;
    const lost = () => [...this.owed].filter((offset) => !this.queue.isDead(offset));
    // A service that buffers commits only when it gets a record.
    const isCommitted = () => buffers || this.stored.offset === end;
    const home = () => (buffers || staysOnQueue || this.owner?.isFormerRelease ? 'queue' : 'kafka');
    const isIdle = () => this.source === home() && this.queue.isFinishedUntil(end);
    for (let step = 0, idle = 0; step < 4_000 && idle < 20; step += 1) {
      await this.step();
      idle = lost().length === 0 && isCommitted() && isIdle() ? idle + 1 : 0;
    }
    this.require(lost().length === 0, `lost: ${lost().join()} never ran`);
    this.require(isCommitted(), `stuck: the commit stays at ${this.stored.offset}`);
    this.require(isIdle(), `stuck: the source is ${this.source}, or the queue does not follow`);
    const good = this.kinds.findIndex((kind, at) => kind === 'good' && this.queue.isDead(at));
    this.require(!this.conditions.takesBatches || good < 0, `blame: ${good} is good, but dead`);
    const [{ counted }, { size }] = [this.queue, this.succeededOnKafka];
    const isCounted = hasFaults || hasKillers || (counted <= size && counted + this.lateAcks >= size);
    this.require(isCounted, `counts: ${counted} of ${size} successes`);
    for (const [key, last] of buffers || losesCommits ? [] : this.lastOfKey) {
      const isLive = (at: number) => this.kinds[at] === 'good' && !this.queue.isDead(at);
      const newest = this.keys.findLastIndex((each, at) => each === key && isLive(at));
      this.require(last >= newest, `order: the key ${key} ends on ${last}, not on ${newest}`);
    }
    if (this.broken) throw this.broken;
  }
}

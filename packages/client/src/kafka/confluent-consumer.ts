import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { requireThat } from '../errors.js';
import type { Batch } from './batch-payload.js';
import { ConfluentSession, type Partitions, type SessionConsumer } from './confluent-session.js';
import {
  QueuedConsumer,
  rebalanceGraceOf,
  type PartitionOffset,
  type Shared,
} from './queued-consumer.js';
import { nameOf, type BatchControl, type MessagePayload, type TopicPartition } from './session.js';

/** librdkafka's code for the callback that assigns partitions. */
const ASSIGN_PARTITIONS = -175;
/** From this offset up, an assignment names its own start. -2 and -1 are the log's start and end. */
const LOWEST_OWN_OFFSET = -2;
/** The client's default of `js.consumer.max.batch.size`. */
const DEFAULT_BATCH_SIZE = 32;

const UNKNOWN_VERSION =
  "withMillrace cannot read the settings of this version of Confluent's client.";

type Assignment = readonly (TopicPartition & { readonly offset?: number })[];
type Settings = Readonly<Record<string, unknown>>;
type Subscribe = { topic?: string | RegExp; topics?: (string | RegExp)[]; replace?: boolean };
type RebalanceCallback = (
  event: { readonly code: number },
  assignment: Assignment,
  functions: { assign(assignment: Assignment): void; assignmentLost(): boolean },
) => Assignment | undefined | Promise<Assignment | undefined>;

interface BatchPayload {
  readonly batch: Batch;
  resolveOffset(offset: string, leaderEpoch?: number): void;
  commitOffsetsIfNecessary(): Promise<void>;
}

interface RunOptions {
  readonly eachMessage?: (payload: MessagePayload) => unknown;
  readonly eachBatch?: (payload: BatchPayload) => unknown;
  readonly eachBatchAutoResolve?: boolean;
  readonly partitionsConsumedConcurrently?: number;
}

/** The parts of Confluent's consumer that this file uses. */
interface Real extends SessionConsumer {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  subscribe(subscription: Subscribe): Promise<void>;
  run(options: RunOptions): Promise<void>;
  paused(): Partitions[];
}

/** Whether a consumer is one of `@confluentinc/kafka-javascript`. */
export const isConfluent = (consumer?: object): consumer is Real =>
  '_getInternalClient' in (Object.getPrototypeOf(consumer ?? {}) ?? {});

/**
 * A consumer's settings together with those of its `Kafka`, which keeps them private. It merges them
 * with `Object.assign`, and that calls an inherited setter on the result.
 */
function withCommonSettings(config: Settings, create: (config: Settings) => object): Settings {
  const key = Symbol('millrace.settings');
  const copies = [config];
  Reflect.defineProperty(Object.prototype, key, {
    configurable: true,
    set(this: Settings, value: unknown) {
      copies.push(Object.defineProperty(this, key, { value, enumerable: true }));
    },
  });
  try {
    create({ ...config, [key]: true });
  } finally {
    Reflect.deleteProperty(Object.prototype, key);
  }
  requireThat(copies.length > 1, UNKNOWN_VERSION);
  return copies.at(-1)!;
}

/**
 * The client joins its group at `subscribe`, but answers the group only from `run` on. The start's
 * checks lie between the two. They must not hold up other members, least of all when they fail.
 * @returns the function that makes the subscription
 */
function holdBackSubscription(client: { subscribe(topics: string[]): unknown }): () => void {
  const { subscribe } = client;
  let wanted: string[] | undefined;
  client.subscribe = (topics) => {
    const isValid = topics.length > 0 && new Set(topics).size === topics.length;
    // The client has the error for the others.
    return isValid ? (wanted = topics) : subscribe.call(client, topics);
  };
  return () => {
    client.subscribe = subscribe;
    if (wanted) client.subscribe(wanted);
  };
}

const byTopic = (partitions: Iterable<TopicPartition>): Partitions[] => {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of partitions)
    topics.set(topic, [...(topics.get(topic) ?? []), partition]);
  return Array.from(topics, ([topic, numbers]) => ({ topic, partitions: numbers }));
};

/**
 * Wraps a consumer of Confluent's client in its kafkajs form. That client settles at `connect`
 * whether it commits by itself, before anybody knows the handler. So its own commits are always off,
 * and the member also commits for a consumer that stays on Kafka.
 */
export class ConfluentConsumer extends QueuedConsumer {
  /** What the service gets in place of the real one. */
  readonly consumer: object;
  readonly #real: Real;
  /** What the service has passed to its client and its consumer. */
  readonly #config: Settings;
  /** librdkafka's settings as the service has made them. */
  #settings: Settings = {};
  #topics: (string | RegExp)[] = [];
  /** Lets the subscription take effect. Set from `connect` until `run`. */
  #join: (() => void) | undefined;
  #session: ConfluentSession | undefined;
  #autoResolves = true;
  /** In this client, a pause makes the partition's running batch stale. */
  readonly #onPause = new Map<string, () => void>();
  #connecting: Promise<void> | undefined;
  #starting: Promise<void> | undefined;
  /** Set from `disconnect` on. It resolves when the last commit has been made. */
  #leaving: Promise<void> | undefined;
  #disconnecting: Promise<void> | undefined;
  /** The topics in which the service has sought. One that has no queue yet, gets none. */
  readonly #soughtTopics = new Set<string>();
  /** The calls of the handler with records from Kafka. */
  readonly #running = new Set<Promise<unknown>>();
  /** The call of the handler in which the present code runs. */
  readonly #call = new AsyncLocalStorage<{ isRunning: boolean }>();
  /** What `commitOffsets()` without an argument commits: the offsets after the handled records. */
  readonly #handled = new Map<string, PartitionOffset>();
  /** The service's last seek in each partition, since its last record began. */
  readonly #seeks = new Map<string, number>();

  /**
   * @param probe a consumer with the service's own settings. It never joins the group.
   * @param create makes a consumer of the same client
   */
  constructor(
    private readonly probe: Real,
    create: (config: Settings) => object,
    config: Settings,
    shared: Shared,
  ) {
    super(shared);
    this.#config = withCommonSettings(config, create);
    // A tracer wraps the `run` of each new consumer. Only beneath that is the handler as it has wrapped it.
    const prototype = Object.getPrototypeOf(probe) as Real;
    const { run } = prototype;
    const joinAndRun = async (options: RunOptions): Promise<void> => {
      if (!this.#leaving) this.#join?.();
      this.#join = undefined;
      await run.call(real, options);
    };
    const ownRun = (options: RunOptions) => this.#run(options, joinAndRun);
    let real: Real;
    try {
      prototype.run = ownRun;
      const rebalance: RebalanceCallback = (...given) => this.#rebalance(...given);
      real = create({ ...config, 'enable.auto.commit': false, rebalance_cb: rebalance }) as Real;
      if (!Object.hasOwn(real, 'run')) real.run = ownRun;
    } finally {
      prototype.run = run;
    }
    this.#real = real;
    // The client calls its own `seek` and `pause` too, so the service's calls must come another way.
    const methods = Object.entries(Object.getOwnPropertyDescriptors(prototype))
      .filter(([name, { value }]) => typeof value === 'function' && name !== 'constructor')
      .map(([name]) => [name, (Reflect.get(real, name) as () => unknown).bind(real)]);
    this.consumer = Object.assign(Object.create(prototype), Object.fromEntries(methods), {
      connect: () =>
        (this.#connecting ??= this.#connect().finally(() => (this.#connecting = undefined))),
      disconnect: async () => {
        const disconnecting = this.#disconnect();
        // The stop waits for the running handlers, so one of them cannot wait for the stop.
        if (!this.#call.getStore()?.isRunning) return disconnecting;
        disconnecting.catch((error: unknown) => shared.logger.error(error));
        // It may end the process next.
        await this.member?.commitNow();
      },
      subscribe: (subscription: Subscribe) => this.#subscribe(subscription),
      commitOffsets: (offsets?: PartitionOffset[]) => this.#commit(offsets),
      seek: (position: PartitionOffset) => this.#seek(position),
      pause: (topics: Partitions[]) => this.#pause(topics),
      resume: (topics: Partitions[]) => this.#resume(topics),
      paused: () => (this.#session ? byTopic(this.#session.paused.values()) : real.paused()),
    });
  }

  protected get groupId(): string {
    return String(this.#settings['group.id']);
  }

  get #autoCommit(): boolean {
    return String(this.#settings['enable.auto.commit']) !== 'false';
  }

  get #fromBeginning(): boolean {
    return /^(earliest|smallest|beginning)$/.test(String(this.#settings['auto.offset.reset']));
  }

  /** The settings may come from four places, of which two are private. Only a connected consumer shows the result. */
  async #connect(): Promise<void> {
    const { probe } = this;
    if (Object.keys(this.#settings).length === 0) {
      await probe.connect();
      const client = probe._getInternalClient?.();
      const settings = client?.globalConfig;
      const hasHooks = [client?.committed, client?.subscribe, client?.on].every(Boolean);
      await probe.disconnect();
      requireThat(settings && hasHooks, UNKNOWN_VERSION);
      requireThat(!this.#leaving, 'The consumer was disconnected while it connected.');
      this.#settings = settings;
    }
    await this.#real.connect();
    this.#join = holdBackSubscription(this.#real._getInternalClient());
  }

  async #subscribe(subscription: Subscribe): Promise<void> {
    await this.#real.subscribe(subscription);
    const { topic, topics = [], replace } = subscription;
    this.#topics = [...(replace ? [] : this.#topics), ...(topic ? [topic] : topics)];
  }

  async #run(options: RunOptions, run: Real['run']): Promise<void> {
    if (this.#starting) await Promise.allSettled([this.#starting]);
    // The client has the errors for a second call, and for one before `connect`.
    if (this.#starting || !this.#settings['group.id'] || this.#leaving) return run(options);
    const { eachMessage, eachBatch, eachBatchAutoResolve: autoResolves = true } = options;
    this.#autoResolves = autoResolves;
    const size = Number(this.#config['js.consumer.max.batch.size'] ?? DEFAULT_BATCH_SIZE);
    const batches = eachBatch && {
      autoResolves,
      maxSize: size > 0 ? size : Infinity,
      maxBytes: Infinity,
    };
    const settings = {
      ...options,
      batches,
      // A batch waits for its handler, so a good day needs no pause and no seek.
      switchesQuickly: batches !== undefined,
      groupId: this.groupId,
      autoCommit: this.#autoCommit,
      readUncommitted: this.#settings['isolation.level'] === 'read_uncommitted',
    };
    const deserializes = Object.keys(this.#config).some((name) =>
      name.endsWith('.deserializer.builder'),
    );
    const obstacle = deserializes
      ? 'its client deserializes the records'
      : this.obstacleOf(settings);
    if (obstacle && !this.#autoCommit) {
      this.logStay(obstacle);
      return run(options);
    }
    const session = new ConfluentSession(this.#real, {
      fromBeginning: this.#fromBeginning,
      // The client gives librdkafka twice the service's interval.
      cacheMs: Number(this.#settings['max.poll.interval.ms']) / 2,
      logger: this.shared.logger,
      handle: (payload) => this.#handle(payload, eachMessage!),
      handleBatch: (batch, control) => this.#handleBatch(batch, control, eachBatch!),
    });
    for (const paused of this.#real.paused()) session.pause([paused]);
    this.#session = session;
    const start = async (): Promise<void> => {
      const existing = await session.open();
      const reason = obstacle ?? (this.#soughtTopics.size > 0 && 'it seeks');
      if (reason) {
        this.logStay(reason);
        this.returning = Promise.resolve();
      }
      const topics = existing.filter((topic) => !reason && this.#isSubscribed(topic));
      const subscription = {
        topics: new Map(topics.map((topic) => [topic, { fromBeginning: this.#fromBeginning }])),
        sessionTimeoutMs: Number(this.#settings['session.timeout.ms'] ?? Infinity),
        clusterId: session.clusterId,
      };
      (await this.start(subscription, settings)).assign(session);
      await run({
        ...options,
        ...(eachMessage && {
          eachMessage: (payload) =>
            this.#unlessStopping(() => this.#fromKafka(payload, eachMessage)),
        }),
        ...(eachBatch && {
          eachBatch: (payload) => this.#unlessStopping(() => this.#batch(payload, eachBatch)),
        }),
      });
    };
    try {
      await (this.#starting = start());
    } catch (error) {
      // Its connections would keep the process alive.
      await this.#disconnect();
      throw error;
    }
  }

  #isSubscribed(topic: string): boolean {
    // To librdkafka, a name that begins with ^ is a pattern too.
    return this.#topics.some((each) =>
      typeof each === 'string' && !each.startsWith('^')
        ? each === topic
        : new RegExp(each).test(topic),
    );
  }

  #disconnect(): Promise<void> {
    // Before `connect`, it does nothing.
    if (!this.#connecting && !this.#settings['group.id']) return this.#real.disconnect();
    this.#leaving ??= this.#leave();
    return (this.#disconnecting ??= this.#close());
  }

  async #close(): Promise<void> {
    await this.#leaving;
    await this.#session?.close();
    await this.#real.disconnect();
    this.member = undefined;
    this.shared.running.delete(this);
  }

  /** Lets the running handlers end, and commits. The client forbids that once it disconnects. */
  async #leave(): Promise<void> {
    // This ends a `connect` that is still under way.
    await this.probe.disconnect();
    await Promise.allSettled([this.#starting]);
    await Promise.allSettled([this.drain(), ...this.#running]);
    // The client resolves a batch's offsets just after its handler.
    await nextTurn();
    await this.member?.revoke(0);
  }

  /** The client calls it between two fetches, and waits for it. */
  async #rebalance(...[event, given, functions]: Parameters<RebalanceCallback>) {
    const own = this.#config['rebalance_cb'];
    const callOwn = async (more = {}): Promise<Assignment | undefined> =>
      typeof own === 'function' ? own(event, given, { ...functions, ...more }) : undefined;
    const [session, member] = [this.#session, this.member];
    if (!session || !member || this.#leaving) {
      await this.#leaving;
      return callOwn();
    }
    let chosen: Assignment | undefined;
    if (event.code !== ASSIGN_PARTITIONS) {
      const grace = rebalanceGraceOf(Number(this.#settings['max.poll.interval.ms']));
      session.isLost = functions.assignmentLost();
      for (const each of given) session.remove(each);
      try {
        await member.revokePartitions(given, grace, async () => (chosen = await callOwn()));
      } finally {
        session.isLost = false;
        for (const each of given) this.#forget(each);
      }
      return chosen;
    }
    try {
      const assign = (other: Assignment) => functions.assign((chosen ??= other));
      const returned = await callOwn({ assign });
      return (chosen ??= returned);
    } finally {
      await this.#assign(chosen || given);
    }
  }

  async #assign(partitions: Assignment): Promise<void> {
    if (partitions.some(({ offset = -Infinity }) => offset >= LOWEST_OWN_OFFSET))
      await this.returnToKafka('it assigns offsets of its own');
    try {
      for (const { topic } of partitions)
        if (!this.#soughtTopics.has(topic)) this.addTopic(topic, this.#fromBeginning);
    } finally {
      for (const each of partitions) this.#session!.add(each, this.member!.has(each.topic));
      this.member!.addPartitions();
    }
  }

  #forget(partition: TopicPartition): void {
    for (const each of [this.#handled, this.#seeks]) each.delete(nameOf(partition));
  }

  protected override returnToKafka(reason: string): Promise<void> {
    const fetchTheRest = (): void => {
      // These offsets may lie beyond a record that was waiting for its retry.
      this.#handled.clear();
      this.#session!.fetchTheRest();
    };
    return (this.returning ??= super.returnToKafka(reason).then(fetchTheRest));
  }

  /** A record that comes after the stop has begun does not run, and so no commit passes it. */
  async #unlessStopping(call: () => Promise<void>): Promise<void> {
    if (this.#leaving) return this.#leaving;
    const running = call();
    this.#running.add(running);
    await running.finally(() => this.#running.delete(running));
  }

  async #fromKafka(
    payload: MessagePayload,
    eachMessage: NonNullable<RunOptions['eachMessage']>,
  ): Promise<void> {
    const member = this.member!;
    const isWanted = this.#isWanted(payload);
    if (isWanted !== true) return void (await isWanted);
    this.#seeks.delete(nameOf(payload));
    try {
      await member.fromKafka(payload, (each) => this.#handle(each, eachMessage));
    } finally {
      this.#commitSeek(payload);
    }
  }

  /** Whether a fetched record is the next one that the member expects. */
  #isWanted(fetched: Omit<MessagePayload, 'heartbeat'>): boolean | Promise<false> {
    const [member, session, { topic, partition }] = [this.member!, this.#session!, fetched];
    if (session.isHeld(fetched) || session.mayHaveSkippedTo(fetched)) return false;
    if (!member.has(topic) || !session.hasLogChanged(fetched)) return true;
    // As after a rebalance, the member then compares the group's commit with the log.
    session.remove(fetched);
    return member
      .revokePartitions([fetched], this.graceSeconds)
      .then(() => this.#assign([{ topic, partition }]))
      .then(() => false);
  }

  async #batch(payload: BatchPayload, eachBatch: NonNullable<RunOptions['eachBatch']>) {
    const [member, session, { batch, resolveOffset }] = [this.member!, this.#session!, payload];
    const { topic, partition } = batch;
    if (member.has(topic) || session.isHeld(batch)) {
      // Otherwise the client would seek back to them.
      resolveOffset(batch.lastOffset());
      const isWanted = this.#isWanted({ topic, partition, message: batch.messages[0]! });
      if (isWanted !== true) return void (await isWanted);
      const messages = session.withoutSkip(batch);
      session.ends.noteFetched(batch);
      member.takeRecords(batch, messages, Number(messages.at(-1)!.offset) + 1);
      return member.whenIdle(batch);
    }
    if (session.mayHaveSkippedTo({ topic, partition, message: batch.messages[0]! }))
      return resolveOffset(batch.lastOffset());
    session.trustGaps(batch);
    this.#seeks.delete(nameOf(batch));
    let highest = -1;
    payload.resolveOffset = (offset, leaderEpoch) => {
      resolveOffset(offset, leaderEpoch);
      if (Number(offset) <= highest) return;
      highest = Number(offset);
      this.#noteHandled(batch, highest);
      this.member?.passTo(batch, highest + 1);
      this.#commitSeek(batch);
    };
    payload.commitOffsetsIfNecessary = async () =>
      void (this.#autoCommit || (await this.#commit()));
    const pause = () => this.#pause(byTopic([batch]));
    await this.#callHandler(() => eachBatch(Object.assign(payload, { pause })));
  }

  async #handle(payload: MessagePayload, eachMessage: NonNullable<RunOptions['eachMessage']>) {
    const pause = () => this.#pause(byTopic([payload]));
    await this.#callHandler(() => eachMessage(Object.assign(payload, { pause })));
    this.#noteHandled(payload, Number(payload.message.offset));
  }

  async #handleBatch(
    batch: Batch,
    control: BatchControl,
    eachBatch: NonNullable<RunOptions['eachBatch']>,
  ) {
    const { keepResolved, makeStale, ...functions } = control;
    const last = Number(batch.lastOffset());
    let highest = -1;
    const payload = {
      ...functions,
      batch,
      pause: () => this.#pause(byTopic([batch])),
      commitOffsetsIfNecessary: async () => {
        // With `autoCommit`, the client's own does nothing either.
        if (this.#autoCommit) return;
        keepResolved();
        await this.#commit();
      },
      resolveOffset: (offset: string) => {
        highest = Math.max(highest, Number(offset));
        control.resolveOffset(String(highest));
        this.#noteHandled(batch, highest);
      },
    };
    this.#onPause.set(nameOf(batch), makeStale);
    await this.#callHandler(() => eachBatch(payload)).finally(() => {
      if (this.#onPause.get(nameOf(batch)) === makeStale) this.#onPause.delete(nameOf(batch));
    });
    if (this.#autoResolves && !control.isStale()) this.#noteHandled(batch, last);
  }

  async #callHandler(handler: () => unknown): Promise<void> {
    const call = { isRunning: true };
    try {
      await this.#call.run(call, handler);
    } finally {
      call.isRunning = false;
    }
  }

  #noteHandled({ topic, partition }: TopicPartition, offset: number): void {
    const name = nameOf({ topic, partition });
    if (!(Number(this.#handled.get(name)?.offset) > offset))
      this.#handled.set(name, { topic, partition, offset: String(offset + 1) });
  }

  /** The client's own stored offsets would include the records that the member has passed over. */
  async #commit(given?: readonly PartitionOffset[]): Promise<void> {
    if (!this.member) return this.#real.commitOffsets(given);
    const others = this.takeCommits(given ?? [...this.#handled.values()]);
    if (!given) this.#handled.clear();
    if (others.length > 0) await this.#real.commitOffsets(others);
  }

  #seek(position: PartitionOffset): void {
    this.#soughtTopics.add(position.topic);
    this.seek(position);
  }

  protected seekInKafka(position: PartitionOffset): void {
    // While the topic has a queue, the partition must stay paused.
    const isQueued = this.member?.has(position.topic);
    (this.#session && !isQueued ? this.#session : this.#real).seek(position);
    this.#handled.delete(nameOf(position));
    if (Number(position.offset) >= 0) this.#seeks.set(nameOf(position), Number(position.offset));
    this.#commitSeek(position);
  }

  /** With `autoCommit`, the client commits a seek, and that wins over the record whose handler made it. */
  #commitSeek(position: TopicPartition): void {
    const offset = this.#seeks.get(nameOf(position));
    const isOwn =
      this.#session?.isAssigned(position) && this.member?.autoCommitsOnKafka(position.topic);
    if (isOwn && offset !== undefined) this.member!.passTo(position, offset);
  }

  #pause(topics: readonly Partitions[]): unknown {
    if (!this.#session) return this.#real.pause(topics);
    const paused = this.#session.pause(topics);
    for (const each of paused) this.#onPause.get(nameOf(each))?.();
    return () => this.#resume(byTopic(paused));
  }

  #resume(topics: readonly Partitions[]): void {
    (this.#session ?? this.#real).resume(topics);
    this.member?.update();
  }
}

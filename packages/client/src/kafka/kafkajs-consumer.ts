import type { Consumer, ConsumerConfig, ConsumerRunConfig } from 'kafkajs';

import { requireThat } from '../errors.js';
import { hookedOptions, installHook } from './kafkajs-hook.js';
import type { Member, TopicStatus } from './member.js';
import {
  QueuedConsumer,
  type PartitionOffset,
  type Shared,
  type Subscription,
} from './queued-consumer.js';
import { explain } from './topic-queue.js';

/** kafkajs's default of `maxBytesPerPartition`. */
const DEFAULT_PARTITION_BYTES = 1024 * 1024;

/** Whether a consumer is one of kafkajs, and not a test's mock of it. */
export const isKafkaJs = (consumer?: Partial<Consumer>): consumer is Consumer =>
  consumer?.events?.END_BATCH_PROCESS === 'consumer.end_batch_process' &&
  typeof consumer.describeGroup === 'function' &&
  !('mock' in consumer.run!);

/** Wraps a consumer of kafkajs, and follows its starts, stops and crashes. */
export class KafkaJsConsumer extends QueuedConsumer {
  /** What the service gets in place of the real one. */
  readonly consumer: Consumer;
  #isRunning = false;
  /** Whether the service has asked for a stop. kafkajs also stops before it restarts after a crash. */
  #isStopping = false;
  /** The real consumer's `run`, which ends with its first join. */
  #joining: Promise<void> | undefined;
  /** The status after a crash from which kafkajs does not restart. */
  #crashed: TopicStatus[] = [];
  #batchListeners = 0;

  constructor(
    private readonly real: Consumer,
    private readonly config: ConsumerConfig,
    shared: Shared,
  ) {
    super(shared);
    this.consumer = {
      ...real,
      // `run` cannot wait for the hook, because a `seek` or `pause` may follow it at once.
      connect: async () => void (await Promise.all([real.connect(), installHook()])),
      subscribe: async (to) => void (await Promise.all([real.subscribe(to), installHook()])),
      run: (options) => this.#run(options),
      stop: () => this.#stop(() => real.stop()),
      disconnect: () => this.#stop(() => real.disconnect()),
      commitOffsets: async (offsets = []) => {
        const others = this.takeCommits(offsets);
        if (others.length > 0 || !this.member) await real.commitOffsets(others);
      },
      seek: (position) => this.seek(position),
      resume: (topics) => {
        real.resume(topics);
        this.member?.update();
      },
      on: ((name: never, listener: never) => {
        const remove = real.on(name, listener);
        const { START_BATCH_PROCESS, END_BATCH_PROCESS } = real.events;
        if (name === START_BATCH_PROCESS || name === END_BATCH_PROCESS) this.#batchListeners += 1;
        return remove;
      }) as Consumer['on'],
    };
    // A batch of only transaction markers reaches no handler, but the commit must pass it.
    real.on(real.events.END_BATCH_PROCESS, ({ payload }) => {
      if (payload.batchSize === 0) this.member?.passTo(payload, Number(payload.lastOffset) + 1);
    });
    // The service's own listeners come later, and may call `run` again.
    real.on(real.events.STOP, () => this.#noteStop());
    real.on(real.events.CRASH, ({ payload: { restart, error } }) => {
      if (restart) return;
      const reason = `The consumer has crashed: ${explain(error)}`;
      const crashed = this.status().map((each) => ({ ...each, state: 'waiting' as const, reason }));
      this.#forgetMember();
      this.#crashed = crashed;
    });
  }

  override status(): TopicStatus[] {
    return this.member?.status() ?? this.#crashed;
  }

  protected get groupId(): string {
    return this.config.groupId;
  }

  protected seekInKafka(position: PartitionOffset): void {
    this.real.seek(position);
  }

  async #run(options: ConsumerRunConfig = {}): Promise<void> {
    // kafkajs itself warns about a second call.
    if (this.returning || this.#isRunning) return this.real.run(options);
    const { groupId, readUncommitted } = this.config;
    const { eachMessage, eachBatch, eachBatchAutoResolve: autoResolves = true } = options;
    const maxBytes = this.config.maxBytesPerPartition ?? DEFAULT_PARTITION_BYTES;
    const batches =
      eachBatch && !eachMessage ? { autoResolves, maxBytes, maxSize: Infinity } : undefined;
    const settings = { ...options, groupId, readUncommitted, batches, switchesQuickly: true };
    this.withoutQueue.clear();
    const obstacle = this.obstacleOf(settings);
    if (obstacle) {
      this.logStay(obstacle);
      return this.real.run(options);
    }
    [this.#isRunning, this.#crashed] = [true, []];
    let starting: Promise<Member> | undefined;
    const hook = {
      graceSeconds: this.graceSeconds,
      // After a crash, kafkajs starts again with the same member.
      memberFor: (subscription: Subscription) => (starting ??= this.start(subscription, settings)),
      hasBatchListeners: () => this.#batchListeners > 0,
      batches: batches && {
        autoResolves,
        autoCommit: options.autoCommit !== false,
        commitsEarly: (options.autoCommitInterval ?? options.autoCommitThreshold ?? null) !== null,
        commit: this.consumer.commitOffsets,
      },
    };
    try {
      await (this.#joining = this.real.run(hookedOptions(options, hook)));
      requireThat(
        starting,
        'withMillrace cannot reach this consumer. The application probably has two copies of kafkajs: see "npm ls kafkajs".',
      );
    } catch (error) {
      await this.#stop(() => this.real.stop());
      throw error;
    }
  }

  async #stop(stop: () => Promise<void>): Promise<void> {
    // Disconnected during its first join, kafkajs would crash, restart and go on consuming.
    await Promise.allSettled([this.#joining]);
    this.#isStopping = true;
    await stop();
    this.#noteStop();
  }

  #noteStop(): void {
    if (!this.#isStopping) return;
    this.#isStopping = false;
    this.#forgetMember();
    this.shared.running.delete(this);
  }

  #forgetMember(): void {
    [this.member, this.#isRunning, this.#crashed] = [undefined, false, []];
  }
}

import {
  causedByAbort,
  Millrace,
  MillraceError,
  verdictOf,
  type QueueMessage,
  type QueueSettings,
  type RunningWorker,
  type WorkContext,
  type WorkHandler,
  type WorkOptions,
} from '@millrace/client';
import {
  Inject,
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import { ContextIdFactory, ExternalContextCreator, ModulesContainer } from '@nestjs/core';
import { setMaxListeners } from 'node:events';

import { explain, misconfigured, stackOf } from '../errors.js';
import { OPTIONS, type MillraceModuleOptions } from '../options.js';
import { registeredSettings } from '../queues.js';
import { Enhancers } from './enhancers.js';
import { DEFAULT_GRACE_SECONDS, DEFAULT_START_CHECK_SECONDS, keepWorking } from './keep-working.js';
import { isSame, planWorkers, type Method, type Worker } from './plan-workers.js';
import { errorMarks, workerMarks, type WorkQueue } from './queue-worker.decorator.js';
import type { Marked } from '../marks.js';

/** A worker that Millrace refuses at present. */
export interface WorkerFailure {
  /** `Class.method`. Commas separate several. */
  readonly worker: string;
  /** The queue's id. Commas separate several. */
  readonly queue: string;
  readonly error: unknown;
}

const titleOf = ({ name, ids }: Pick<Worker, 'name' | 'ids'>): string =>
  `The worker ${name} of "${ids}"`;

/** It looks the method up for each message, so a test can spy on it. */
async function invoke(
  { instance, method, resolve }: Marked<unknown>,
  message: QueueMessage | QueueMessage[],
  ...given: unknown[]
): Promise<unknown> {
  const target = resolve ? await resolve(message, ContextIdFactory.create()) : instance;
  return Reflect.get(target, method).apply(target, given);
}

/** Whether a handler's error only returns its job, for a snooze or a shutdown. That is no failure. */
function goesBack(error: unknown, { signal, stopping }: WorkContext): boolean {
  const code = verdictOf(error)?.code;
  if (code === 'CLIENT.MESSAGE_SNOOZED' || causedByAbort(error, stopping)) return true;
  const isPastGrace = stopping.aborted && signal.reason === stopping.reason;
  return isPastGrace && code !== 'CLIENT.MESSAGE_REJECTED';
}

const hasQueue = ({ queues }: Worker, queue: string): boolean =>
  queues.some(({ id }) => id === queue);

/** Starts and drains the application's `@QueueWorker` methods. */
@Injectable()
export class QueueWorkers implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('Millrace');
  private readonly stopping = new AbortController();
  private readonly failed = new Map<Worker, unknown>();
  /** The workers whose queue has existed. */
  private readonly prepared = new Set<Worker>();
  private readonly running: Promise<void>[] = [];
  private readonly started = new Map<Worker, RunningWorker>();
  private readonly concurrencies = new Map<Worker, number>();
  private planned: Worker[] | undefined;

  constructor(
    @Inject(Millrace) private readonly millrace: Millrace,
    @Inject(OPTIONS) private readonly options: MillraceModuleOptions,
    @Inject(ModulesContainer) private readonly modules: ModulesContainer,
    @Inject(ExternalContextCreator) private readonly contexts: ExternalContextCreator,
  ) {
    // Each failed worker listens during its pause.
    setMaxListeners(0, this.stopping.signal);
  }

  /** The workers that lost their key or queue after the start, for a health check. */
  failures(): WorkerFailure[] {
    return [...this.failed].map(([worker, error]) => ({
      worker: worker.name,
      queue: worker.ids,
      error,
    }));
  }

  /**
   * Changes a worker's concurrency in this process, also before its start. It interrupts no handler.
   * @param queues the ids as in its decorator, or one that no other worker has
   * @throws MillraceError CLIENT.ARGUMENT_INVALID, also if this process has no such worker
   */
  setConcurrency(queues: string | readonly string[], concurrency: number): void {
    const ids = [queues].flat().join(', ');
    const having = this.workers().filter((each) => hasQueue(each, ids));
    const worker =
      having.length === 1 ? having[0] : this.workers().find((each) => each.ids === ids);
    if (!worker) throw misconfigured(`This process has no worker of exactly "${ids}".`);
    if (!Number.isInteger(concurrency) || concurrency < 1)
      throw misconfigured('Set concurrency to 1 or more.');
    this.concurrencies.set(worker, concurrency);
    this.started.get(worker)?.setConcurrency(concurrency);
  }

  /** @throws MillraceError if any worker cannot work. Then none starts. */
  async onApplicationBootstrap(): Promise<void> {
    // Nest can call the hook twice for a microservice.
    if (this.running.length > 0) return;
    const {
      workers: enabled = true,
      startCheckSeconds = DEFAULT_START_CHECK_SECONDS,
      graceSeconds = 0,
    } = this.options;
    // The text "false" of an environment variable would count as true.
    if (typeof enabled !== 'boolean') throw misconfigured('Set workers to true or false.');
    if (!(startCheckSeconds > 0)) throw misconfigured('Set startCheckSeconds above 0.');
    if (!(graceSeconds >= 0)) throw misconfigured('Set graceSeconds to 0 or more.');
    const workers = this.workers();
    for (const name of enabled ? workerMarks.perhapsHiddenIn(this.modules) : [])
      this.logger.warn(
        `The workers of ${name} do not run. A scoped factory must have the class as its token.`,
      );
    for (const { name, mark } of enabled ? errorMarks.findIn(this.modules) : [])
      if (!workers.some((worker) => hasQueue(worker, mark)))
        throw misconfigured(`${name} would never run: this process has no worker of "${mark}".`);
    await Promise.all(workers.map((worker) => this.check(worker, startCheckSeconds)));
    this.running.push(...workers.map((worker) => this.keepWorking(worker)));
  }

  async onModuleDestroy(): Promise<void> {
    this.stopping.abort();
    if (this.running.length > 0) this.logger.log('The workers finish their messages.');
    const { graceSeconds = DEFAULT_GRACE_SECONDS } = this.options;
    // `keepWorking` logs the error of a worker.
    await Promise.allSettled(
      [...this.started.values()].map((each) => each.close({ graceSeconds })),
    );
    await Promise.all(this.running.splice(0));
  }

  private workers(): Worker[] {
    if (this.options.workers === false) return [];
    return (this.planned ??= planWorkers(workerMarks.findIn(this.modules)));
  }

  private async check(worker: Worker, seconds: number): Promise<void> {
    const limit = AbortSignal.timeout(Math.ceil(seconds * 1000));
    try {
      // A worker that is stopped from the start only checks its options.
      await this.work(worker, AbortSignal.abort());
      await this.prepare(worker, limit);
    } catch (error) {
      if (error instanceof MillraceError) {
        const message = `${titleOf(worker)} cannot start: ${explain(error)}`;
        throw new MillraceError(error.code, message, error);
      }
      if (error !== limit.reason) throw error;
      this.logger.warn(`${titleOf(worker)} waits for Millrace, which does not respond.`);
    }
  }

  private keepWorking(worker: Worker): Promise<void> {
    const { signal } = this.stopping;
    return keepWorking(titleOf(worker), this.logger, signal, async (hasFailed) => {
      try {
        if (hasFailed || !this.prepared.has(worker)) await this.prepare(worker, signal);
        this.failed.delete(worker);
        this.logger.log(`${titleOf(worker)} has started.`);
        const running = this.work(worker, signal);
        this.started.set(worker, running);
        await running;
      } catch (error) {
        if (!signal.aborted || error !== signal.reason) this.failed.set(worker, error);
        throw error;
      }
    });
  }

  /** It creates a queue only once, so that it does not undo an operator's deletion. */
  private async prepare(worker: Worker, signal: AbortSignal): Promise<void> {
    const preparing = worker.queues.map(async (each) => {
      const settings = this.prepared.has(worker) ? undefined : this.settingsOf(each);
      if (settings) await this.millrace.queue(each.id, settings).ensure({ signal, strict: true });
      await this.peek(each.id, signal);
    });
    await Promise.all(preparing);
    this.prepared.add(worker);
  }

  /** @returns undefined if neither `registerQueue` nor the decorator defines the queue */
  private settingsOf(named: WorkQueue): QueueSettings | undefined {
    const { id, weight: _, queue, ...fields } = named;
    const own = { ...fields, ...queue };
    const registered = registeredSettings(this.modules, id);
    if (Object.values(own).every((value) => value === undefined)) return registered;
    // The injected handle may be the first to create the queue.
    if (registered) throw misconfigured("Move the queue's settings to registerQueue.");
    if (!fields.topic) throw misconfigured('Set topic, or call registerQueue.');
    // Without a handle to ask for results, a queue keeps none by default.
    return { resultSeconds: undefined, ...own };
  }

  /** Needs the same rights as receiving, but leases nothing and does not wait for a message. */
  private async peek(id: string, signal: AbortSignal): Promise<void> {
    const request = { params: { id }, query: { limit: 1 }, signal };
    await this.millrace.request('GET', '/v1/queues/{id}/peek', request);
  }

  private work(worker: Worker, signal: AbortSignal): RunningWorker {
    const { methods, ids, queues } = worker;
    const { batch, ...options } = worker.options;
    const names = queues.map(({ id }) => id);
    const hasWeights = queues.some(({ weight }) => weight !== undefined);
    const hooks = errorMarks
      .findIn(this.modules)
      .filter(({ mark }) => hasQueue(worker, mark))
      .filter((hook, index, all) => all.findIndex((each) => isSame(each, hook)) === index);
    const handlerOf = (method: Method) => this.handlerOf(method, hooks);
    const forAll = methods.get(undefined);
    const handlers = forAll
      ? handlerOf(forAll)
      : Object.fromEntries([...methods].map(([type, method]) => [type, handlerOf(method)]));
    const onError = (error: unknown, message: QueueMessage): void => {
      const { name } = methods.get(message.event.type) ?? worker;
      this.logFailure(titleOf({ name, ids }), error, message);
    };
    const all: WorkOptions = {
      onError,
      onStall: ({ reason, message }, queue) => {
        const health = reason === 'too-many-failures' ? 'failing' : 'stalled';
        this.logger.warn(`The queue "${queue}" is ${health}. ${message}`);
      },
      ...options,
      concurrency: this.concurrencies.get(worker) ?? options.concurrency,
      signal,
    };
    const weights = hasWeights ? queues.map(({ weight }) => weight ?? 0) : undefined;
    if (!batch) return this.millrace.work(names, handlers, { ...all, weights });
    return this.millrace.workBatches(ids, this.callOf(forAll!), {
      ...all,
      ...batch,
      // Only the client knows which job of a batch has failed.
      onError: (error, message) => {
        void this.callHooks(hooks, error, message);
        all.onError?.(error, message);
      },
    });
  }

  private callOf(method: Method) {
    const enhancers = Enhancers.of(method, this.contexts, this.options.globalEnhancers === true);
    return (given: QueueMessage | QueueMessage[], context: object): Promise<unknown> =>
      enhancers?.call(given, context) ?? invoke(method, given, given, context);
  }

  private handlerOf(method: Method, hooks: readonly Marked<string>[]): WorkHandler {
    const call = this.callOf(method);
    return async (message, context) => {
      try {
        return await call(message, context);
      } catch (error) {
        if (!goesBack(error, context)) await this.callHooks(hooks, error, message);
        throw error;
      }
    };
  }

  private async callHooks(
    hooks: readonly Marked<string>[],
    error: unknown,
    message: QueueMessage,
  ): Promise<void> {
    for (const hook of hooks)
      await invoke(hook, message, error, message).catch((thrown) =>
        this.logFailure(hook.name, thrown, message),
      );
  }

  private logFailure(who: string, error: unknown, { messageId }: QueueMessage): void {
    this.logger.error(`${who} failed at ${messageId}: ${explain(error)}`, ...stackOf(error));
  }
}

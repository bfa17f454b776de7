import {
  Millrace,
  MillraceError,
  type QueueDefinition,
  type WorkHandler,
  type WorkQueue,
} from '@millrace/client';
import {
  Inject,
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import { explain, misconfigured, stackOf } from '../errors.js';
import type { Marked } from '../marks.js';
import { OPTIONS, type MillraceModuleOptions } from '../options.js';
import { workerMarks, type WorkerMark } from './queue-worker.decorator.js';

type Worker = Marked<WorkerMark>;

/** A worker that Millrace refuses at present. */
export interface WorkerFailure {
  /** `Class.method` */
  readonly worker: string;
  /** The queue's id. Commas separate several. */
  readonly queue: string;
  readonly error: unknown;
}

const MAX_PAUSE_SECONDS = 30;

/** Separates the fields that define a queue from the others. */
function split<Fields extends Partial<QueueDefinition>>(fields: Fields) {
  const { topic, start, filter, transform, queue, tenant, allTenants, ...working } = fields;
  return {
    definition: topic && { topic, start, filter, transform, queue, tenant, allTenants },
    working,
  };
}

const queuesOf = ({ mark: { queues, options } }: Worker): WorkQueue[] =>
  Array.isArray(queues)
    ? queues.map((each) => (typeof each === 'string' ? { id: each } : each))
    : [{ id: queues as string, ...split(options).definition }];

const idsOf = (worker: Worker): string =>
  queuesOf(worker)
    .map(({ id }) => id)
    .join(', ');

const titleOf = (worker: Worker): string => `The worker ${worker.name} of "${idsOf(worker)}"`;

/** Starts and drains the application's `@QueueWorker` methods. */
@Injectable()
export class QueueWorkers implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('Millrace');
  private readonly stopping = new AbortController();
  private readonly failed = new Map<Worker, unknown>();
  /** The workers whose queue has existed. */
  private readonly prepared = new Set<Worker>();
  private readonly running: Promise<void>[] = [];

  constructor(
    @Inject(Millrace) private readonly millrace: Millrace,
    @Inject(OPTIONS) private readonly options: MillraceModuleOptions,
    @Inject(ModulesContainer) private readonly modules: ModulesContainer,
  ) {
    // Each failed worker listens during its pause.
    setMaxListeners(0, this.stopping.signal);
  }

  /** The workers that lost their key or queue after the start, for a health check. */
  failures(): WorkerFailure[] {
    return [...this.failed].map(([worker, error]) => ({
      worker: worker.name,
      queue: idsOf(worker),
      error,
    }));
  }

  /** @throws MillraceError if any worker cannot work. Then none starts. */
  async onApplicationBootstrap(): Promise<void> {
    // Nest can call the hook twice for a microservice.
    if (this.running.length > 0) return;
    const { workers: enabled = true, startCheckSeconds = 5 } = this.options;
    // The text "false" of an environment variable would count as true.
    if (typeof enabled !== 'boolean') throw misconfigured('Set workers to true or false.');
    if (!(startCheckSeconds > 0)) throw misconfigured('Set startCheckSeconds above 0.');
    const workers = enabled ? workerMarks.findIn(this.modules) : [];
    for (const name of enabled ? workerMarks.perhapsHiddenIn(this.modules) : [])
      this.logger.warn(
        `The workers of ${name} do not run. They need a provider with the default scope.`,
      );
    await Promise.all(workers.map((worker) => this.check(worker, startCheckSeconds)));
    this.running.push(...workers.map((worker) => this.keepWorking(worker)));
  }

  async onModuleDestroy(): Promise<void> {
    this.stopping.abort();
    if (this.running.length > 0) this.logger.log('The workers finish their messages.');
    await Promise.all(this.running.splice(0));
  }

  /** An outage of Millrace is no reason to keep the rest of the application down. */
  private async check(worker: Worker, seconds: number): Promise<void> {
    const limit = AbortSignal.timeout(Math.ceil(seconds * 1000));
    try {
      if (!worker.isSingleton)
        throw misconfigured('Its class and all that it injects must have the default scope.');
      // A worker that is stopped from the start only checks its options.
      await this.work(worker, worker.mark, AbortSignal.abort());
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

  /** The client outwaits outages. It ends at a refusal, which an operator may undo. */
  private async keepWorking(worker: Worker): Promise<void> {
    const { signal } = this.stopping;
    for (let failures = 0; !signal.aborted; failures += 1) {
      try {
        if (failures > 0 || !this.prepared.has(worker)) await this.prepare(worker, signal);
        this.failed.delete(worker);
        this.logger.log(`${titleOf(worker)} has started.`);
        const queues = queuesOf(worker).map((queue) => split(queue).working);
        await this.work(worker, { queues, options: split(worker.mark.options).working }, signal);
      } catch (error) {
        if (signal.aborted && error === signal.reason) return;
        this.failed.set(worker, error);
        this.logger.error(`${titleOf(worker)} is down: ${explain(error)}`, ...stackOf(error));
        const pauseMs = Math.min(2 ** failures, MAX_PAUSE_SECONDS) * 1000;
        // It rejects only at the stop, which ends the loop.
        await sleep(pauseMs, undefined, { signal }).catch(() => {});
      }
    }
  }

  /** It creates a queue only once: one that came back after its deletion would repeat every event. */
  private async prepare(worker: Worker, signal: AbortSignal): Promise<void> {
    const preparing = queuesOf(worker).map((queue) => {
      const { definition } = split(queue);
      return definition && !this.prepared.has(worker)
        ? this.millrace.subscriptions.ensureQueue(queue.id, { ...definition, signal })
        : this.peek(queue.id, signal);
    });
    await Promise.all(preparing);
    this.prepared.add(worker);
  }

  /** Needs the same rights as receiving, but leases nothing and does not wait for a message. */
  private async peek(id: string, signal: AbortSignal): Promise<void> {
    const request = { params: { id }, query: { limit: 1 }, signal };
    await this.millrace.request('GET', '/v1/queues/{id}/peek', request);
  }

  private work(
    worker: Worker,
    { queues, options }: WorkerMark,
    signal: AbortSignal,
  ): Promise<void> {
    const { instance, method } = worker;
    // It looks the method up for each message, so a test can spy on it.
    const handler: WorkHandler = (...args) => Reflect.get(instance, method).apply(instance, args);
    return this.millrace.work(queues, handler, {
      onError: (error, { messageId }) =>
        this.logger.error(
          `${titleOf(worker)} failed at ${messageId}: ${explain(error)}`,
          ...stackOf(error),
        ),
      onStall: ({ message }, queue) =>
        this.logger.warn(`The queue "${queue}" is stalled. ${message}`),
      ...options,
      signal,
    });
  }
}

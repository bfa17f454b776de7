import { Millrace, MillraceError, type Night, type RunningWorker } from '@millrace/client';
import {
  Inject,
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import { ContextIdFactory, ModulesContainer } from '@nestjs/core';

import { explain, misconfigured, stackOf } from '../errors.js';
import { OPTIONS, type MillraceModuleOptions } from '../options.js';
import {
  DEFAULT_GRACE_SECONDS,
  DEFAULT_START_CHECK_SECONDS,
  keepWorking,
} from '../workers/keep-working.js';
import { isSame } from '../workers/plan-workers.js';
import { nightlyMarks } from './nightly-job.decorator.js';

type Method = ReturnType<typeof nightlyMarks.findIn>[number];

/** Starts and stops the application's `@NightlyJob` methods. */
@Injectable()
export class NightlyJobs implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('Millrace');
  private readonly stopping = new AbortController();
  private readonly running: Promise<void>[] = [];
  private readonly started = new Map<string, RunningWorker>();

  constructor(
    @Inject(Millrace) private readonly millrace: Millrace,
    @Inject(OPTIONS) private readonly options: MillraceModuleOptions,
    @Inject(ModulesContainer) private readonly modules: ModulesContainer,
  ) {}

  /** @throws MillraceError if Millrace refuses a job. Then none starts. */
  async onApplicationBootstrap(): Promise<void> {
    // Nest can call the hook twice for a microservice.
    if (this.options.workers === false || this.running.length > 0) return;
    for (const name of nightlyMarks.perhapsHiddenIn(this.modules))
      this.logger.warn(`${name} does not run. A scoped factory must have the class as its token.`);
    const byName = new Map<string, Method>();
    for (const method of nightlyMarks.findIn(this.modules)) {
      const other = byName.get(method.mark.name);
      if (other && !isSame(other, method))
        throw misconfigured(`Give ${other.name} and ${method.name} different names.`);
      byName.set(method.mark.name, method);
    }
    const starts = await Promise.all([...byName.values()].map((each) => this.prepare(each)));
    this.running.push(...starts.map((start) => start()));
  }

  async onModuleDestroy(): Promise<void> {
    this.stopping.abort();
    const { graceSeconds = DEFAULT_GRACE_SECONDS } = this.options;
    // `keepWorking` logs the error of a worker.
    await Promise.allSettled([...this.started.values()].map((one) => one.close({ graceSeconds })));
    await Promise.all(this.running.splice(0));
  }

  /** @returns a function that runs the job until the stop */
  private async prepare({ name, mark, instance, method, resolve }: Method) {
    const title = `The nightly job ${name}`;
    const job = this.millrace.nightly(mark.name, mark.settings);
    const { startCheckSeconds = DEFAULT_START_CHECK_SECONDS } = this.options;
    const limit = AbortSignal.timeout(Math.ceil(startCheckSeconds * 1000));
    await job.ensure({ signal: limit }).catch((error: unknown) => {
      if (error instanceof MillraceError)
        throw new MillraceError(error.code, `${title} cannot start: ${explain(error)}`, error);
      if (error !== limit.reason) throw error;
      this.logger.warn(`${title} waits for Millrace, which does not respond.`);
    });
    const handle = async (night: Night): Promise<unknown> => {
      const target = resolve ? await resolve(night, ContextIdFactory.create()) : instance;
      return Reflect.get(target, method).call(target, night);
    };
    const onError = (error: unknown): void =>
      this.logger.error(`${title} has failed: ${explain(error)}`, ...stackOf(error));
    const { signal } = this.stopping;
    return (): Promise<void> =>
      keepWorking(title, this.logger, signal, () => {
        const worker = job.work(handle, { onError, signal });
        this.started.set(mark.name, worker);
        return worker;
      });
  }
}

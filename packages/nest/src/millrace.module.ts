import { Millrace, type Logger as ClientLogger, type QueueSettings } from '@millrace/client';
import { Global, Inject, Logger, Module, type DynamicModule } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';

import { EarlyStopModule } from './early-stop.module.js';
import { explain, stackOf } from './errors.js';
import { DISTANCES, startLastAndStopFirst } from './hook-order.js';
import { NightlyJobs } from './nightly/nightly-jobs.js';
import { ConfigurableModuleClass, OPTIONS, type MillraceModuleOptions } from './options.js';
import { queueModule } from './queues.js';
import { WebhookSetup } from './webhooks/webhook-setup.js';
import { QueueWorkers } from './workers/queue-workers.js';

function nestLogger(): ClientLogger {
  const logger = new Logger('Millrace');
  return {
    warn: (text) => logger.warn(text),
    error: (error) => logger.error(explain(error), ...stackOf(error)),
  };
}

/** The client refuses the options that neither it nor the module knows. */
function createClient(options: MillraceModuleOptions): Millrace {
  const {
    workers: _workers,
    startCheckSeconds: _seconds,
    graceSeconds: _grace,
    globalEnhancers: _enhancers,
    webhooks: _webhooks,
    ...rest
  } = options;
  return new Millrace({ ...rest, logger: rest.logger ?? nestLogger() });
}

/**
 * Provides the client `Millrace` to all modules, runs each `@QueueWorker` and `@NightlyJob`, and
 * holds the secrets of `@VerifyWebhook`. Import it once, with `forRoot` or `forRootAsync`.
 */
@Global()
@Module({
  imports: [EarlyStopModule],
  providers: [
    { provide: Millrace, inject: [OPTIONS], useFactory: createClient },
    QueueWorkers,
    NightlyJobs,
    WebhookSetup,
  ],
  exports: [Millrace, QueueWorkers, NightlyJobs, OPTIONS],
})
export class MillraceModule extends ConfigurableModuleClass {
  constructor(@Inject(ModulesContainer) modules: ModulesContainer) {
    super();
    startLastAndStopFirst(modules, MillraceModule, DISTANCES.workers);
  }

  /** Without options, the client reads `MILLRACE_URL` and `MILLRACE_API_KEY`, or finds `millrace dev`. */
  static override forRoot(options: MillraceModuleOptions = {}): DynamicModule {
    return super.forRoot(options);
  }

  /**
   * Provides a queue's handle to all modules, for `@InjectQueue(name)`. Its first `add`, or the start
   * of its `@QueueWorker`, creates the queue with these settings if it is missing.
   */
  static registerQueue(name: string, settings?: QueueSettings): DynamicModule {
    return queueModule(name, settings);
  }
}

import { Inject, Module, Optional, type OnModuleDestroy } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';

import { NightlyJobs } from './nightly/nightly-jobs.js';
import { MillraceOutbox } from './outbox/outbox.js';
import { QueueWorkers } from './workers/queue-workers.js';

/**
 * Nest 10 stops modules in the order of their start, so the workers and the relay would stop last.
 * This module starts first, and so stops them in time. Later versions reverse the order, and then it
 * finds them stopped already.
 */
@Module({})
export class EarlyStopModule {
  constructor(
    @Inject(ModulesContainer) modules: ModulesContainer,
    // An application's test may have replaced either with a fake that has no hooks.
    @Inject(QueueWorkers) private readonly workers: Partial<OnModuleDestroy>,
    @Inject(NightlyJobs) private readonly nightly: NightlyJobs,
    @Optional() @Inject(MillraceOutbox) private readonly outbox?: Partial<OnModuleDestroy>,
  ) {
    for (const module of modules.values())
      if (module.metatype === EarlyStopModule) module.distance = Number.MAX_SAFE_INTEGER;
  }

  async onModuleDestroy(): Promise<void> {
    await Promise.all([this.workers.onModuleDestroy?.(), this.nightly.onModuleDestroy()]);
    await this.outbox?.onModuleDestroy?.();
  }
}

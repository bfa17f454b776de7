import { Millrace } from '@millrace/client';
import type { Database } from '@millrace/client/outbox';
import { Inject, Module, type DynamicModule } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';

import { DISTANCES, startLastAndStopFirst } from '../hook-order.js';
import { MillraceOutbox, type OutboxOptions } from './outbox.js';

/** Provides `MillraceOutbox` to all modules, and runs its relay. It needs `MillraceModule`. */
@Module({})
export class MillraceOutboxModule {
  constructor(@Inject(ModulesContainer) modules: ModulesContainer) {
    startLastAndStopFirst(modules, MillraceOutboxModule, DISTANCES.relay);
  }

  /** The database must come from a global module, or from one of `imports`. */
  static forRoot({ dataSource, imports = [], ...relay }: OutboxOptions): DynamicModule {
    const provider = {
      provide: MillraceOutbox,
      inject: [dataSource, Millrace],
      useFactory: (database: Database, millrace: Millrace) =>
        MillraceOutbox.open(database, millrace, relay),
    };
    return {
      module: this,
      global: true,
      imports,
      providers: [provider],
      exports: [MillraceOutbox],
    };
  }
}

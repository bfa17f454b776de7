import { Millrace } from '@millrace/client';
import type { Queryable } from '@millrace/client/outbox';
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

  /** The data source must come from a global module, as that of `TypeOrmModule.forRoot` does. */
  static forRoot({ dataSource, ...relay }: OutboxOptions): DynamicModule {
    const provider = {
      provide: MillraceOutbox,
      inject: [dataSource, Millrace],
      useFactory: (database: Queryable, millrace: Millrace) =>
        MillraceOutbox.open(database, millrace, relay),
    };
    return { module: this, global: true, providers: [provider], exports: [MillraceOutbox] };
  }
}

import type { Millrace, NewEvent } from '@millrace/client';
import { outbox, type Outbox, type Queryable, type RelayOptions } from '@millrace/client/outbox';
import {
  Logger,
  type InjectionToken,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';

import { explain, misconfigured, stackOf } from '../errors.js';

/** Options of `MillraceOutboxModule`. Nest's logger is the default of `onError`. */
export interface OutboxOptions extends Omit<RelayOptions, 'signal'> {
  /** The token of a TypeORM data source on Postgres: `DataSource`, or `getDataSourceToken(name)`. */
  readonly dataSource: InjectionToken;
}

/** The `EntityManager` of a TypeORM transaction. */
export interface Transaction extends Queryable {
  readonly queryRunner?: { readonly isTransactionActive: boolean };
}

/** Publishes events if, and only if, their TypeORM transaction commits. */
export class MillraceOutbox implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('Millrace');
  private readonly stopping = new AbortController();
  private relaying: Promise<void> | undefined;

  constructor(
    private readonly box: Outbox,
    private readonly options: RelayOptions,
  ) {}

  /**
   * Creates the tables if they are missing, so every hook of the application can add events.
   * @throws MillraceError CLIENT.ARGUMENT_INVALID, or the driver's error
   */
  static async open(
    dataSource: Queryable,
    millrace: Millrace,
    options: RelayOptions,
  ): Promise<MillraceOutbox> {
    // Without its `manager`, which libraries for `@Transactional` turn into the transaction's own.
    const box = outbox({ query: (sql, values) => dataSource.query(sql, values) }, millrace);
    await box.setup();
    // A relay that is stopped from the start only checks its options.
    await box.relay({ ...options, signal: AbortSignal.abort() });
    return new MillraceOutbox(box, options);
  }

  /**
   * Writes an event in the transaction and returns its id. Change the entity's row first, so that
   * its lock orders the events of one key.
   * @throws MillraceError CLIENT.EVENT_INVALID, CLIENT.ARGUMENT_INVALID, or the driver's error
   */
  async add(manager: Transaction, topic: string, event: NewEvent): Promise<string> {
    if (!manager.queryRunner?.isTransactionActive)
      throw misconfigured('Pass the manager of an open transaction, from dataSource.transaction.');
    return this.box.add(manager, topic, event);
  }

  onApplicationBootstrap(): void {
    this.relaying ??= this.box.relay({
      onError: (error, row) => {
        const failed = row ? `publish its row ${row.position} to "${row.topic}"` : 'use its table';
        this.logger.error(`The outbox cannot ${failed}: ${explain(error)}`, ...stackOf(error));
      },
      ...this.options,
      signal: this.stopping.signal,
    });
  }

  async onModuleDestroy(): Promise<void> {
    this.stopping.abort();
    await this.relaying;
  }
}

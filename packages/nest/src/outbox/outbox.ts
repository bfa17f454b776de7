import type { AnyEvents, Millrace } from '@millrace/client';
import {
  outbox,
  type Database,
  type Outbox,
  type RelayOptions,
  type TableOptions,
} from '@millrace/client/outbox';
import { Logger, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';

import { schemaOf, type DatabaseOptions } from '../database.js';
import { explain, stackOf } from '../errors.js';

/** Options of `MillraceOutboxModule`. Nest's logger is the default of `onError`. */
export interface OutboxOptions extends DatabaseOptions, Omit<RelayOptions, 'signal'> {}

/** Publishes events if, and only if, their transaction commits. */
export class MillraceOutbox<Events = AnyEvents> implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('Millrace');
  private readonly stopping = new AbortController();
  private relaying: Promise<void> | undefined;

  constructor(
    private readonly box: Outbox<Events>,
    private readonly options: RelayOptions,
  ) {}

  /**
   * Creates the tables if they are missing, so every hook of the application can add events.
   * @throws MillraceError CLIENT.ARGUMENT_INVALID, or the driver's error
   */
  static async open(
    dataSource: Database,
    millrace: Millrace,
    { schema = schemaOf(dataSource), ...options }: RelayOptions & TableOptions,
  ): Promise<MillraceOutbox> {
    const box = outbox(dataSource, millrace, { schema });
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
  add(...args: Parameters<Outbox<Events>['add']>): Promise<string> {
    return this.box.add(...args);
  }

  /** Like a queue's `add`, in the transaction. It returns the event's own id. */
  readonly addJob: Outbox['addJob'] = (...args) => this.box.addJob(...args);

  /** Like `add`, but Millrace publishes the event later. A delay counts from this call. */
  schedule(...args: Parameters<Outbox<Events>['schedule']>): Promise<string> {
    return this.box.schedule(...args);
  }

  /** Cancels a scheduled event after the commit. It has no effect on a published or unknown one. */
  cancel(...args: Parameters<Outbox['cancel']>): Promise<void> {
    return this.box.cancel(...args);
  }

  /** The events that the relay could not publish, for example because a schema rejects them. */
  get rejected(): Outbox['rejected'] {
    return this.box.rejected;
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

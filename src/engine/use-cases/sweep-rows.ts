import { Inject, Injectable, Logger } from '@nestjs/common';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { forEachYielding } from '#lib/async/for-each-yielding.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { OrphanWatch } from '../core/orphan-watch.js';
import { DELIVERY_OPTIONS, type DeliveryModuleOptions } from '../delivery-module.options.js';
import { RowSweep, type OrphanedRows } from '../persistence/row-sweep.js';

const EVERY_MS = 600_000;

/** Regularly deletes rows that are no longer needed. */
@Injectable()
export class SweepRows {
  private readonly logger: Logger;
  private readonly orphans = new OrphanWatch();

  constructor(
    @Inject(DELIVERY_OPTIONS) { module }: DeliveryModuleOptions,
    private readonly rows: RowSweep,
    private readonly directory: SubscriptionDirectory,
    @Inject(CLOCK) private readonly clock: Clock,
    tasks: TaskRunner,
  ) {
    this.logger = new Logger(`Delivery ${module}`);
    tasks.add({
      name: `Deleting unneeded rows of ${module}`,
      everyMs: EVERY_MS,
      run: () => this.execute(),
    });
  }

  /** @throws DatabaseUnavailable */
  private async execute(): Promise<void> {
    await this.rows.sweepDone();
    await this.rows.sweepFloors();
    await this.rows.sweepSeeks();
    await this.rows.sweepCounts();
    await this.dropOrphans();
  }

  /**
   * Deletes the rows of subscriptions that have been missing for a day. It waits that long because
   * a subscription that this process does not know may still exist: a state topic that was lost
   * contains no subscriptions, and one that is being rewritten does not contain all of them yet.
   */
  private async dropOrphans(): Promise<void> {
    const known: string[] = [];
    await forEachYielding(this.directory.values(), ({ uid }) => known.push(uid));
    const found = known.length === 0 ? [] : await this.rows.findOrphans(known);
    const missing = found.map(({ uid }) => uid);
    const dropped = this.orphans.observe(missing, this.clock.monotonicMs());
    for (const rows of found) if (dropped.has(rows.uid)) await this.drop(rows);
  }

  private async drop(rows: OrphanedRows): Promise<void> {
    const { uid, deadLetters, otherPending, lanes, gaps, operations } = rows;
    this.logger.warn(
      `Subscription ${uid} has been missing for a day, so its rows are deleted: ` +
        `${deadLetters} dead letters, ${otherPending} other pending records, ${lanes} lanes, ` +
        `${gaps} gaps, ${operations} operations.`,
    );
    await this.rows.removeRows(uid);
  }
}

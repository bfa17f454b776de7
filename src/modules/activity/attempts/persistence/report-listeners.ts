import { Injectable } from '@nestjs/common';
import type { EntityManager } from 'typeorm';

import type { ActivityReport } from '#model/deliveries/attempt-report.js';

/**
 * Writes what follows from reports, in the transaction that stores them. Each report is committed
 * exactly once, and only one such transaction runs at a time, over all processes. After a rejection
 * the same reports come again, unless Postgres rejected their data.
 */
export type ReportListener = (
  manager: EntityManager,
  reports: readonly ActivityReport[],
) => Promise<void>;

/** The features of `activity` that use reports. Add a listener in a provider's constructor. */
@Injectable()
export class ReportListeners {
  private readonly listeners: ReportListener[] = [];

  add(listener: ReportListener): void {
    this.listeners.push(listener);
  }

  /** Calls the listeners one after the other. */
  async notify(manager: EntityManager, reports: readonly ActivityReport[]): Promise<void> {
    for (const listener of this.listeners) await listener(manager, reports);
  }
}

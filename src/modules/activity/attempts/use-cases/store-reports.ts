import { Injectable, Logger } from '@nestjs/common';
import type { Counter } from 'prom-client';

import type { LogSlice } from '#kafka/client/event-log.js';
import { ContractViolated } from '#kafka/transport/transport.errors.js';
import { ReportTopic } from '#kits/telemetry/attempt-log/report-topic.js';
import { messageOf } from '#lib/errors/message-of.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import type { ActivityReport } from '#model/deliveries/attempt-report.js';
import type { LogRecord } from '#model/log/log-record.js';
import {
  isCausedByReports,
  ReportStore,
  type ReportPosition,
} from '../persistence/report.store.js';
import { ExpireAttempts } from './expire-attempts.js';

const WARN_EVERY_MS = 10_000;

interface ReportAtOffset {
  readonly offset: number;
  readonly report: ActivityReport;
}

/** Stores the reports among records. It skips each record that it can never store. */
@Injectable()
export class StoreReports {
  private readonly logger = new Logger(StoreReports.name);
  private readonly rejected: Counter;
  private quietUntil = 0;

  constructor(
    private readonly topic: ReportTopic,
    private readonly store: ReportStore,
    private readonly expiry: ExpireAttempts,
    registry: MetricsRegistry,
  ) {
    this.rejected = registry.counter(
      'millrace_reports_rejected_total',
      'Records in the topic of attempts that were skipped as forged or malformed.',
    );
  }

  /**
   * @param from where the slice starts
   * @returns the stored position afterwards
   * @throws an error of Postgres: read the slice again
   */
  async execute(from: ReportPosition, slice: LogSlice): Promise<ReportPosition> {
    const { records, nextOffset: offset, leaderEpoch } = slice;
    const read = records.flatMap((record) => this.open(record));
    const position = await this.storeAll(from, { ...from, offset, leaderEpoch }, read);
    this.expiry.noteGrowth(records.reduce((sum, { bytes }) => sum + bytes, 0));
    return position;
  }

  private open(record: LogRecord): readonly ReportAtOffset[] {
    try {
      return [{ offset: record.offset, report: this.topic.open(record) }];
    } catch (error) {
      if (!(error instanceof ContractViolated)) throw error;
      this.reject(record.offset, error);
      return [];
    }
  }

  /** If a report causes a failure, this halves the reports until that one is alone. */
  private async storeAll(
    from: ReportPosition,
    to: ReportPosition,
    read: readonly ReportAtOffset[],
  ): Promise<ReportPosition> {
    try {
      const reports = read.map(({ report }) => report);
      return await this.store.advance({ from, to, reports, loses: false });
    } catch (error) {
      if (read.length === 0 || !isCausedByReports(error)) throw error;
      const half = Math.floor(read.length / 2);
      const middle = { ...to, offset: read[half]!.offset };
      if (half === 0) {
        this.reject(middle.offset, error);
        return this.store.advance({ from, to, reports: [], loses: true });
      }
      await this.storeAll(from, middle, read.slice(0, half));
      return this.storeAll(middle, to, read.slice(half));
    }
  }

  private reject(offset: number, error: unknown): void {
    this.rejected.inc();
    if (performance.now() < this.quietUntil) return;
    this.quietUntil = performance.now() + WARN_EVERY_MS;
    this.logger.warn(`Offset ${offset} of ${this.topic.name} is skipped: ${messageOf(error)}`);
  }
}

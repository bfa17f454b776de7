import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { packRanges, type AttemptRange } from '#kits/telemetry/attempt-log/attempt-ranges.js';
import { ReportTopic } from '#kits/telemetry/attempt-log/report-topic.js';
import type { AppSettings } from '#lib/config/settings.js';
import { newUid } from '#lib/entities/ids.js';
import type {
  ActivityReport,
  AttemptFacts,
  AttemptGroup,
} from '#model/deliveries/attempt-report.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { uniqueName } from '../../support/client.js';
import { ModuleApp, startModules, type TestBed } from '../../support/module-app.js';

/** The facts of a success. */
export const success: AttemptFacts = {
  topicId: 'topic',
  partition: 0,
  status: 'delivered',
  trigger: 'schedule',
};

/** An attempt of one event. Later offsets have later times. */
export const single = (offset: number): AttemptRange => ({
  offset,
  count: 1,
  at: 1_000 + offset,
  durationMs: 3,
});

/** Attempts in the form of a report. */
export const groupsOf = (
  { uid }: SubscriptionState,
  ranges: readonly AttemptRange[],
  facts: Partial<AttemptFacts> = {},
): readonly AttemptGroup[] =>
  packRanges(ranges).map((pack) => ({ subscriptionUid: uid, ...success, ...facts, ...pack }));

/** The module `activity` alone. The test sends the reports. */
export class AttemptsApp extends ModuleApp {
  private readonly reporter = newUid();
  private sequence = 0;

  static async start(bed: TestBed, more?: Partial<AppSettings>): Promise<AttemptsApp> {
    return new AttemptsApp(await startModules(bed, ['activity'], more), bed);
  }

  get topic(): ReportTopic {
    return this.app.get(ReportTopic);
  }

  query<Row>(sql: string): Promise<Row[]> {
    return this.app.get<DataSource>(getDataSourceToken('activity')).query(sql);
  }

  subscribe(more: Partial<SubscriptionState> = {}): SubscriptionState {
    const since = new Date().toISOString();
    const state = {
      uid: newUid(),
      id: uniqueName('sub'),
      topic: 'orders',
      topicUid: newUid(),
      kafkaTopicId: success.topicId,
      kind: 'stream',
      settings: null,
      tenant: 'blue',
      start: {},
      filters: [{ number: 1, from: {}, filter: null }],
      recordHeaders: [],
      status: 'active',
      reason: null,
      since,
      createdAt: since,
      ...more,
    } as SubscriptionState;
    this.apply(subscriptionsState, state.uid, state);
    return state;
  }

  /** The text of the next report. */
  report(attempts: readonly AttemptGroup[], more: Partial<ActivityReport> = {}): string {
    const head = { reporter: this.reporter, sequence: (this.sequence += 1), at: Date.now() };
    return JSON.stringify({ ...head, attempts, ...more });
  }

  send(attempts: readonly AttemptGroup[], more?: Partial<ActivityReport>): Promise<void> {
    return this.topic.send(this.report(attempts, more));
  }
}

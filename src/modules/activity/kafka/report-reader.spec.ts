import { WakeUp } from '#common/async/wake-up.js';
import type { EventLog } from '#kafka/client/event-log.js';
import type { ReportTopic } from '#shared/telemetry/attempt-log/report-topic.js';
import type { ReportStore } from '../persistence/report.store.js';
import type { StoreReports } from '../use-cases/attempts/store-reports.js';
import { ReportReader } from './report-reader.js';

describe('the reader of reports', () => {
  it('stops although Postgres does not answer', async () => {
    const storing = new WakeUp();
    const read = () => ({ next: async () => ({ nextOffset: 1 }), close: async () => undefined });
    const reader = new ReportReader(
      { read } as unknown as EventLog,
      { name: 'attempts' } as ReportTopic,
      { position: async () => ({ topicId: 'id', offset: 0, leaderEpoch: -1 }) } as ReportStore,
      { execute: () => new Promise(() => storing.wake()) } as unknown as StoreReports,
      { onFailover() {} } as never,
    );
    await reader.onApplicationBootstrap();
    await storing.wait();
    await expect(reader.onModuleDestroy()).resolves.toBeUndefined();
  });
});

import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import type { EventLog } from '#kafka/client/event-log.js';
import type { ReportTopic } from '#kits/telemetry/attempt-log/report-topic.js';
import { WakeUp } from '#lib/async/wake-up.js';
import type { ReportStore } from '../persistence/report.store.js';
import type { StoreReports } from '../use-cases/store-reports.js';
import { ReportReader } from './report-reader.js';

function readerThatStores(execute: () => Promise<unknown>): ReportReader {
  const read = () => ({ next: async () => ({ nextOffset: 1 }), close: async () => undefined });
  return new ReportReader(
    { read } as unknown as EventLog,
    { name: 'attempts' } as ReportTopic,
    { position: async () => ({ topicId: 'id', offset: 0, leaderEpoch: -1 }) } as ReportStore,
    { execute } as unknown as StoreReports,
    { onFailover() {} } as never,
  );
}

describe('the reader of reports', () => {
  afterEach(() => jest.restoreAllMocks());

  it('stops although Postgres does not answer', async () => {
    const storing = new WakeUp();
    const reader = readerThatStores(() => new Promise(() => storing.wake()));
    await reader.onApplicationBootstrap();
    await storing.wait();
    await expect(reader.onModuleDestroy()).resolves.toBeUndefined();
  });

  it('warns once of an outage of Postgres', async () => {
    const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
    const thirdTry = new WakeUp();
    let tries = 0;
    const reader = readerThatStores(async () => {
      if ((tries += 1) === 3) thirdTry.wake();
      throw new Error('Postgres is down.');
    });
    await reader.onApplicationBootstrap();
    await thirdTry.wait();
    await reader.onModuleDestroy();
    expect(warn).toHaveBeenCalledTimes(1);
  });
});

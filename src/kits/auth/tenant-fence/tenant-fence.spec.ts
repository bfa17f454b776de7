import { jest } from '@jest/globals';

import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { STATEMENT_TIMEOUT_MS } from '#lib/database/session.js';
import { TenantFence } from './tenant-fence.js';

describe('a fence while Kafka is silent', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  const manager = { query: async () => ['a fence'] };
  const run = (work: (tx: object) => unknown) => work({ manager });
  const fence = new TenantFence(
    { caughtUp: () => new Promise(() => undefined) } as never,
    { isDeleted: () => false } as never,
    { find: () => ({ unitOfWork: { run, runWithoutWaiting: run } }) } as never,
  );

  it.each<[string, () => Promise<unknown>]>([
    ['creation', () => fence.pass(manager as never, ['acme'])],
    ['deletion', () => fence.clear('sources', { id: 'acme' } as never, async () => 0)],
  ])('refuses a %s before Postgres ends its idle transaction', async (_, begin) => {
    const failed = jest.fn();
    begin().catch(failed);
    await jest.advanceTimersByTimeAsync(STATEMENT_TIMEOUT_MS - 1);
    expect(failed).toHaveBeenCalledWith(expect.any(TransportUnavailable));
  });
});

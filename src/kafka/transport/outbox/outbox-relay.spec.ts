import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { OutboxRelay, type RelayParts } from './outbox-relay.js';

describe('a failing relay that stops', () => {
  beforeAll(() => Logger.overrideLogger(false));
  afterEach(() => jest.restoreAllMocks());

  it.each([
    ['tries once more after a short failure', 1_000, 1],
    ['takes no turn at the connections if it is stuck', 6_000, 0],
  ])('%s', async (_, failingMs, attempts) => {
    jest.spyOn(performance, 'now').mockReturnValue(failingMs);
    const transaction = jest.fn(() => Promise.reject(new Error('Kafka is away')));
    const dataSource = { driver: {}, manager: { query: async () => [{}] }, transaction };
    const parts: unknown = { dataSource, producer: { close() {} } };
    const relay = new OutboxRelay(parts as RelayParts);
    relay['failingSince'] = 0;
    relay.start();
    await relay.stop();
    expect(transaction).toHaveBeenCalledTimes(attempts);
  });
});

import { jest } from '@jest/globals';

import { DeadlinePassed } from '#kafka/transport/transport.errors.js';
import { StoreEntries } from './store-entries.js';

describe('storing entries after a slow lookup of their topic', () => {
  beforeEach(() => void jest.useFakeTimers({ now: 0 }));
  afterEach(() => void jest.useRealTimers());

  function storeAfter(lookupMs: number) {
    const rules = {
      awaitTopics: async () => undefined,
      topicFor: async () => jest.setSystemTime(lookupMs),
    };
    const unused = undefined as never;
    return new StoreEntries(rules as never, unused, unused, unused).execute('a', [], [], 12_000);
  }

  it('continues while the sender waits', async () => {
    await expect(storeAfter(11_999)).resolves.toEqual([]);
  });

  it('does not begin after the sender has given up', async () => {
    await expect(storeAfter(12_000)).rejects.toThrow(DeadlinePassed);
  });
});

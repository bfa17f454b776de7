import { jest } from '@jest/globals';

import { DeadlinePassed } from '#kafka/transport/transport.errors.js';
import { ADMIN } from '#kits/auth/principal.js';
import { PublishEvents } from './publish-events.js';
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
    return new StoreEntries(rules as never, unused, unused).execute(
      { topic: 'a', entries: [] },
      [],
      12_000,
    );
  }

  it('continues while the sender waits', async () => {
    await expect(storeAfter(11_999)).resolves.toEqual([]);
  });

  it('does not begin after the sender has given up', async () => {
    await expect(storeAfter(12_000)).rejects.toThrow(DeadlinePassed);
  });

  it('does not begin for the public command either', async () => {
    const rules = { topicFor: async () => jest.setSystemTime(12_000) };
    const command = { topic: 'a', events: [], batch: true, principal: ADMIN, deadline: 12_000 };
    const published = PublishEvents.prototype.execute.call(
      Object.assign(Object.create(PublishEvents.prototype), { rules }),
      command,
    );
    await expect(published).rejects.toThrow(DeadlinePassed);
  });
});

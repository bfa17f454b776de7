import { DeadLetterTooLarge } from '../delivery.errors.js';
import type { DeadLetterStore } from '../persistence/dead-letter.store.js';
import { SimulatedRegistry } from '../runtime/testing/simulated-registry.js';
import { ManageDeadLetters } from './manage-dead-letters.js';

function findWith(json: string) {
  const stored = {
    summary: { id: '1' },
    position: { topic: 'orders', topicId: 't', partition: 0, offset: 7 },
    record: { key: null, value: Buffer.from(json), headers: [], timestamp: 0 },
  };
  const store = {
    rowIds: async () => ['1'],
    find: async () => stored,
  } as unknown as DeadLetterStore;
  const directory = { find: () => ({ topic: 'orders' }) };
  return new ManageDeadLetters(
    store,
    directory as never,
    new SimulatedRegistry() as never,
    {} as never,
  ).find({
    subscriptionUid: 'uid-1',
    id: '1',
  });
}

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

describe('the event of a dead letter', () => {
  it('has its data', async () => {
    expect((await findWith(nested(2))).event).toMatchObject({ data: [[]] });
  });

  it.each([
    ['long', `["${'x'.repeat(2_000_000)}"]`],
    ['deep', nested(100_000)],
  ])('is left to the topic if it is too %s', async (_, json) => {
    await expect(findWith(json)).rejects.toBeInstanceOf(DeadLetterTooLarge);
  });
});

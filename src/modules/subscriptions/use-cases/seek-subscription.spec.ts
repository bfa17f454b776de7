import type { SeekRequest } from '#kafka/contracts/delivery-requests.js';
import type { Principal } from '#kits/auth/principal.js';
import type { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { Cipher } from '#lib/encryption/cipher.js';
import type { Clock } from '#lib/time/clock.js';
import { Confirmations } from '../kinds/confirmations.js';
import type { DeliveryKinds } from '../kinds/delivery-kinds.js';
import type { ReadSubscriptions } from './read-subscriptions.js';
import { SeekSubscription, type SeekChoice } from './seek-subscription.js';

/** Makes a dry run from offset 40 of 100, and then changes the state. */
async function previewed(to: unknown, change: object) {
  const harness = { uid: 'uid-1', topicId: 'topic-1', ends: { 0: 100 }, position: 40, nowMs: 0 };
  const moves: SeekRequest['offsets'][] = [];
  const get = async () => ({ uid: harness.uid, kind: 'stream', filters: [] });
  const fixStart = async () => ({ kafkaTopicId: harness.topicId, offsets: harness.ends });
  const ask = async (_kind: string, _name: string, { offsets, dryRun }: SeekRequest) => {
    if (!dryRun) moves.push(offsets);
    return { partitions: [{ partition: 0, from: harness.position, to: offsets[0] }] };
  };
  const useCase = new SeekSubscription(
    { get } as unknown as ReadSubscriptions,
    { fixStart } as unknown as LogPositions,
    { ask } as unknown as DeliveryKinds,
    new Confirmations(new Cipher(Buffer.alloc(32)), {
      now: () => new Date(harness.nowMs),
    } as Clock),
  );
  const seek = (choice: SeekChoice) => useCase.execute({} as Principal, 'billing', choice);
  const { confirmation } = await seek({ to, dryRun: true });
  Object.assign(harness, change);
  return { moves, confirm: () => seek({ confirmation }) };
}

describe('a confirmed seek', () => {
  it.each([
    ['events and partitions were added', 'latest', { ends: { 0: 130, 1: 5 } }, 100],
    [
      'its time has another offset now',
      { time: '2030-01-01T00:00:00Z' },
      { ends: { 0: 130 } },
      100,
    ],
    ['the subscription has passed it', 'latest', { ends: { 0: 130 }, position: 120 }, 100],
    ['the subscription has moved back to it', { offsets: { 0: 10 } }, { position: 10 }, 10],
  ])('goes to the previewed offset although %s', async (_, to, change, offset) => {
    const { confirm, moves } = await previewed(to, change);
    await confirm();
    expect(moves).toEqual([{ 0: offset }]);
  });

  it.each([
    ['it has expired', { nowMs: 15 * 60_000 }],
    ['the subscription was created again', { uid: 'uid-2' }],
    ['the topic was created again', { topicId: 'topic-2' }],
    ['the topic now ends before its offsets', { ends: { 0: 99 } }],
    ['the subscription has moved back', { position: 39 }],
  ])('moves nothing if %s', async (why, change) => {
    const { confirm, moves } = await previewed('latest', change);
    await expect(confirm()).rejects.toThrow(why);
    expect(moves).toEqual([]);
  });
});

import type { StoredProgress } from '#engine/core/checkpoint.js';
import { orderKeyOf, partitionOrderKey } from '#engine/core/order-key.js';
import { isFinished } from '../../../../../packages/client/src/kafka/mark.js';
import { memberProgressOf } from './member-progress.js';

const lane = { partition: 0, topicId: 'id', epoch: 0, knownEpoch: 0, isSeeking: false, leased: 0 };
const progressOf = (more: Partial<StoredProgress>, ordering = 'key-or-partition') =>
  memberProgressOf(
    { ...lane, position: 1_000, settled: null, rows: [], unlistedFrom: null, ...more },
    0,
    ordering,
  );

describe("a partition's progress, as a member reads it", () => {
  const [text, binary] = [Buffer.from('customer'), Buffer.from('ff3a9c0012', 'hex')];

  it.each([
    ['a key', text, orderKeyOf(text, undefined)],
    ["a tenant's key", text, orderKeyOf(text, 'acme')],
    ["a binary key that looks like a tenant's", binary, orderKeyOf(binary, undefined)],
    ['no key', null, partitionOrderKey(undefined)],
  ])('has the records behind a retrying one with %s as unfinished', (_, key, orderKey) => {
    const progress = progressOf({ rows: [[5, orderKey]] });
    expect(progress.offset).toBe(5);
    expect(isFinished(progress, 6, key)).toBe(false);
    expect(isFinished(progress, 6, Buffer.from('other'))).toBe(true);
  });

  it('calls nothing finished behind what it cannot list', () => {
    const rows = Array.from({ length: 400 }, (_, offset) => [offset, `key ${offset}`] as const);
    expect(progressOf({ rows })).toMatchObject({ offset: 0, until: 350, isTroubled: true });
    expect(progressOf({ unlistedFrom: 7 })).toMatchObject({
      offset: 7,
      until: 7,
      isTroubled: true,
    });
    expect(progressOf({ rows: [[5, 'key']] }, 'partition')).toMatchObject({ offset: 5, until: 5 });
  });
});

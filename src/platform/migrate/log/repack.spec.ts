import { batchesIn } from '@millrace/kafka-protocol/records/batches.js';
import { encodeBatch } from '@millrace/kafka-protocol/records/encode-batch.js';
import { repack } from './repack.js';

it('merges small batches, but not across a hole or a change of the leader epoch', () => {
  const epochs = { 0: 1, 1: 1, 2: 2, 3: 2, 5: 2 };
  const stored = Object.entries(epochs).map(([offset, leaderEpoch]) =>
    encodeBatch([{ key: null, value: null }], { baseOffset: Number(offset), leaderEpoch }),
  );
  expect([...repack([...batchesIn(Buffer.concat(stored))], 0)]).toMatchObject([
    { offset: 0, count: 2 },
    { offset: 2, count: 2 },
    { offset: 5, count: 1 },
  ]);
});

import { batchesIn } from '@millrace/kafka-protocol/records/batches.js';
import { encodeBatch } from '@millrace/kafka-protocol/records/encode-batch.js';
import { clientBatches } from '@millrace/kafka-protocol/testing/client-batches.js';
import { cursorOf, repack } from './repack.js';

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

function* recordsIn(bytes: Buffer) {
  for (const batch of batchesIn(bytes))
    for (const record = cursorOf(batch); record.next();)
      yield [record.offset, record.timestamp, record.content];
}

it.each(Object.keys(clientBatches))('keeps the records of a batch in %s', (name) => {
  const stored = Buffer.from(clientBatches[name]!, 'base64');
  const [copy] = repack([...batchesIn(stored)], 0);
  expect([...recordsIn(copy!.bytes)]).toEqual([...recordsIn(stored)]);
});

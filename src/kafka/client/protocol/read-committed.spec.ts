import { batchAttributes } from '@millrace/kafka-protocol/records/batch-header.js';
import { batchesIn, type BatchView } from '@millrace/kafka-protocol/records/batches.js';
import { encodeBatch } from '@millrace/kafka-protocol/records/encode-batch.js';
import { storedBatch } from '../testing/stored-batch.js';
import { CommittedBatches } from './read-committed.js';

const batchOf = (
  producerId: number,
  baseOffset: number,
  attributes: number,
  key: Buffer,
): BatchView => {
  const about = { producerId, offset: baseOffset, attributes, key };
  const [batch] = batchesIn(storedBatch(['v'], about));
  if (batch === undefined) throw new Error('no batch');
  return batch;
};

const data = (producer: number, offset: number, transactional = true): BatchView =>
  batchOf(producer, offset, transactional ? batchAttributes.transactional : 0, Buffer.from('k'));
const marker = (producer: number, offset: number, type: 'abort' | 'commit'): BatchView =>
  batchOf(
    producer,
    offset,
    batchAttributes.transactional | batchAttributes.control,
    Buffer.from([0, 0, 0, type === 'abort' ? 0 : 1]),
  );

const shownOf = (
  batches: readonly BatchView[],
  aborted: readonly { producerId: number; firstOffset: number }[] | null,
): number[] => {
  const committed = new CommittedBatches(aborted);
  return batches
    .filter((batch) => committed.includes(batch))
    .map(({ header }) => header.baseOffset);
};

describe('committed batches', () => {
  it('exclude an aborted transaction and its marker, but not later batches of its producer', () => {
    const batches = [data(1, 0), data(2, 1), marker(1, 2, 'abort'), data(1, 3)];
    expect(shownOf(batches, [{ producerId: 1, firstOffset: 0 }])).toEqual([1, 3]);
  });

  it('include a committed transaction before an aborted one of the same producer', () => {
    const batches = [
      data(1, 0),
      marker(1, 1, 'commit'),
      data(1, 2),
      marker(1, 3, 'abort'),
      data(1, 4, false),
    ];
    expect(shownOf(batches, [{ producerId: 1, firstOffset: 2 }])).toEqual([0, 4]);
  });

  it("include a committed batch with a filler's key, except under READ_UNCOMMITTED", () => {
    const records = [{ key: Buffer.from('millrace.filler'), value: null }];
    const filler = encodeBatch(records, { transactional: true, producerId: 1 });
    const batches = [...batchesIn(filler), data(1, 1)];
    expect(shownOf(batches, [])).toEqual([0, 1]);
    expect(shownOf(batches, null)).toEqual([1]);
  });

  it('include batches that the producer wrote outside of transactions', () => {
    expect(shownOf([data(1, 0, false)], [{ producerId: 1, firstOffset: 0 }])).toEqual([0]);
  });
});

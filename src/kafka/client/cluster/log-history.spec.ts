import { batchLayout } from '@millrace/kafka-protocol/records/batch-header.js';
import { storedBatch } from '../testing/stored-batch.js';
import { LogHistory } from './log-history.js';

/** The log starts at 5. Epoch 20 wrote up to 10, epoch 30 up to 15, and the move ran in epoch 39. */
const moved = {
  topicId: 'n-ew',
  formerId: 'o-ld',
  partition: 0,
  copiedIn: 1,
  formerEpochs: [
    { leaderEpoch: 19, endOffset: 5 },
    { leaderEpoch: 20, endOffset: 10 },
    { leaderEpoch: 30, endOffset: 15 },
    { leaderEpoch: 39, endOffset: 15 },
  ],
};
const history = new LogHistory([], [moved]);
const epochs = history.epochs('o-ld', 0);

describe('a moved partition', () => {
  it('keeps the id of its topic, until that is created again', () => {
    const shown = ['n-ew', 'new', 'a-gain'].map((id) => history.idFromKafka(id));
    expect(shown).toEqual(['o-ld', 'old', 'a-gain']);
    expect(history.idToKafka('o-ld')).toBe('n-ew');
    expect(history.epochs('a-gain', 0).fromKafka(1)).toBe(1);
  });

  it.each([
    ['a batch across the start', 4, 0, 20],
    ['the last batch of an epoch', 8, 0, 20],
    ['a batch that a second leader has copied', 10, 1, 30],
    ['the first new batch', 15, 1, 41],
    ['a new batch in place of a lost copy', 10, 2, 42],
  ])('shows the epoch of %s', (_name, offset, leaderEpoch, shown) => {
    const batch = storedBatch(['a', 'b'], { offset, leaderEpoch });
    // Kafka may cut the last batch of a response anywhere.
    const response = Buffer.concat([batch, batch.subarray(0, 20)]);
    epochs.shiftBatches(response);
    expect(response.readInt32BE(batchLayout.leaderEpoch)).toBe(shown);
  });

  it('ends each former epoch where it did, or where Kafka has lost the copy', () => {
    const ends = (endOffset: number) =>
      [3, 25, 30, 39, 41].map(
        (epoch) => epochs.endFromKafka(epoch, { leaderEpoch: 1, endOffset }).endOffset,
      );
    expect([-1, 3, 39, 40, 42].map((epoch) => epochs.toKafka(epoch))).toEqual([-1, 1, 1, 0, 2]);
    expect(ends(99)).toEqual([5, 10, 15, 15, 99]);
    expect(ends(12)).toEqual([5, 10, 12, 12, 12]);
  });

  it('gets new epochs after a later restore', () => {
    const restore = { epochs: { new: [2] }, shift: 100 };
    const restored = new LogHistory([restore], [moved]).epochs('o-ld', 0);
    expect([-1, 2, 3].map((epoch) => restored.fromKafka(epoch))).toEqual([-1, 42, 143]);
    expect([42, 43, 143].map((epoch) => restored.toKafka(epoch))).toEqual([2, 2, 3]);
  });
});

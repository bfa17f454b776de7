import { batchAttributes, batchLayout } from '@millrace/kafka-protocol/records/batch-header.js';
import { renewChecksum } from '@millrace/kafka-protocol/records/batches.js';
import type { FetchResult } from '../protocol/fetch.js';
import { storedBatch } from '../testing/stored-batch.js';
import { fetched } from '../testing/stored-segment.js';
import type { Chunk } from './chunk-cache.js';
import { decodeFetched, isSuspicious } from './fetched.js';

const GZIP = 1;
const address = { topic: 't', topicId: 'i', partition: 0 };
const answer = (...batches: readonly Buffer[]): FetchResult =>
  fetched(Buffer.concat(batches), 1_000);
const chunkOf = (result: FetchResult, from: number, maxBytes?: number): Chunk =>
  decodeFetched(result, address, from, maxBytes).chunks[0]!;

describe('a fetched chunk', () => {
  it('has the leader epoch of its last batch, even if that one is hidden', () => {
    const { control, transactional } = batchAttributes;
    const committed = Buffer.from([0, 0, 0, 1]);
    const chunk = chunkOf(
      answer(
        storedBatch(['a'], { leaderEpoch: 3, attributes: transactional }),
        storedBatch([''], {
          offset: 1,
          leaderEpoch: 4,
          attributes: control | transactional,
          key: committed,
        }),
      ),
      0,
    );
    expect(chunk).toMatchObject({ next: 2, leaderEpoch: 4, records: [{ offset: 0 }] });
    expect(chunk.records).toHaveLength(1);
  });

  it('begins at the requested offset, even within a batch', () => {
    const chunk = chunkOf(answer(storedBatch(['a', 'b', 'c'], { offset: 4 })), 5);
    expect(chunk).toMatchObject({ from: 5, next: 7, records: [{ offset: 5 }, { offset: 6 }] });
  });

  it('ends at its memory limit, even within a batch, and loses no record', () => {
    const values = Array.from({ length: 500 }, (_, index) => `${index}`.padEnd(1_000, '.'));
    const stored = answer(
      storedBatch(values.slice(0, 400), { attributes: GZIP }),
      storedBatch(values.slice(400), { offset: 400, attributes: GZIP }),
    );
    const read: string[] = [];
    let chunks = 0;
    for (let from = 0; from < values.length; chunks += 1) {
      // Like Kafka, returns the batch that contains the offset as a whole.
      const chunk = chunkOf(stored, from, 100_000);
      expect(chunk.records.length).toBeLessThan(100);
      read.push(...chunk.records.map(({ value }) => String(value)));
      from = chunk.next;
    }
    expect(read).toEqual(values);
    expect(chunks).toBeGreaterThan(5);
  });

  it('does not keep a large decompressed batch in memory for a few records', () => {
    const batch = storedBatch(['a'.repeat(500_000), 'b'], { attributes: GZIP });
    const [last] = chunkOf(answer(batch), 1).records;
    expect(String(last!.value)).toBe('b');
    // Node allocates small buffers from pages of 8 KiB.
    expect(last!.value!.buffer.byteLength).toBeLessThanOrEqual(8_192);
  });
});

describe('an unreadable batch', () => {
  const intact = (offset: number): Buffer => storedBatch(['a', 'b'], { offset });
  const damaged = (offset: number): Buffer => {
    const batch = intact(offset);
    batch[batch.length - 1]! ^= 1;
    return batch;
  };
  const inCodec7 = (offset: number): Buffer => {
    const batch = intact(offset);
    batch.writeInt16BE(7, batchLayout.attributes);
    return renewChecksum(batch);
  };

  it('becomes a chunk between others if its checksum matches', () => {
    const { chunks, damage } = decodeFetched(answer(intact(0), inCodec7(2), intact(4)), address, 0);
    expect(chunks).toMatchObject([
      { from: 0, next: 2, records: [{ offset: 0 }, { offset: 1 }] },
      { from: 2, next: 4, records: [], unreadable: 'the batch cannot be decompressed (codec 7)' },
      { from: 4, next: 6, records: [{ offset: 4 }, { offset: 5 }] },
    ]);
    expect(damage).toBeUndefined();
  });

  it('keeps the records before the damaged one if its checksum matches', () => {
    const batch = storedBatch(['a', 'b', 'c'], { offset: 4 });
    // The length of the last value, a varint before the value and the number of headers.
    batch[batch.length - 3] = 126;
    const { chunks } = decodeFetched(answer(renewChecksum(batch)), address, 0);
    expect(chunks).toMatchObject([
      { from: 0, next: 6, records: [{ offset: 4 }, { offset: 5 }] },
      { from: 6, next: 7, unreadable: 'a record is damaged' },
    ]);
  });

  it('ends the chunks and needs a check if the checksum does not match', () => {
    const found = decodeFetched(answer(intact(0), damaged(2), intact(4)), address, 0);
    expect(found.chunks).toMatchObject([{ from: 0, next: 2 }]);
    expect(found.damage?.declared?.offset).toBe(4);
    expect(isSuspicious(found, 0)).toBe(false);
    expect(isSuspicious(decodeFetched(answer(damaged(2)), address, 2), 2)).toBe(true);
  });

  it('is suspected in an empty response, but only if Kafka had room for a batch', () => {
    const nothing = decodeFetched(answer(), address, 0);
    expect(isSuspicious(nothing, 0)).toBe(true);
    expect(isSuspicious(nothing, 0, false)).toBe(false);
    expect(isSuspicious(nothing, nothing.endOffset)).toBe(false);
  });
});

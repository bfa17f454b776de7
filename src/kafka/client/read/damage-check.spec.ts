import * as fc from 'fast-check';

import { batchLayout } from '@millrace/kafka-protocol/records/batch-header.js';
import { cases } from '../../../../test/support/property-cases.js';
import { LogUnavailable } from '../log.errors.js';
import type { BrokerConnection } from '../network/broker-connection.js';
import type { FetchResult } from '../protocol/fetch.js';
import { storedBatch } from '../testing/stored-batch.js';
import { StoredSegment } from '../testing/stored-segment.js';
import { DamageCheck } from './damage-check.js';
import type { Leader } from './fetcher.js';

const address = { topic: 't', topicId: 'i', partition: 0 };
const RECORDS_IN_BATCH = 3;

/** A broker's copy of the partition; undefined: the broker does not respond. */
type Replica = StoredSegment | undefined;

/** Checks an offset. Brokers 0, 1, … have these replicas, and the first one is the leader. */
async function checkAt(
  offset: number,
  replicas: readonly Replica[],
  { isCompacted = false, isTiered = false, remoteMs = 0 } = {},
) {
  const open = new Set<unknown>();
  const fetcher = {
    relocate: async (): Promise<Leader> => ({
      broker: 0,
      leaderEpoch: 1,
      inSync: replicas.map((_, broker) => broker),
    }),
    open: (): BrokerConnection => {
      const connection = { close: () => open.delete(connection) };
      open.add(connection);
      return connection as unknown as BrokerConnection;
    },
    fetchOne: async (
      _address: unknown,
      { broker }: Pick<Leader, 'broker'>,
      asked: {
        readonly offset: number;
        readonly maxBytes: number;
        readonly by: unknown;
        readonly maxWaitMs?: number;
      },
    ): Promise<FetchResult> => {
      const replica = replicas[broker];
      if (replica === undefined || !open.has(asked.by)) throw new LogUnavailable('no answer');
      const result = replica.fetch(asked.offset, asked.maxBytes);
      return (asked.maxWaitMs ?? 0) < remoteMs ? { ...result, records: Buffer.alloc(0) } : result;
    },
  };
  const info = {
    endOffset: async () => replicas[0]?.endOffset ?? 0,
    isCompacted: async () => isCompacted,
    isTiered: async () => isTiered,
  };
  const { chunks } = await new DamageCheck(fetcher, info).at(address, offset);
  expect(open.size).toBe(0);
  return chunks.map(({ from, next, unreadable }) => ({ from, next, unreadable }));
}

const batches = (count: number): Buffer[] =>
  Array.from({ length: count }, (_, at) => storedBatch(['a', 'b', 'c'], { offset: 3 * at }));

/** A segment of 20 batches of three records, one of them damaged. */
function damagedAt(index: number, damage: (batch: Buffer) => void, indexEvery?: number) {
  const stored = batches(20);
  damage(stored[index]!);
  return new StoredSegment(stored, 60, indexEvery);
}

const inItsRecords = (batch: Buffer): void => void (batch[batch.length - 1]! ^= 1);
const lengthOf =
  (bytes: number) =>
  (batch: Buffer): void =>
    void batch.writeInt32BE(bytes, batchLayout.batchLength);

describe('a damage check', () => {
  it('returns records that are intact this time', async () => {
    const found = await checkAt(7, [new StoredSegment(batches(20), 60)]);
    expect(found).toEqual([{ from: 7, next: 60, unreadable: undefined }]);
  });

  it('returns the records of another replica, and skips one that does not respond', async () => {
    const replicas = [damagedAt(2, inItsRecords), undefined, new StoredSegment(batches(20), 60)];
    expect(await checkAt(7, replicas)).toMatchObject([{ from: 7, next: 60 }]);
  });

  it('assumes no damage while the leader does not respond', async () => {
    await expect(checkAt(7, [undefined, damagedAt(2, inItsRecords)])).rejects.toThrow(
      LogUnavailable,
    );
  });

  it('returns the unreadable offsets up to the next batch', async () => {
    const reason = 'the checksum does not match';
    const replicas = [damagedAt(2, inItsRecords), damagedAt(2, inItsRecords)];
    expect(await checkAt(7, replicas)).toEqual([{ from: 7, next: 9, unreadable: reason }]);
    const last = [damagedAt(19, inItsRecords)];
    expect(await checkAt(57, last)).toEqual([{ from: 57, next: 60, unreadable: reason }]);
  });

  it('reads batches whose offsets a damaged one declares', async () => {
    const declares = damagedAt(2, (batch) =>
      batch.writeInt32BE(1_000, batchLayout.lastOffsetDelta),
    );
    expect(await checkAt(6, [declares])).toMatchObject([{ from: 6, next: 9 }]);
    expect(await checkAt(9, [declares])).toEqual([{ from: 9, next: 60, unreadable: undefined }]);
  });

  it.each([
    ['too short for a batch', lengthOf(3), 'Kafka reports a damaged batch'],
    ['negative', lengthOf(-20), 'Kafka reports a damaged batch'],
    ['longer than the file', lengthOf(2 ** 30), 'Kafka returns no batch'],
  ])(
    'continues at the next entry of the index after a length that is %s',
    async (_, damage, why) => {
      const found = await checkAt(7, [damagedAt(2, damage, 5)]);
      expect(found).toEqual([{ from: 7, next: 15, unreadable: why }]);
      const noneLeft = await checkAt(7, [damagedAt(2, damage)]);
      expect(noneLeft).toEqual([{ from: 7, next: 60, unreadable: why }]);
    },
  );

  it('accepts an empty end of a compacted log', async () => {
    const rest = new StoredSegment(batches(10), 60);
    expect(await checkAt(30, [rest], { isCompacted: true })).toEqual([
      { from: 30, next: 60, unreadable: undefined },
    ]);
    expect(await checkAt(30, [rest])).toMatchObject([{ unreadable: 'Kafka returns no batch' }]);
  });

  it('does not skip records that remote storage has not returned yet', async () => {
    const local = new StoredSegment(batches(10), 60);
    await expect(checkAt(30, [local], { isTiered: true })).rejects.toThrow(LogUnavailable);
  });

  it('gives remote storage the time to return records', async () => {
    const remote = new StoredSegment(batches(10), 30);
    expect(await checkAt(0, [remote], { isTiered: true, remoteMs: 2_000 })).toEqual([
      { from: 0, next: 30, unreadable: undefined },
    ]);
  });

  it('continues, and skips no readable batch, wherever one byte is wrong', async () => {
    const change = fc.record({ at: fc.nat(), by: fc.integer({ min: 1, max: 255 }) });
    await fc.assert(
      fc.property(fc.nat(19), change, async (index, { at, by }) => {
        const segment = damagedAt(
          index,
          // Offsets have no checksum, so a wrong one cannot be detected.
          (batch) => {
            const byte = batchLayout.batchLength + (at % (batch.length - batchLayout.batchLength));
            batch[byte]! ^= by;
          },
          1,
        );
        const offset = RECORDS_IN_BATCH * index;
        const found = await checkAt(offset, [segment]);
        expect(found[0]?.from).toBe(offset);
        expect(found[0]?.next).toBeGreaterThan(offset);
        if (found[0]?.unreadable !== undefined) expect(found[0].next).toBe(offset + 3);
      }),
      { numRuns: cases(500) },
    );
  });
});

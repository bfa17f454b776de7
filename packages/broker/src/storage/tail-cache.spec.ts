import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { batchesIn, type BatchView } from '@millrace/kafka-protocol/records/batches.js';
import { TailCache } from './tail-cache.js';
import { batchOf } from './testing/log-fixture.js';

/** A batch of one small record within a network buffer of this size. */
function batchIn(bufferBytes: number, baseOffset: number): BatchView {
  const bytes = batchOf(['x']);
  bytes.writeBigInt64BE(BigInt(baseOffset));
  const network = Buffer.from(new ArrayBuffer(bufferBytes));
  bytes.copy(network, 100);
  const [batch] = batchesIn(network.subarray(100, 100 + bytes.length));
  return batch!;
}

describe('the cache of recent batches', () => {
  it.each([500, 4_000, 65_536])(
    'retains no network buffer of %i bytes for a small batch',
    (size) => {
      const tail = new TailCache(10_000).tail();
      const batch = batchIn(size, 0);
      tail.push(batch);
      const cached = tail.read(0, 1, 1_000, true)!;
      expect(cached.equals(batch.bytes)).toBe(true);
      expect(cached.buffer).not.toBe(batch.bytes.buffer);
    },
  );

  it('retains no batch that it has dropped', async () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const size = batchOf(['x']).length + 100;
    const tail = new TailCache(1_000).tail();
    const buffers = Array.from({ length: 20 }, (_, offset) => {
      const batch = batchIn(size, offset);
      tail.push(batch);
      return new WeakRef(batch.bytes.buffer);
    });
    // A WeakRef keeps its target until the end of the turn.
    await setImmediate();
    collect();
    const cached = buffers.map((_, offset) => tail.read(offset, 20, 1, true) !== undefined);
    expect(cached).toContain(true);
    expect(buffers.map((buffer) => buffer.deref() !== undefined)).toEqual(cached);
  });

  it('counts the overhead of small batches', () => {
    const tail = new TailCache(100_000).tail();
    for (let offset = 0; offset < 1_000; offset++) tail.push(batchIn(200, offset));
    expect(tail.read(1_000 - 400, 1_000, 1_000, true)).toBeUndefined();
    expect(tail.read(1_000 - 200, 1_000, 1_000, true)).toBeDefined();
  });
});

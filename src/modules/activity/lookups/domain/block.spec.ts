import { addTerm, bitsOf, emptyBlock, isFull } from './block.js';

function filled(eventBytes: number) {
  const block = emptyBlock(0, 0, 0);
  for (; !isFull(block); block.bytes += eventBytes) addTerm(block, `order-${block.to++}`);
  return block;
}

describe('a block', () => {
  it('keeps the hash that stored filters were built with', () => {
    expect(bitsOf('order-1042 ü').join()).toBe('23433,3220,37968,34600,54553,33008,1440');
  });

  it('accepts few terms that only resemble its own', () => {
    const { filter, to } = filled(300);
    const others = Array.from({ length: 20_000 }, (_, at) => bitsOf(`order-${to + at}`));
    const isSet = (bit: number) => (filter[bit >> 3]! >> (bit & 7)) & 1;
    expect(others.filter((bits) => bits.every(isSet)).length).toBeLessThan(25);
  });

  it.each([20, 300, 1_000_000])(
    'is quick to read, and 50 times its page, with events of %d bytes',
    (size) => {
      expect(filled(size).bytes).toBeGreaterThan(50 * 8_192);
      expect(filled(size).bytes).toBeLessThanOrEqual(5_000_000);
    },
  );
});

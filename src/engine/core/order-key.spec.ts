import { orderKeyOf, keyHashOf } from './order-key.js';

it('gives a key the slots that existing rows have stored', () => {
  const keys = [undefined, 'x'].map((tenant) => orderKeyOf(Buffer.from('k'), tenant)!);
  expect(keys.map(keyHashOf)).toEqual([-301188886, -2064702153]);
  // Other tests need two keys of one slot.
  expect(keyHashOf(orderKeyOf(Buffer.from('k38477brdo'), 'x')!)).toBe(-2064702153);
});

import { formerSlotOf, orderKeyOf, slotOf } from './order-key.js';

it('gives a key the slots that existing rows have stored', () => {
  const keys = [undefined, 'x'].map((tenant) => orderKeyOf(Buffer.from('k'), tenant)!);
  expect(keys.map(formerSlotOf)).toEqual([55014, 39550]);
  expect(keys.map(slotOf)).toEqual([-301188886, -2064702153]);
  // Other tests need two keys of one slot.
  expect(slotOf(orderKeyOf(Buffer.from('k38477brdo'), 'x')!)).toBe(-2064702153);
});

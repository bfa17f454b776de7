import * as fc from 'fast-check';

import { SlotCounts } from './slot-counts.js';

it('counts like a map, also slots that share their low bits', () => {
  const slots = [0, 1, 4_096, 8_192, -4_096, -1, -(2 ** 31), 2 ** 31 - 1];
  const changes = fc.array(fc.tuple(fc.constantFrom(...slots), fc.constantFrom(1, -1)), {
    size: 'medium',
  });
  fc.assert(
    fc.property(changes, (all) => {
      const counts = new SlotCounts();
      const model = new Map(slots.map((slot) => [slot, 0]));
      for (const [slot, change] of all) {
        counts.add(slot, change);
        model.set(slot, Math.max(0, model.get(slot)! + change));
      }
      expect(slots.map((slot) => counts.get(slot))).toEqual([...model.values()]);
      expect(counts.isEmpty).toBe(Math.max(...model.values()) === 0);
    }),
  );
});

import { faultLimits, FaultTally, type FaultGroup } from './fault-tally.js';

const faultAt = (offset: number, type = 'paid'): FaultGroup => ({
  topicUid: 'orders',
  tenant: null,
  type,
  reason: 'missing',
  count: 1,
  firstAt: new Date(offset),
  lastAt: new Date(offset),
  detail: 'No schema.',
  partition: 0,
  offset,
});

describe('a tally of schema faults', () => {
  it('keeps the last event when older faults return after a failed save', () => {
    const tally = new FaultTally();
    for (const offset of [2, 3, 1]) tally.add(faultAt(offset));
    expect(tally.take()).toEqual([{ ...faultAt(3), count: 3, firstAt: new Date(1) }]);
    expect(tally.take()).toEqual([]);
  });

  it('counts only the groups that it has when it is full', () => {
    const tally = new FaultTally();
    for (let type = 0; type <= faultLimits.unsavedGroups; type += 1)
      tally.add(faultAt(1, `${type}`));
    tally.add(faultAt(2, '0'));
    const groups = tally.take();
    expect([groups.length, groups[0]?.count]).toEqual([faultLimits.unsavedGroups, 2]);
  });
});

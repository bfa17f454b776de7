import { verdictOf, mayRetire, type Rotation } from './key-rotation.js';

const SINCE = new Date('2030-01-01T00:00:00Z');
const hoursLater = (hours: number) => new Date(SINCE.getTime() + hours * 3_600_000);
const running = (...rings: string[]) =>
  rings.map((ring, pid) => ({ host: 'h', pid, modules: [], keys: ring.split(',') }));
const left = (remaining: number | null) => [{ module: 'batches', remaining, unreadable: 3 }];

const waiting: Rotation = {
  key: 'new',
  former: ['old'],
  retired: [],
  processes: running('new,old', 'new,old'),
  soleSince: SINCE,
  modules: left(0),
};
const before = { key: 'old', former: [] };

describe('a rotation of the encryption key', () => {
  it.each<[string, Partial<Rotation>, string]>([
    ['idle', { ...before, processes: running('old', 'old') }, 'only the key old'],
    [
      'distributing',
      { ...before, processes: running('old,new', 'old') },
      '1 on h lacks the key new',
    ],
    ['accepted', { ...before, processes: running('old,new', 'old,new') }, 'put it first'],
    ['switching', { processes: running('new,old', 'old,new') }, '1 on h writes with the key old'],
    ['reencrypting', { soleSince: null }, 'must stay'],
    ['reencrypting', { modules: left(1) }, 'must stay'],
    ['reencrypting', { modules: left(null) }, 'No process runs the module batches'],
    ['retired', { former: [], retired: ['old'] }, 'may go'],
    ['retired', { former: [], retired: ['old'], processes: running('new', 'new,old') }, 'may go'],
  ])('is %s with %j, and retires no key then', (stage, differences, advice) => {
    const rotation = { ...waiting, ...differences };
    expect(verdictOf(rotation)).toEqual({ stage, message: expect.stringContaining(advice) });
    expect(mayRetire(rotation, hoursLater(100), true)).toBe(false);
  });

  it('keeps the old key for the longest lease, unless the operator ends its signatures', () => {
    expect(verdictOf(waiting).message).toContain(hoursLater(12).toISOString());
    expect(mayRetire(waiting, hoursLater(11.9), false)).toBe(false);
    expect(mayRetire(waiting, hoursLater(12), false)).toBe(true);
    expect(mayRetire(waiting, SINCE, true)).toBe(true);
  });
});

import { divideFailures, type FailureShares } from './failure-shares.js';

const MB = 1_000_000;
/** The subscription `acme.1` belongs to the tenant `acme`. */
const ownerOf = (uid: string) => (uid.includes('.') ? uid.split('.')[0]! : null);

/** Divides 1,000 MB. @param megabytes by subscription, or by `subscription/tenant` */
function divide(megabytes: Record<string, number>, before: FailureShares = new Map()) {
  const uses = Object.entries(megabytes).map(([name, size]) => {
    const [uid = '', tenant = ''] = name.split('/');
    return { uid, tenant, bytes: size * MB };
  });
  return divideFailures(uses, 1_000 * MB, ownerOf, before);
}

const shown = (shares: FailureShares) =>
  [...shares].map(([uid, { level, tenants }]) => [uid, level, ...tenants].join(' '));
const many = (prefix: string, count: number, size: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [prefix + at, size]));

describe('the shares of stored failures', () => {
  it.each([
    [{ jobs: 280 }, []],
    [{ jobs: 290 }, ['jobs low']],
    [{ jobs: 570, mail: 20 }, ['jobs full']],
    [{ 'jobs/a': 570, 'jobs/b': 20 }, ['jobs tenants-full a']],
    [{ 'jobs/a': 900, 'jobs/b': 5, jobs: 5 }, ['jobs tenants-full a']],
    [{ 'a.1': 300, 'a.2': 300, 'b.1': 20 }, ['a.1 full', 'a.2 full']],
    [{ 'a.1': 300, 'a.1/a': 300 }, ['a.1 full']],
    [{ 'jobs/a': 5_000, 'jobs/b': 0.04, mail: 0.04 }, ['jobs tenants-full a']],
  ])('of %j are %j', (uses, expected) => {
    expect(shown(divide(uses))).toEqual(expected);
  });

  it('stop a subscription that very many tenants fill together', () => {
    expect(shown(divide(many('jobs/', 9_000, 0.09)))).toEqual(['jobs full']);
    expect(shown(divide(many('jobs/', 1_200, 0.5)))).toEqual(['jobs full']);
  });

  it('warn many equal holders long before they stop, and stop them below the capacity', () => {
    const levels = [3, 4, 7, 8].map((size) => divide(many('s', 100, size)).get('s0')?.level);
    expect(levels).toEqual([undefined, 'low', 'low', 'full']);
  });

  it.each(['jobs', 'jobs/a'])('let %s go on once a tenth is free', (name) => {
    const full = divide({ [name]: 570 });
    expect(divide({ [name]: 520 }, full)).toEqual(full);
    expect(shown(divide({ [name]: 520 }))).toEqual(['jobs low']);
    expect(shown(divide({ [name]: 500 }, full))).toEqual(['jobs low']);
  });
});

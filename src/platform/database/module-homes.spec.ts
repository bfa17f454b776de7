import { checkHomes, nextHome, type ModuleFacts } from './module-homes.js';

const home = { place: 'b', database: 'shop', left: ['a'] };
const usual = { module: 'catalog', home, hasPublished: false, place: 'b', isMigrated: true };
const check = (facts: Partial<ModuleFacts>, abandoned?: string[]) =>
  checkHomes([{ ...usual, ...facts }], 'The database', abandoned);

function codeFor(facts: Partial<ModuleFacts>): string {
  try {
    check(facts);
  } catch (error) {
    return /MILLRACE_ABANDON_DATABASE=(\w+)/.exec(String(error))![1]!;
  }
  throw new Error('It was accepted.');
}

describe("a module's database", () => {
  it.each([
    ['its own', {}],
    ['its own, after a crash before the migrations', { isMigrated: false }],
    ['a restored dump', { place: 'c' }],
    ['its first', { home: undefined, place: undefined, isMigrated: false }],
    ['from before these records', { home: undefined, hasPublished: true }],
  ])('is accepted if it is %s', (_, facts) => {
    expect(check(facts)).toEqual([]);
  });

  it.each([
    ['has no schema', { place: undefined, isMigrated: false }, 'no'],
    ['has an empty schema', { place: 'c', isMigrated: false }, 'no'],
    ['lacks published states', { home: undefined, hasPublished: true, isMigrated: false }, 'no'],
    ['was left', { place: 'a' }, 'only outdated'],
  ])('is refused if it %s, until the operator gives up the rows', (_, facts, content) => {
    expect(() => check(facts)).toThrow(`has ${content} rows of catalog`);
    expect(check(facts, ['other', codeFor(facts)])).toEqual(['catalog']);
  });

  it('is not accepted by a code that was used before', () => {
    const empty = { place: undefined, isMigrated: false };
    const away = nextHome(home, 'a', 'shop');
    const back = nextHome(away, 'c', 'shop');
    for (const later of [away, back])
      expect(() => check({ ...empty, home: later }, [codeFor(empty)])).toThrow('has no rows');
  });

  it('is remembered when the module leaves it', () => {
    expect(nextHome(home, 'b', 'shop')).toBeUndefined();
    expect(nextHome(home, 'c', 'new')).toEqual({ place: 'c', database: 'new', left: ['b', 'a'] });
    expect(nextHome(home, 'a', 'old')?.left).toEqual(['b']);
  });
});

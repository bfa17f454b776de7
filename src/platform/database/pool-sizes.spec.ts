import { modulesWithSchema, poolSizesOf, type ConnectionLimits } from './pool-sizes.js';

const least = modulesWithSchema.length + 2;
const sizesOf = (limits: Partial<ConnectionLimits>) =>
  Object.values(
    poolSizesOf({
      wanted: undefined,
      allowed: 97,
      allowedToUser: null,
      modules: modulesWithSchema,
      isPooled: false,
      ...limits,
    }),
  );
const sum = (sizes: readonly number[]) => sizes.reduce((one, other) => one + other);

describe('the pools of the modules', () => {
  it.each([
    ["Postgres's defaults", {}, 46],
    ['a user who may have 20', { allowedToUser: 20 }, 18],
    ['a user who may serve other processes', { allowedToUser: 20, modules: ['queues'] }, 18],
    ["one module's own user", { allowedToUser: 3, modules: ['queues'] }, 1],
    ['such a user who may have more than its share', { allowedToUser: 10, modules: ['queues'] }, 4],
    ["one module's own small database", { allowed: 5, modules: ['queues'] }, 3],
    ['a pooler', { isPooled: true }, 18],
    ['a pooler and a setting', { isPooled: true, wanted: 40 }, 38],
    ['a setting above the limit of the server', { wanted: 20, allowed: 17 }, 15],
  ])('share their connections with %s', (_, limits, total) => {
    expect(sum(sizesOf(limits))).toBe(total);
  });

  it('each have a connection, and leave two', () => {
    for (let wanted = least; wanted < 97; wanted += 1) {
      expect(Math.min(...sizesOf({ wanted }))).toBeGreaterThan(0);
      expect(sum(sizesOf({ wanted }))).toBe(wanted - 2);
    }
  });

  it('refuse a server that allows too few', () => {
    expect(() => sizesOf({ allowed: 10 })).toThrow(`10 connections, and Millrace needs ${least}`);
    expect(() => sizesOf({ allowedToUser: 10 })).toThrow(`needs ${least}`);
    expect(() => sizesOf({ wanted: least - 1 })).toThrow(`at least ${least}`);
    expect(() => sizesOf({ allowedToUser: 2, modules: ['queues'] })).toThrow('needs 3');
  });
});

import {
  connectionsOf,
  modulesWithSchema,
  planPools,
  type ConnectionLimits,
} from './pool-sizes.js';

const planOf = (limits: Partial<ConnectionLimits>) =>
  planPools({
    wanted: undefined,
    allowed: 97,
    allowedToUser: null,
    modules: modulesWithSchema,
    isPooled: false,
    ...limits,
  });
const queues = { modules: ['queues'] };

describe('the pools of a process', () => {
  it.each([
    ["Postgres's defaults", {}, 48, 4],
    ['the embedded Postgres', { allowed: 77 }, 38, 4],
    ['a small plan', { allowed: 22 }, 10, 2],
    ['a small plan and most modules', { allowed: 22, modules: modulesWithSchema.slice(1) }, 10, 2],
    ['the smallest plan', { allowed: 10 }, 10, 2],
    ['a user who may have 20', { allowedToUser: 20 }, 10, 2],
    ['a user who may serve other processes', { allowedToUser: 20, ...queues }, 4, 2],
    ["one module's own user", { allowedToUser: 3, ...queues }, 3, 1],
    ['such a user who may have more than its share', { allowedToUser: 10, ...queues }, 6, 4],
    ["one module's own small database", { allowed: 5, ...queues }, 5, 3],
    ['a pooler', { isPooled: true }, 10, 2],
    ['a pooler and a setting', { isPooled: true, wanted: 40 }, 40, 4],
    ['a setting above the limit of the server', { wanted: 20, allowed: 17 }, 17, 2],
  ])('fit %s', (_, limits, connections, largest) => {
    const plan = planOf(limits);
    expect(connectionsOf(plan)).toBe(connections);
    expect(Math.max(...Object.values(plan.sizes))).toBe(largest);
  });

  it('keep a setting, and share only below a connection for each module', () => {
    for (let wanted = 10; wanted < 97; wanted += 1) {
      const plan = planOf({ wanted });
      expect(connectionsOf(plan)).toBe(wanted);
      expect(Math.min(...Object.values(plan.sizes))).toBeGreaterThan(0);
      expect(plan.shared !== undefined).toBe(wanted < modulesWithSchema.length + 2);
    }
  });

  it('keep a setting with a process per module too', () => {
    const pooled = modulesWithSchema.map(
      (module) => connectionsOf(planOf({ wanted: 20, modules: [module] })) - 2,
    );
    expect(pooled.reduce((one, other) => one + other)).toBe(18);
  });

  it('refuse too few', () => {
    expect(() => planOf({ allowed: 9 })).toThrow('9 connections, and Millrace needs 10');
    expect(() => planOf({ allowedToUser: 9 })).toThrow('needs 10');
    expect(() => planOf({ allowedToUser: 2, ...queues })).toThrow('needs 3');
    expect(() => planOf({ wanted: 13, ...queues })).toThrow('at least 14 unless one process');
  });

  it('refuse a process per module where only shared connections would fit', () => {
    const isSplit = true;
    expect(() => planOf({ allowed: 13, isSplit })).toThrow('needs 14 with a process per module');
    expect(() => planOf({ wanted: 13, isSplit })).toThrow('at least 14 unless one process');
    expect(() => planOf({ allowed: 14, isSplit })).not.toThrow();
  });
});

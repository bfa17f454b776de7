import { HealthRegistry } from './health-registry.js';

describe('readiness', () => {
  it('is true if every check succeeds', async () => {
    const health = new HealthRegistry();
    health.register('a', async () => ({ ok: true, detail: 'fine' }));
    expect(await health.readiness()).toEqual({
      ready: true,
      checks: [{ name: 'a', ok: true, detail: 'fine' }],
    });
  });

  it('is false if a check fails or throws', async () => {
    const health = new HealthRegistry();
    health.register('a', async () => ({ ok: true }));
    health.register('b', async () => ({ ok: false, detail: 'down' }));
    health.register('c', async () => {
      throw new Error('broken');
    });
    const { ready, checks } = await health.readiness();
    expect(ready).toBe(false);
    expect(checks.map(({ ok, detail }) => [ok, detail])).toEqual([
      [true, undefined],
      [false, 'down'],
      [false, 'broken'],
    ]);
  });

  it('does not wait for a check that hangs', async () => {
    const health = new HealthRegistry();
    health.register('a', () => new Promise(() => undefined));
    expect((await health.readiness()).ready).toBe(false);
  });

  it('runs the checks once for concurrent calls', async () => {
    let asked = 0;
    const health = new HealthRegistry();
    health.register('a', async () => ({ ok: (asked += 1) > 0 }));
    await Promise.all([health.readiness(), health.readiness()]);
    expect(asked).toBe(1);
  });

  it('ignores a removed check', async () => {
    const health = new HealthRegistry();
    const remove = health.register('a', async () => ({ ok: false }));
    remove();
    expect((await health.readiness()).ready).toBe(true);
  });
});

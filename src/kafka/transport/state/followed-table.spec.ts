import { jest } from '@jest/globals';

import { SharedCatchUp } from './followed-table.js';

describe('a shared catch-up', () => {
  it('runs once for many callers, and again for those that came while it ran', async () => {
    let begun = 0;
    const finish: (() => void)[] = [];
    const shared = new SharedCatchUp(() => {
      begun += 1;
      return new Promise((resolve) => finish.push(resolve));
    });
    const first = shared.wait();
    const others = Promise.all(Array.from({ length: 100 }, () => shared.wait()));
    expect(begun).toBe(1);
    finish[0]!();
    await first;
    await new Promise((resolve) => setImmediate(resolve));
    expect(begun).toBe(2);
    finish[1]!();
    expect(await others).toEqual(Array.from({ length: 100 }, () => true));
    expect(begun).toBe(2);
  });

  it('continues after failures', async () => {
    let begun = 0;
    const failing = new SharedCatchUp(async () => {
      begun += 1;
      throw new Error('Kafka is away');
    });
    expect(await failing.wait()).toBe(false);
    expect(await failing.wait()).toBe(false);
    expect(begun).toBe(2);
  });
});

describe('a catch-up with a slow Kafka', () => {
  let takesMs: number;
  let shared: SharedCatchUp;

  beforeEach(() => {
    jest.useFakeTimers();
    shared = new SharedCatchUp(() => new Promise((resolve) => setTimeout(resolve, takesMs)));
  });
  afterEach(() => void jest.useRealTimers());

  /** The result of a new caller after this time; undefined: it still waits. */
  async function resultAfter(ms: number): Promise<boolean | undefined> {
    let result: boolean | undefined;
    void shared.wait().then((succeeded) => (result = succeeded));
    await jest.advanceTimersByTimeAsync(ms);
    return result;
  }

  it('succeeds after many seconds', async () => {
    takesMs = 14_000;
    expect(await resultAfter(14_000)).toBe(true);
  });

  it('fails after 15 s, then after a second, and waits long again when Kafka is back', async () => {
    takesMs = 60_000;
    expect([await resultAfter(15_000), await resultAfter(1_000)]).toEqual([false, false]);
    takesMs = 3_000;
    await jest.runAllTimersAsync();
    expect(await resultAfter(3_000)).toBe(true);
  });

  it('lets only a thousand callers wait long', async () => {
    takesMs = 3_000;
    const crowd = Promise.all(Array.from({ length: 1_000 }, () => shared.wait()));
    expect(await resultAfter(1_000)).toBe(false);
    await jest.runAllTimersAsync();
    expect(await crowd).not.toContain(false);
    expect(await resultAfter(3_000)).toBe(true);
  });
});

import { setTimeout as delay } from 'node:timers/promises';

/** Like `eventually`, for a check that throws: repeats it, and rejects with its last error. */
export async function untilPasses<T>(check: () => Promise<T>, boundSeconds = 120): Promise<T> {
  const began = performance.now();
  const deadline = began + boundSeconds * 1000;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > deadline) throw error;
      // Each check takes processor time from all tests.
      await delay(Math.min(Math.max((performance.now() - began) / 4, 200), 500));
    }
  }
}

/** Waits until an answer has at least the expected fields. */
export function untilMatches(ask: () => Promise<unknown>, expected: object): Promise<void> {
  return untilPasses(async () => expect(await ask()).toMatchObject(expected));
}

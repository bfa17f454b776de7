import { setTimeout as delay } from 'node:timers/promises';

/** Like `eventually`, for a check that throws: repeats it, and rejects with its last error. */
export async function untilPasses<T>(check: () => Promise<T>, boundSeconds = 120): Promise<T> {
  const deadline = performance.now() + boundSeconds * 1000;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > deadline) throw error;
      await delay(200);
    }
  }
}

/** Waits until an answer has at least the expected fields. */
export function untilMatches(ask: () => Promise<unknown>, expected: object): Promise<void> {
  return untilPasses(async () => expect(await ask()).toMatchObject(expected));
}

/** A long wait asks less often, because each question takes processor time from all tests. */
const pauseMsAfter = (waitedMs: number): number => Math.min(Math.max(waitedMs / 20, 20), 100);

/**
 * Asks again until an answer satisfies a condition; rejects with the last answer when it does not
 * come true within the bound. For conditions that no event announces.
 */
export async function eventually<T>(
  ask: () => T | Promise<T>,
  satisfied: (answer: T) => boolean,
  boundSeconds = 60,
): Promise<T> {
  const began = performance.now();
  const deadline = began + boundSeconds * 1000;
  for (;;) {
    const answer = await ask();
    if (satisfied(answer)) return answer;
    if (performance.now() > deadline)
      throw new Error(`not satisfied within ${boundSeconds} s: ${JSON.stringify(answer)}`);
    await new Promise((resolve) => {
      setTimeout(resolve, pauseMsAfter(performance.now() - began));
    });
  }
}

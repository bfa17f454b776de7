/**
 * Each question takes processor time from all tests. So a long wait asks less often, and all the
 * more if an answer takes long, as one from Postgres does.
 */
const pauseMsAfter = (waitedMs: number, answerMs: number): number =>
  Math.max(20, Math.min(waitedMs / 20, 100), Math.min(waitedMs / 4, answerMs * 10, 500));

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
    const asked = performance.now();
    const answer = await ask();
    const now = performance.now();
    if (satisfied(answer)) return answer;
    if (now > deadline)
      throw new Error(`not satisfied within ${boundSeconds} s: ${JSON.stringify(answer)}`);
    await new Promise((resolve) => {
      setTimeout(resolve, pauseMsAfter(now - began, now - asked));
    });
  }
}

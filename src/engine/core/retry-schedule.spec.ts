import * as fc from 'fast-check';

import {
  dueUnder,
  LONGEST_RETRY_AFTER_MS,
  pauseAfter,
  type RetrySchedule,
} from './retry-schedule.js';

const schedules: fc.Arbitrary<RetrySchedule> = fc.record({
  pausesMs: fc.array(fc.nat({ max: 86_400_000 }), { maxLength: 10 }),
  jitter: fc.double({ min: 0, max: 1, noNaN: true }),
});
const randoms = fc.double({ min: 0, max: 1, noNaN: true });
const attempts = fc.integer({ min: 1, max: 12 });
const asked = fc.integer({ min: -1_000, max: 2 * LONGEST_RETRY_AFTER_MS });

describe('the next attempt', () => {
  it('comes after its pause and at most its jitter later, once per pause', () => {
    fc.assert(
      fc.property(schedules, attempts, randoms, (schedule, made, random) => {
        const next = pauseAfter(schedule, made, 1_000, { random });
        const pause = schedule.pausesMs[made - 1];
        expect(next === undefined).toBe(made > schedule.pausesMs.length);
        if (next === undefined || pause === undefined) return;
        expect(next).toMatchObject({ since: 1_000, notBefore: null });
        expect(next.due).toBeGreaterThanOrEqual(1_000 + pause);
        expect(next.due).toBeLessThanOrEqual(1_000 + pause * (1 + schedule.jitter) + 1e-3);
      }),
    );
  });

  it('is delayed if the receiver asks for it, by a day at most, and never comes earlier', () => {
    fc.assert(
      fc.property(schedules, attempts, randoms, asked, (schedule, made, random, retryAfterMs) => {
        const alone = pauseAfter(schedule, made, 0, { random });
        const next = pauseAfter(schedule, made, 0, { random, retryAfterMs });
        if (alone === undefined) return expect(next).toBeUndefined();
        expect(next?.due).toBe(Math.max(alone.due, Math.min(retryAfterMs, LONGEST_RETRY_AFTER_MS)));
      }),
    );
  });

  it('follows the schedule if nothing else applies', () => {
    const schedule = { pausesMs: [5, 300], jitter: 0 };
    expect(pauseAfter(schedule, 1, 1_000, { random: 0.7 })?.due).toBe(1_005);
    expect(pauseAfter(schedule, 2, 1_000, { random: 0.7 })?.due).toBe(1_300);
    expect(pauseAfter(schedule, 3, 1_000, { random: 0.7 })).toBeUndefined();
  });
});

describe('the next attempt under a changed schedule', () => {
  const pauses = fc
    .tuple(schedules, attempts, randoms, asked)
    .map(([schedule, made, random, retryAfterMs]) => ({
      schedule,
      made,
      pause: pauseAfter(schedule, made, 1_000, { random, retryAfterMs }),
    }));

  it('keeps its time if the schedule is the same', () => {
    fc.assert(
      fc.property(pauses, ({ schedule, made, pause }) => {
        expect(pause && dueUnder(schedule, made, pause)).toBe(pause?.due);
      }),
    );
  });

  it('comes at a time that the new schedule allows, and not before the pause of the receiver ends', () => {
    fc.assert(
      fc.property(pauses, schedules, ({ made, pause }, changed) => {
        if (pause === undefined) return;
        const due = dueUnder(changed, made, pause);
        const notBefore = pause.notBefore ?? 0;
        const [first, last] = [0, 1].map((random) => pauseAfter(changed, made, 1_000, { random }));
        expect(due).toBeGreaterThanOrEqual(Math.max(first?.due ?? 1_000, notBefore));
        expect(due).toBeLessThanOrEqual(Math.max(last?.due ?? 1_000, notBefore));
        expect(dueUnder(changed, made, { ...pause, due })).toBe(due);
      }),
    );
  });

  it('is due at once if the new schedule has no further attempt', () => {
    const pause = { since: 1_000, notBefore: null, due: 9_000 };
    expect(dueUnder({ pausesMs: [5], jitter: 0 }, 2, pause)).toBe(1_000);
  });
});

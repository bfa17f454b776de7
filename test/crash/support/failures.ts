import type { Plant } from './planted-copy.js';

/** Decides whether an attempt fails. A third do, first attempts and retries alike. */
export const failsNow = (): boolean => Math.random() < 1 / 3;

/**
 * Retry pauses in seconds. One event in nine reaches the long pause, and some reach it twice. The
 * list is so long that no event becomes a dead letter.
 */
export const MIXED_PAUSES = [0, 7, 1, 7, ...Array.from({ length: 20 }, () => 0)];

/** Lets a small load reach `maxPending`, which has no setting. */
export const smallMaxPending: Plant = {
  file: 'engine/runtime/delivery-engine.js',
  text: 'maxPending: 1e4',
  becomes: 'maxPending: 40',
};

import type { Undelivered } from '#kafka/contracts/delivery-shapes.js';

/** The count of a subscription that has delivered everything. */
export const ALL_DELIVERED: Undelivered = { events: 0, isExact: true };

/** Adds counts. The sum is exact if all of them are. */
export const sumUndelivered = (counts: readonly Undelivered[]): Undelivered => ({
  events: counts.reduce((sum, { events }) => sum + events, 0),
  isExact: counts.every(({ isExact }) => isExact),
});

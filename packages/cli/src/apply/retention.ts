import type { Change } from './change.js';
import type { Fault } from './definitions.js';

const limitOf = (value: unknown) => (typeof value === 'number' && value >= 0 ? value : Infinity);

/** The changes that would make a topic delete events earlier, as a half-typed number does. */
export const lowerRetentions = (changes: readonly Change[]): Fault[] =>
  changes.flatMap(({ name, differences = [] }) =>
    differences
      .filter(({ field, from, to }) => field.startsWith('retention') && limitOf(to) < limitOf(from))
      .map(({ field }) => ({
        path: ['topics', name, field],
        message: `A lower ${field} can delete events. To confirm it, run millrace apply -f with this file.`,
      })),
  );

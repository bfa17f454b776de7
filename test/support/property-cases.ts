import * as fc from 'fast-check';

function positiveNumber(variable: string, byDefault: number): number {
  const value = Number(process.env[variable] ?? byDefault);
  if (!(value > 0)) throw new RangeError(`${variable} must be a positive number.`);
  return value;
}

/** Fixed, so that a commit always gives the same result. `npm run test:explore` tries others. */
export const SEED = positiveNumber('MILLRACE_TEST_SEED', 1);

/** `npm test` tries a fifth of all cases of a property, and the gate all of them. */
const share = positiveNumber('MILLRACE_TEST_CASES', 0.2);

/** How many of these cases this run tries. */
export const cases = (all: number): number => Math.ceil(all * share);

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: SEED, numRuns: cases(100) });

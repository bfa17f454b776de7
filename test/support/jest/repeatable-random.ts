/**
 * The simulations run the real engine, which draws its jitter from `Math.random`. So each spec, and
 * each case of a property, gets the same numbers in every run. environment.mjs restores the original.
 */
import * as fc from 'fast-check';

import { SEED } from '../property-cases.js';
import { randomNumbers } from '../random-numbers.js';

let draw = randomNumbers(SEED);
const rewind = (): void => {
  draw = randomNumbers(SEED);
};

Math.random = () => draw();
beforeEach(rewind);
fc.configureGlobal({ ...fc.readConfigureGlobal(), beforeEach: rewind });

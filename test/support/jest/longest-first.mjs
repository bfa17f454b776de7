import Sequencer from '@jest/test-sequencer';
import { relative, sep } from 'node:path';
import { secondsOf } from '../../../scripts/test/seconds.mjs';
import { root } from '../../../scripts/build/targets.mjs';

const expected = ({ path }) => secondsOf(relative(root, path).replaceAll(sep, '/'));

/**
 * Starts the longest files first, so that short ones fill the end of a run. Jest would ask its
 * cache, which a fresh clone lacks, and which would give each machine another order.
 */
export default class LongestFirst extends Sequencer {
  sort(tests) {
    return tests.toSorted(
      (one, other) => expected(other) - expected(one) || (one.path < other.path ? -1 : 1),
    );
  }
}

/**
 * `npm run test:explore -- [ROUNDS] [PATH…]`: runs the tests that draw random cases with a new seed
 * in each round, and stops after the first round that fails. See test/README.md.
 */
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, finish, runPass, selection } from './run.mjs';
import { root } from '../build/targets.mjs';
import { isSpec } from './suites.mjs';

const DEFAULT_ROUNDS = 3;
/** Any spec uses it too, through `Math.random`. */
const USES_THE_SEED = /from 'fast-check'|\bSEED\b.*property-cases/;

const args = process.argv.slice(2);
const rounds = /^\d+$/.test(args[0]) ? Number(args.shift()) : DEFAULT_ROUNDS;
const selected = selection(args);
const takes = (path) =>
  selected.isNamed || isSpec(path) || USES_THE_SEED.test(readFileSync(join(root, path), 'utf8'));

await build(selected.files.filter(takes));
for (let round = 1; round <= rounds; round += 1) {
  const seed = String(randomInt(2, 1_000_000));
  const name = `Round ${round} of ${rounds}, seed ${seed}`;
  const env = {
    MILLRACE_TEST_CASES: process.env.MILLRACE_TEST_CASES ?? '1',
    MILLRACE_TEST_SEED: seed,
  };
  if (!(await runPass({ name, takes, workers: 2, env, isRepeat: true }, selected))) break;
}
await finish();

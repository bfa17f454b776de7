/**
 * `npm test`, and with `--suite NAME` first the other suites. See test/README.md.
 * - `npm test`: types, lint, format and the quick tests.
 * - `npm test -- PATH… [JEST'S OPTIONS]`: the tests in these files and folders, of any suite.
 * - `npm run test:gate -- PATH…`: only those that the suite has, in each way that it runs them.
 */
import { build, check, finish, runPass, selection } from './run.mjs';
import { passes } from './suites.mjs';

const args = process.argv.slice(2);
const suite = args[0] === '--suite' ? args.splice(0, 2)[1] : 'quick';
if (!Object.hasOwn(passes, suite))
  throw new Error(`Choose a suite: ${Object.keys(passes).join(', ')}.`);
const selected = selection(args);
const ANY_TEST = { name: 'Tests', takes: () => true, workers: 3 };
const chosen = suite === 'quick' && selected.isNamed ? [ANY_TEST] : passes[suite];

await build(selected.files.filter((path) => chosen.some(({ takes }) => takes(path))));
const checking = suite === 'quick' && args.length === 0 ? check() : undefined;
for (const pass of chosen) await runPass(pass, selected);
await checking;
await finish();

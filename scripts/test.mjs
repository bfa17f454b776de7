/**
 * Runs tests, and prints the number of passed and failed checks and tests. See test/README.md.
 * - Without arguments (`npm test`): types, lint, format and the quick suite.
 * - With `--suite NAME` first: another suite of RUNS, with all cases of each property.
 * - Other arguments go to Jest, and no check runs: `npm test -- test/e2e/queues.test.ts`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { suites } from '../jest.config.mjs';

const root = resolve(import.meta.dirname, '..');
const bin = (path) => join(root, 'node_modules', path);

const script = (name, ...args) => [name, [join(root, `scripts/${name}.mjs`), ...args]];
/** `npm start` runs the bundle, so tests of whole programs must not run anything else. */
const programs = [script('bundle'), script('packages', '--build'), script('console')];
/** TypeScript 7. Nest's command line and other tools still need the API of TypeScript 6. */
const tsc = [bin('typescript-native/bin/tsc'), '--singleThreaded', '-p'];
const checks = [
  ['typecheck', [...tsc, 'tsconfig.json']],
  ['typecheck web', [...tsc, 'web/tsconfig.json']],
  ['lint', [bin('oxlint/bin/oxlint')]],
  ['format', [bin('oxfmt/bin/oxfmt'), '--check']],
];

const [suite, ...given] =
  process.argv[2] === '--suite' ? process.argv.slice(3) : ['quick', ...process.argv.slice(2)];
const isQuick = suite === 'quick';
const isWholeSuite = given.length === 0;
const environment = {
  ...process.env,
  NODE_NO_WARNINGS: '1',
  ...(isQuick ? {} : { MILLRACE_TEST_ALL_CASES: '1' }),
};

/** `.ci/run` sets this variable. Then the projects that `npm run test:all` repeats run only there. */
const quick = process.env.TEST_ALL_FOLLOWS
  ? suites.quick.filter((project) => !suites.all.includes(project))
  : suites.quick;

const select = (workers, projects) => [`--maxWorkers=${workers}`, '--selectProjects', ...projects];

/**
 * Jest's arguments for each run of a suite. Tests that mostly wait need five workers to fill two
 * cores. Tests under load get three, because they starve each other with more.
 */
const RUNS = {
  quick: [select(5, quick)],
  all: [select(3, suites.all), select(5, suites.waiting)],
  slow: [select(1, suites.alone), select(3, suites.slow)],
  console: [select(3, suites.console)],
};
if (!Object.hasOwn(RUNS, suite))
  throw new Error(`Choose a suite: ${Object.keys(RUNS).join(', ')}.`);

/** A file that the user names runs once, in one process. */
function jestRuns() {
  if (isWholeSuite) return RUNS[suite];
  if (given.includes('--selectProjects')) return [given];
  // The whole folder includes the groups, which run the files of `e2e-alone`.
  const repeats = given.some((path) => /(^|\/)e2e\/?$/.test(path)) ? ['e2e-alone'] : [];
  return [[...given, '--ignoreProjects', 'together', 'split', 'split-rest', ...repeats]];
}

/** Runs a Node program. @returns whether it succeeded, and its output if `stdio` is `pipe` */
async function run(args, stdio = 'inherit') {
  const child = spawn(process.execPath, args, {
    cwd: root,
    stdio: ['inherit', stdio, stdio],
    env: environment,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', (text) => (output += text));
  const [status] = await once(child, 'close');
  return { succeeded: status === 0, output };
}

/** Runs named programs side by side, and keeps their output. */
const runAll = (steps) =>
  Promise.all(steps.map(async ([name, args]) => ({ name, ...(await run(args, 'pipe')) })));

const total = { passed: 0, failed: 0 };

/** One line for each failure in Jest's report. `.ci/run` repeats these lines at its end. */
function printFailures({ testResults }) {
  for (const { name, status, message, assertionResults } of testResults) {
    if (status !== 'failed') continue;
    const failed = assertionResults.filter((test) => test.status === 'failed');
    const failures = failed.map((test) => `${test.fullName}: ${test.failureMessages[0]}`);
    for (const failure of failed.length > 0 ? failures : [message]) {
      const line = stripVTControlCharacters(failure).replaceAll(/\s+/g, ' ').slice(0, 600);
      process.stdout.write(`FAILED ${relative(root, name)} ${line}\n`);
    }
  }
}

function count({ name, succeeded, output }) {
  process.stdout.write(`${output}${succeeded ? 'ok    ' : 'FAILED'} ${name}\n`);
  total[succeeded ? 'passed' : 'failed'] += 1;
}

/** Counts passed and failed tests. A test file that cannot run counts as a failure. */
async function runJest(args) {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-jest-'));
  const report = join(directory, 'report.json');
  try {
    const { succeeded } = await run([
      '--experimental-vm-modules',
      bin('jest/bin/jest.js'),
      '--json',
      `--outputFile=${report}`,
      ...args,
    ]);
    const counts = JSON.parse(readFileSync(report, 'utf8'));
    printFailures(counts);
    const failed = counts.numFailedTests + counts.numRuntimeErrorTestSuites;
    return { passed: counts.numPassedTests, failed: failed === 0 && !succeeded ? 1 : failed };
  } catch (error) {
    process.stderr.write(`Jest did not write a report: ${error.message}\n`);
    return { passed: 0, failed: 1 };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

for (const result of await runAll([script('build')])) count(result);
// Specs start no program that needs more than dist/.
if (isWholeSuite || !given.every((path) => path.endsWith('.spec.ts')))
  for (const result of await runAll(programs)) count(result);
// The linter follows imports into what the build writes.
const checking = isWholeSuite && isQuick ? runAll(checks) : [];
const tests = { passed: 0, failed: 0 };
for (const args of jestRuns()) {
  const counts = await runJest(args);
  tests.passed += counts.passed;
  tests.failed += counts.failed;
}
// Printed at the end, so that a failure does not get lost among the tests' output.
for (const result of await checking) count(result);
const passed = total.passed + tests.passed;
const failed = total.failed + tests.failed;
process.stdout.write(`\n${passed} passed, ${failed} failed\n`);
process.exit(failed === 0 && tests.passed > 0 ? 0 : 1);

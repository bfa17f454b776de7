/**
 * `npm test`: runs all checks and prints the number of passed and failed checks and tests.
 * Arguments go to Jest: `npm test -- --selectProjects unit`. Without arguments, it skips the
 * projects `long` (see `npm run test:long`), `clients` and `brokers` (see `npm run test:kafka`).
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '..');
const bin = (path) => join(root, 'node_modules', path);

const build = [join(root, 'scripts/build.mjs')];
/** `npm start` runs the bundle, so tests of whole programs must not run anything else. */
const bundle = [join(root, 'scripts/bundle.mjs')];
const packages = [join(root, 'scripts/packages.mjs'), '--build'];
const webConsole = [join(root, 'scripts/console.mjs')];
const checks = [
  ['typecheck', [bin('typescript/bin/tsc'), '-p', 'tsconfig.json']],
  ['typecheck web', [bin('typescript/bin/tsc'), '-p', 'web/tsconfig.json']],
  ['lint', [bin('oxlint/bin/oxlint')]],
  ['format', [bin('prettier/bin/prettier.cjs'), '--check', '.', '--log-level', 'warn', '--cache']],
];

const given = process.argv.slice(2);
const environment = {
  ...process.env,
  NODE_NO_WARNINGS: '1',
  ...(given.includes('long') ? { MILLRACE_TEST_ALL_CASES: '1' } : {}),
};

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

/** Runs the checks one after the other, while the tests wait for servers and leave time for them. */
async function runChecks() {
  const results = [];
  for (const [name, args] of checks) results.push({ name, ...(await run(args, 'pipe')) });
  return results;
}

const total = { passed: 0, failed: 0 };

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
    const failed = counts.numFailedTests + counts.numRuntimeErrorTestSuites;
    return { passed: counts.numPassedTests, failed: failed === 0 && !succeeded ? 1 : failed };
  } catch (error) {
    process.stderr.write(`Jest did not write a report: ${error.message}\n`);
    return { passed: 0, failed: 1 };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

count({ name: 'build', ...(await run(build)) });
count({ name: 'bundle', ...(await run(bundle)) });
count({ name: 'packages', ...(await run(packages)) });
count({ name: 'console', ...(await run(webConsole)) });
const checking = runChecks();
const tests = await runJest(
  given.length > 0 ? given : ['--ignoreProjects', 'long', 'clients', 'brokers'],
);
// Printed at the end, so that a failure does not get lost among the tests' output.
for (const result of await checking) count(result);
const passed = total.passed + tests.passed;
const failed = total.failed + tests.failed;
process.stdout.write(`\n${passed} passed, ${failed} failed\n`);
process.exit(failed === 0 && tests.passed > 0 ? 0 : 1);

/**
 * `npm run coverage`: runs tests on an instrumented copy of the checkout, and writes to coverage/
 * which code of src/ they ran. It takes the arguments of `npm test`. See docs/design/tests.md.
 */
import { createContext } from 'istanbul-lib-report';
import reports from 'istanbul-reports';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  constants,
  cpSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { root, sourcesIn } from '../build/targets.mjs';
import { isInGate, testFiles } from '../test/suites.mjs';
import { instrument } from './marks.mjs';

const DEFAULT_TESTS = testFiles().filter(
  (path) => /^(src|test\/(modules|e2e))\//.test(path) && isInGate(path),
);

/** Copies node_modules too, because its links to the workspaces must lead into the copy. */
function copyCheckout(copy) {
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const files = execFileSync('git', listing, { cwd: root, encoding: 'utf8' }).split('\0');
  const options = { recursive: true, verbatimSymlinks: true, mode: constants.COPYFILE_FICLONE };
  for (const path of [...files, 'node_modules'])
    if (path !== '' && existsSync(join(root, path)))
      cpSync(join(root, path), join(copy, path), options);
}

/** @returns whether all tests passed */
async function runTests(copy, args) {
  const tests = spawn(process.execPath, ['scripts/test/main.mjs', ...args], {
    cwd: copy,
    stdio: 'inherit',
  });
  const [status] = await once(tests, 'close');
  return status === 0;
}

function writeReports(coverageMap, sources) {
  const dir = join(root, 'coverage');
  rmSync(dir, { recursive: true, force: true });
  const context = createContext({ dir, coverageMap, sourceFinder: (path) => sources.get(path) });
  for (const name of ['html', 'json', 'text-summary']) reports.create(name).execute(context);
  console.log('The report is in coverage/index.html.');
}

// Ctrl-C ends only the tests, so that this process still reports and removes the copy.
process.on('SIGINT', () => undefined);
const copy = mkdtempSync(join(tmpdir(), 'millrace-coverage-'));
try {
  console.log(`Instrumenting a copy of the checkout in ${copy}`);
  // Started by root, Postgres runs as another user, who must reach its programs.
  chmodSync(copy, 0o755);
  copyCheckout(copy);
  const src = join(copy, 'src');
  const paths = sourcesIn('src')
    .filter((path) => /(?<!\.d)\.ts$/.test(path))
    .map((path) => relative('src', path));
  // The checkout may change while the tests run.
  const sources = new Map(paths.map((path) => [path, readFileSync(join(src, path), 'utf8')]));
  const readCoverage = instrument(src, paths);
  const given = process.argv.slice(2);
  const passed = await runTests(copy, given.length > 0 ? given : DEFAULT_TESTS);
  writeReports(readCoverage(), sources);
  if (!passed) {
    console.error('Not all tests passed, so the report may lack code that they would run.');
    process.exitCode = 1;
  }
} finally {
  rmSync(copy, { recursive: true, force: true });
}

/**
 * `npm run test:python [-- PYTEST'S ARGUMENTS]`: lint, format, types and tests of packages/python.
 * With arguments, it runs only pytest. `--oldest` runs that on the oldest Django that the
 * client supports.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  hasPython,
  oldestPythonClientTools,
  pythonClientTools,
} from '../../test/kafka/cached-tools.mjs';
import { bringUpToDate } from '../ready-to-run.mjs';
import { root } from '../build/targets.mjs';

const cwd = join(root, 'packages/python');
const args = process.argv.slice(2);

if (!(await hasPython())) {
  console.log('== no Python 3.14 or newer here: the tests of the Python client were left out');
  process.exit();
}
const tools = await pythonClientTools();
await bringUpToDate(['bundle', 'client', 'testing']);

const env = { ...process.env, PYTHONPATH: join(cwd, 'src'), MILLRACE_IGNORE_ENV_FILE: 'true' };
const fails = (environment, [tool, ...rest]) =>
  spawnSync(join(environment, 'bin', tool), rest, { cwd, env, stdio: 'inherit' }).status !== 0;

const checks = [['ruff', 'check'], ['ruff', 'format', '--check'], ['mypy']];
let failed = (args.length > 0 ? [] : checks).filter((check) => fails(tools, check)).length;
let passed = 0;

function runPytest(environment, pytestArgs) {
  const scratch = mkdtempSync(join(tmpdir(), 'millrace-python-'));
  const report = join(scratch, 'report.xml');
  const hasFailed = fails(environment, ['pytest', '-q', `--junit-xml=${report}`, ...pytestArgs]);
  // A pytest that has crashed or hung leaves no report.
  const xml = existsSync(report) ? readFileSync(report, 'utf8') : '';
  rmSync(scratch, { recursive: true });
  const count = (name) =>
    Number(new RegExp(`<testsuite [^>]*\\b${name}="(\\d+)"`).exec(xml)?.[1] ?? 0);
  const failures = count('failures') + count('errors');
  passed += count('tests') - count('skipped') - failures;
  failed += Math.max(failures, Number(hasFailed));
}

if (args[0] !== '--oldest') runPytest(tools, args);
else runPytest(await oldestPythonClientTools(), args.slice(1));
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed > 0 ? 1 : 0;

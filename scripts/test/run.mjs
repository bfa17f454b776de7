/** Runs builds, checks and passes of Jest, and prints their progress, failures and sum. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve, sep } from 'node:path';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';
import { MODULES, PACKAGES, root } from '../build/targets.mjs';
import { storeSeconds } from './seconds.mjs';
import { isSpec, suiteOf, testFiles, withoutGrouped } from './suites.mjs';

const bin = (path) => join(root, 'node_modules', path);

/** TypeScript 7. Nest's command line and other tools still need the API of TypeScript 6. */
const TSC = [bin('typescript-native/bin/tsc'), '--singleThreaded', '-p'];
/** Each step has its name, Node's arguments, and the command that repeats it. */
const CHECKS = [
  ['types', [...TSC, 'tsconfig.check.json'], 'npm run typecheck'],
  ['types of web/', [...TSC, 'web/tsconfig.json'], 'npm run typecheck'],
  ['lint', [bin('oxlint/bin/oxlint')], 'npm run lint'],
  ['format', [bin('oxfmt/bin/oxfmt'), '--check'], 'npm run format:check'],
];
/** The type checker and the linter are Go programs. This saves a third of their time. */
const LESS_COLLECTING = { GOGC: '400' };
const CODE = 'scripts/bundle-code.mjs';
const JEST = ['--experimental-vm-modules', bin('jest/bin/jest.js')];
const REPORTER = join(root, 'test/support/jest/reporter.mjs');
const STOP_SIGNALS = ['SIGINT', 'SIGTERM'];
const PROGRESS_EVERY_MS = 30_000;
/** After the last file, Jest only has to stop the shared servers. */
const EXIT_WITHIN_MS = 120_000;
/** How much of the tests' own output a failed pass shows. The rest stays in a file. */
const LAST_LINES = 40;
/** Jest's words if a test has left a timer or a socket behind. */
const LEAK = /failed to exit gracefully|did not exit one second after/;

/** Only tests pass. A build or a check can only add a failure. */
const total = { passed: 0, failed: 0 };
/** For the summary. `.ci/run` repeats these lines at its end. */
const failureLines = [];
/** After a signal, no further pass starts. */
let isInterrupted = false;

const pathOf = (file) => relative(root, resolve(file)).replaceAll(sep, '/');
const secondsSince = (began) => `${Math.round((performance.now() - began) / 1000)} s`;
const quoted = (text) => `'${text.replaceAll("'", String.raw`'\''`)}'`;
/** A regular expression for a test's name. It fits on one line, and does not look like an option. */
const patternOf = (name) =>
  `^${name.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll(/\p{Cc}/gu, '[^]')}`;

function fail(what, command) {
  total.failed += 1;
  const line = stripVTControlCharacters(what).replaceAll(/\s+/g, ' ').slice(0, 600);
  failureLines.push(`FAILED ${line}`);
  if (command) failureLines.push(`REPEAT ${command}`);
}

const startNode = (args, stdio, env) =>
  spawn(process.execPath, args, {
    cwd: root,
    stdio,
    env: { ...process.env, NODE_NO_WARNINGS: '1', ...env },
  });

/** Runs a build or a check. Only a failed one shows its output. */
async function runStep([name, args, command]) {
  const child = startNode(args, ['ignore', 'pipe', 'pipe'], LESS_COLLECTING);
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text) => (output += text));
  const [status] = await once(child, 'close');
  if (status !== 0) fail(name, command);
  console.log(status === 0 ? `ok     ${name}` : `${output}failed ${name}`);
}

/** Builds what these tests need. The quick ones start no built Millrace. Ends on a failure. */
export async function build(paths) {
  const areQuick = paths.every((path) => isSpec(path) || suiteOf(path) === 'quick');
  const targets = [...MODULES, ...PACKAGES, ...(areQuick ? [] : ['bundle', 'console'])];
  const args = ['scripts/build.mjs', ...targets];
  await runStep(['build', args, `node ${args.join(' ')}`]);
  if (!areQuick && total.failed === 0) await runStep(['code', [CODE], `node ${CODE}`]);
  if (total.failed > 0) await finish();
}

/** Checks types, lint and format, one after the other. The linter needs the build. */
export async function check() {
  for (const step of CHECKS) await runStep(step);
}

function refuse(message) {
  console.error(message);
  process.exit(2);
}

/**
 * Reads `[PATH…] [JEST'S OPTIONS]`. A path is a file or a folder.
 * @returns the test files there, or all without a path; whether there was a path; and the options
 */
export function selection(args) {
  const firstOption = args.findIndex((arg) => arg.startsWith('-'));
  const paths = args.slice(0, firstOption < 0 ? undefined : firstOption).map(pathOf);
  const all = testFiles();
  const named = paths.flatMap((path) => {
    const found = all.filter((file) => file === path || file.startsWith(`${path}/`));
    return found.length > 0 ? found : refuse(`There is no test file at ${path}.`);
  });
  const options = args.slice(paths.length);
  const late = options.find((option) => /\.(spec|test)\.ts$/.test(option));
  if (late) refuse(`Put ${late} before Jest's options.`);
  const isNamed = paths.length > 0;
  return { files: isNamed ? [...new Set(named)] : all, isNamed, options };
}

/** The command that runs tests as this pass does. Variables of the caller's shell count too. */
function commandOf({ env }) {
  const variables = Object.entries({ ...process.env, ...env })
    .filter(([name]) => /^MILLRACE_TEST_(CASES|LAYOUT|SEED|VERSIONS)$/.test(name))
    .map(([name, value]) => `${name}=${value}`);
  return [...variables, 'npm test --'].join(' ');
}

/** Counts a file's tests, and notes how to repeat the failed ones. */
function count(path, { passed, failures, error }, command) {
  total.passed += passed;
  for (const { name, message } of failures)
    fail(`${path} ${name}: ${message}`, `${command} ${path} -t ${quoted(patternOf(name))}`);
  if (error) fail(`${path} ${error}`, `${command} ${path}`);
}

/** Runs Jest, and passes on what its reporter sends. @returns whether Jest reports success */
async function runJest(args, { env, output, onFile, isComplete }) {
  const child = startNode([...JEST, ...args], ['ignore', output, output, 'pipe'], env);
  const ended = once(child, 'close');
  const interrupt = (signal) => {
    isInterrupted = true;
    child.kill(signal);
  };
  for (const signal of STOP_SIGNALS) process.once(signal, interrupt);
  // Jest waits for ever for a process that a test has left with Jest's pipes.
  const giveUp = () => {
    fail('Jest has not ended after its last file. A test has probably left a process running.');
    child.kill('SIGKILL');
  };
  let lastWait;
  for await (const line of createInterface({ input: child.stdio[3] })) {
    const { path, result } = JSON.parse(line);
    onFile(pathOf(path), result);
    if (isComplete()) lastWait ??= setTimeout(giveUp, EXIT_WITHIN_MS);
  }
  const [status] = await ended;
  clearTimeout(lastWait);
  for (const signal of STOP_SIGNALS) process.off(signal, interrupt);
  return status === 0;
}

/** Takes what the tests and their servers print, which in a green run is mostly expected errors. */
function openLog() {
  const folder = mkdtempSync(join(tmpdir(), 'millrace-jest-'));
  const path = join(folder, 'output.log');
  const descriptor = openSync(path, 'a');
  const close = (isGreen) => {
    closeSync(descriptor);
    const output = readFileSync(path, 'utf8').trimEnd();
    if (isGreen ? !LEAK.test(output) : output === '') return rmSync(folder, { recursive: true });
    console.log(`The end of what all tests of this pass printed, from ${path}:`);
    console.log(output.split('\n').slice(-LAST_LINES).join('\n'));
  };
  return { descriptor, close };
}

function jestArguments(paths, { workers }, options, isVerbose) {
  const choosesWorkers = options.some((option) => /^(-w|-i|--maxWorkers|--runInBand)/.test(option));
  return [
    `--reporters=${REPORTER}`,
    ...(isVerbose ? ['--reporters=default'] : []),
    ...(choosesWorkers ? [] : [`--maxWorkers=${workers}`]),
    ...options,
    '--runTestsByPath',
    ...paths,
  ];
}

/**
 * Runs the selected files that a pass takes. Those that start servers get workers of their own,
 * because a library may leave a timer behind, which a later spec's fake timers would catch.
 * @param pass see suites.mjs; its `command` is needed if `npm test` cannot repeat its failures
 * @param selected the result of `selection`
 * @returns whether nothing failed
 */
export async function runPass(pass, { files, isNamed, options }) {
  const paths = withoutGrouped(files.filter(pass.takes));
  // A single named file gets Jest's own report, with all that it prints.
  const isVerbose = (isNamed && paths.length === 1) || 'MILLRACE_TEST_LOG_LEVEL' in process.env;
  const { withServers = [], without = [] } = Object.groupBy(paths, (path) =>
    isSpec(path) || path.startsWith('test/architecture/') ? 'without' : 'withServers',
  );
  const isGreen = await runFiles(withServers, pass, options, isVerbose);
  return (await runFiles(without, pass, options, isVerbose)) && isGreen;
}

/** One run of Jest. @returns whether nothing failed */
async function runFiles(paths, pass, options, isVerbose) {
  if (paths.length === 0 || isInterrupted) return !isInterrupted;
  const command = pass.command ?? commandOf(pass);
  const began = performance.now();
  /** In the order of their starts. */
  const running = new Set();
  const results = new Map();
  const sum = (field) => [...results.values()].reduce((all, result) => all + result[field], 0);
  const state = () =>
    `  ${secondsSince(began)}: ${results.size} of ${paths.length} files, ${sum('passed')} tests passed`;
  const showProgress = () =>
    console.log(running.size > 0 ? `${state()}; longest running: ${[...running][0]}` : state());

  function onFile(path, result) {
    if (result === undefined) return void running.add(path);
    running.delete(path);
    results.set(path, result);
    count(path, result, command);
    if (!isVerbose && result.details)
      console.log([`failed ${path}`, result.details, ...(result.logged ?? [])].join('\n'));
  }

  console.log(`${pass.name}: ${paths.length} ${paths.length === 1 ? 'file' : 'files'}`);
  const log = isVerbose ? undefined : openLog();
  const progress = log && setInterval(showProgress, PROGRESS_EVERY_MS);
  const succeeded = await runJest(jestArguments(paths, pass, options, isVerbose), {
    env: pass.env,
    output: log?.descriptor ?? 'inherit',
    onFile,
    isComplete: () =>
      results.size === paths.length && !options.some((each) => each.startsWith('--watch')),
  });
  clearInterval(progress);

  // For example, a server did not start, or no project of jest.config.mjs has the file.
  const missing = [...new Set([...running, ...paths.filter((path) => !results.has(path))])];
  const isExplained = [...results.values()].some(({ details }) => details);
  if (missing.length > 0)
    fail(
      `${missing.length} files have no result: ${missing.join(', ')}`,
      `${command} ${missing[0]}`,
    );
  else if (!succeeded && !isExplained) fail(`${pass.name}: Jest failed outside the tests.`);
  const isGreen = succeeded && missing.length === 0;
  log?.close(isGreen);
  if (log) console.log(`${state()}, ${sum('skipped')} skipped`);
  if (process.env.MILLRACE_TEST_STORE_SECONDS && options.length === 0 && !pass.isRepeat)
    storeSeconds([...results].map(([path, { seconds }]) => [path, seconds]));
  return isGreen;
}

/** Prints the failures and the last line, `N passed, N failed`, and ends the process. */
export async function finish() {
  if (total.passed + total.failed === 0) fail('No test ran. The name after -t is a pattern.');
  const summary = ['', ...failureLines, `${total.passed} passed, ${total.failed} failed\n`];
  // An exit would drop what a slow reader of a pipe has not taken yet.
  await new Promise((done) => process.stdout.write(summary.join('\n'), done));
  process.exit(total.failed === 0 && !isInterrupted ? 0 : 1);
}

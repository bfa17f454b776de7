/** Says when each test file runs, from its folder and its suffix alone. See test/README.md. */
import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, posix } from 'node:path';
import { root } from '../build/targets.mjs';

/** The first rule that matches a file's path gives its suite. */
const RULES = [
  [/\.(slow|alone)\.test\.ts$|^examples\/|^test\/(workers|e2e\/(jobs|payloads|status))\//, 'slow'],
  [/^test\/kafka\/faults\//, 'kafka'],
  [/^test\/(clients|kafka|sqs)\//, 'clients'],
  [/^test\/console\//, 'console'],
  [/^packages\/(broker|kafka-protocol)\//, 'gate'],
  [/^src\/modules\/.*\/runtime\/|^test\/architecture\/boundaries\./, 'gate'],
  [/\.spec\.ts$|\.quick\.test\.ts$|^test\/architecture\//, 'quick'],
  [/./, 'gate'],
];

/** The suite of a test file. Its path begins at the repository's root. */
export const suiteOf = (path) => RULES.find(([pattern]) => pattern.test(path))[1];

/** Whether `.ci/run` runs a file. */
export const isInGate = (path) => ['quick', 'gate', 'kafka'].includes(suiteOf(path));

export const isSpec = (path) => path.endsWith('.spec.ts');

/** Whether the gate runs a file again with a process per module. */
export const dependsOnLayout = (path) => path.startsWith('test/e2e/core/');

/** Whether the gate runs a file again on Apache Kafka. */
export const dependsOnBroker = (path) =>
  /^test\/e2e\/(core\/|broker\/|kafka-(consumers|batches)\.)/.test(path);

/** These keep a Millrace busy, so with more than three at once they starve each other. */
const makesLoad = (path) => /^test\/(crash\/|docs\/|e2e\/kafka-(consumers|batches)\.)/.test(path);

const isAlone = (path) => path.endsWith('.alone.test.ts');

const ALL_CASES = { MILLRACE_TEST_CASES: '1' };

/**
 * The passes of each command, in order. Most have more workers than a small machine has
 * cores, because their tests also wait for servers and receivers. A pass
 * with `isRepeat` runs files in another set-up, so its seconds are not stored.
 */
export const passes = {
  quick: [
    {
      name: 'Quick tests',
      takes: (path) => suiteOf(path) === 'quick',
      workers: availableParallelism(),
    },
  ],
  gate: [
    {
      name: 'Crashes and pages',
      takes: (path) => suiteOf(path) === 'gate' && makesLoad(path),
      workers: 3,
      env: ALL_CASES,
    },
    {
      name: 'Features, modules and the broker',
      takes: (path) => suiteOf(path) === 'gate' && !makesLoad(path),
      workers: 5,
      env: ALL_CASES,
    },
    {
      name: "A process per module, with Redpanda's versions of Kafka's requests",
      takes: dependsOnLayout,
      workers: 2,
      env: { MILLRACE_TEST_LAYOUT: 'split', MILLRACE_TEST_VERSIONS: 'redpanda' },
      isRepeat: true,
    },
  ],
  slow: [
    { name: 'Tests that need the whole machine', takes: isAlone, workers: 1, env: ALL_CASES },
    {
      name: 'Slow tests',
      takes: (path) => suiteOf(path) === 'slow' && !isAlone(path),
      workers: 3,
      env: ALL_CASES,
    },
  ],
  console: [{ name: 'The console', takes: (path) => suiteOf(path) === 'console', workers: 3 }],
};

const NO_SOURCES = /^(\..*|node_modules|dist|tarballs|coverage)$/;

/** The paths of all test files below a folder. */
export const testFiles = (folder = '') =>
  readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (entry.isDirectory()) return NO_SOURCES.test(entry.name) ? [] : testFiles(path);
    return /\.(spec|test)\.tsx?$/.test(entry.name) ? [path] : [];
  });

/** Leaves out the files that the `group.test.ts` of their folder runs, if that is among them. */
export function withoutGrouped(paths) {
  const all = new Set(paths);
  return paths.filter((path) => {
    const group = posix.join(posix.dirname(path), 'group.test.ts');
    return path === group || !all.has(group);
  });
}

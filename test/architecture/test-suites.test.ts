import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { root } from '../../scripts/build/targets.mjs';
import {
  dependsOnBroker,
  isInGate,
  passes,
  suiteOf,
  testFiles,
  withoutGrouped,
} from '../../scripts/test/suites.mjs';

const files = testFiles();
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** The suites that run a file on the embedded broker, each with the variables of that pass. */
const runsOf = (path: string): readonly string[] =>
  Object.entries(passes).flatMap(([suite, all]) =>
    all
      .filter(({ takes }) => takes(path))
      .map(({ env = {} }) => [suite, ...Object.values(env)].join(' ')),
  );

describe("a test's path", () => {
  it.each([
    ['src/modules/shop/price.spec.ts', ['quick']],
    ['src/modules/shop/sending/runtime/faults.spec.ts', ['gate 1']],
    ['packages/broker/src/log.spec.ts', ['gate 1']],
    ['test/e2e/new.quick.test.ts', ['quick']],
    ['test/e2e/core/new.test.ts', ['gate 1', 'gate split redpanda']],
    ['test/e2e/status/new.test.ts', ['slow 1']],
    ['test/e2e/modules/new.test.ts', ['gate 1']],
    ['test/e2e/broker/new.test.ts', ['gate 1']],
    ['test/a-new-folder/new.test.ts', ['gate 1']],
    ['test/architecture/new.slow.test.ts', ['slow 1']],
    ['test/crash/new.alone.test.ts', ['slow 1']],
    ['test/console/new.test.ts', ['console']],
  ])('says when it runs: %s', (path, runs) => {
    expect(runsOf(path)).toEqual(runs);
  });

  it('puts each file into a pass, or among those on Apache Kafka', () => {
    expect(files).toContain('test/architecture/test-suites.test.ts');
    const isLeftOut = (path: string) =>
      runsOf(path).length === 0 && !['kafka', 'clients'].includes(suiteOf(path));
    expect(files.filter(isLeftOut)).toEqual([]);
    expect(files.filter(dependsOnBroker)).toContain('test/e2e/core/group.test.ts');
  });
});

describe('a group', () => {
  const [member, group] = ['test/e2e/jobs/a.test.ts', 'test/e2e/jobs/group.test.ts'];

  it('replaces the files of its folder, unless only they are chosen', () => {
    const other = 'test/e2e/b.test.ts';
    expect(withoutGrouped([member, group, other])).toEqual([group, other]);
    expect(withoutGrouped([member, other])).toEqual([member, other]);
  });

  it('imports its folder, and has no file whose suffix would go unheeded', () => {
    const groups = files.filter((path) => posix.basename(path) === 'group.test.ts');
    for (const path of groups) expect(read(path)).toContain('importGroup(import.meta.dirname)');
    const alone = new Set(withoutGrouped(files));
    const hasSuffix = (path: string) => /\.\w+\.test\.ts$/.test(path);
    expect(files.filter((path) => !alone.has(path) && hasSuffix(path))).toEqual([]);
  });
});

describe('the tests that test/README.md names for the guarantees', () => {
  const section = /^## The guarantees\n([^]*?)^## /m.exec(read('test/README.md'))![1]!;
  const named = [...section.matchAll(/\]\((\S+\.ts)\)/g)].map(([, to]) => posix.join('test', to!));

  it('all run in the gate', () => {
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((path) => !isInGate(path) || !files.includes(path))).toEqual([]);
  });
});

import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { promisify } from 'node:util';

import { suites } from '../../jest.config.mjs';

const root = resolve(import.meta.dirname, '../..');
const NO_SOURCES = /^(\..*|node_modules|dist|tarballs)$/;

const testFilesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return NO_SOURCES.test(entry.name) ? [] : testFilesIn(path);
    return /\.(spec|test)\.tsx?$/.test(entry.name) ? [path] : [];
  });

/** A file, and the test files that it runs as a group. */
function withImportedTests(path: string): readonly string[] {
  const imported = readFileSync(path, 'utf8').match(/(?<=^import ')\S+\.test(?=\.js';$)/gm) ?? [];
  return [path, ...imported.map((name) => resolve(path, '..', `${name}.ts`))];
}

/** The test files that none of these projects runs, as Jest itself lists them. */
async function leftOutBy(projects: readonly string[]): Promise<readonly string[]> {
  const jest = join(root, 'node_modules/jest/bin/jest.js');
  const args = [jest, '--listTests', '--json', '--selectProjects', ...projects];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root });
  const listed = new Set((JSON.parse(stdout) as string[]).flatMap(withImportedTests));
  return testFilesIn(root)
    .filter((path) => !listed.has(path))
    .map((path) => relative(root, path).replaceAll(sep, '/'));
}

describe('the suites that .ci/run --full runs', () => {
  it('contain every test file', async () => {
    expect(await leftOutBy(Object.values(suites).flat())).toEqual([]);
  });

  it('would leave a file out without its project', async () => {
    expect(await leftOutBy(['e2e'])).toContain('test/crash/kill.test.ts');
  });
});

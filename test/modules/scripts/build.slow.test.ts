import { readFile, rm, stat, symlink, truncate, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Project } from './project.js';

describe('the build', () => {
  let project: Project;
  /** Each write replaces the file. */
  const inodeOf = async (path: string) => (await stat(project.pathOf(path))).ino;

  beforeEach(async () => {
    project = await Project.create();
    await project.build();
  });

  afterEach(() => rm(project.directory, { recursive: true }));

  it('does nothing if no content has changed', async () => {
    expect(await project.build()).toEqual([]);
    await utimes(join(project.directory, 'src/a.ts'), new Date(), new Date());
    await project.write('a.spec.ts', 'export {};');
    await project.write('.a.ts.swp', "an editor's file");
    await symlink('nowhere', join(project.directory, 'src/lock.ts'));
    expect(await project.build()).toEqual([]);
  });

  it('writes modules with source maps', async () => {
    expect(await project.output('a.js')).toMatch(
      /export const a = 1;[^]*sourceMappingURL=a\.js\.map/,
    );
    const map = JSON.parse(await project.output('deep/b.js.map')) as { sources: string[] };
    expect(map.sources).toEqual(['../../src/deep/b.ts']);
  });

  it('compiles only changed files', async () => {
    const before = await inodeOf('deep/b.js');
    await project.write('a.ts', 'export const a: number = 2;');
    expect(await project.build()).toEqual(['application']);
    expect(await project.output('a.js')).toContain('a = 2');
    expect(await inodeOf('deep/b.js')).toBe(before);
  });

  it('removes the output of deleted sources, and ignores specs', async () => {
    await rm(join(project.directory, 'src/deep'), { recursive: true });
    await project.write('a.spec.ts', 'export {};');
    await project.build();
    expect(
      ['deep/b.js', 'deep/b.js.map', 'a.spec.js'].filter((path) => project.exists(path)),
    ).toEqual([]);
  });

  it.each([
    ['missing', rm],
    ['cut off', truncate],
  ])('restores output that is %s', async (_how, damage) => {
    await damage(project.pathOf('a.js'));
    expect(await project.build()).toEqual(['application']);
    expect(await project.output('a.js')).toContain('a = 1');
  });

  it('compiles everything again after a change of the options', async () => {
    const path = join(project.directory, '.swcrc');
    await writeFile(path, (await readFile(path, 'utf8')).replace('"es6"', '"commonjs"'));
    await project.build();
    for (const output of ['a.js', 'deep/b.js'])
      expect(await project.output(output)).toContain('use strict');
  });

  it('names a source that it cannot compile, and keeps the last output', async () => {
    await project.write('a.ts', 'export const a: number = 2;');
    await project.write('broken.ts', 'export const = ;');
    await expect(project.build()).rejects.toThrow(/application was not built[^]*broken\.ts/);
    expect(await project.output('a.js')).toContain('a = 1');
  });
});

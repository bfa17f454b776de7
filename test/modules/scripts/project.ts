import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);
const root = resolve(import.meta.dirname, '../../..');

/** A small project for the real scripts that build and start Millrace. */
export class Project {
  private constructor(readonly directory: string) {}

  static async create(): Promise<Project> {
    const project = new Project(await mkdtemp(join(tmpdir(), 'millrace-compile-')));
    for (const path of ['scripts', '.swcrc', 'package.json']) {
      await cp(join(root, path), join(project.directory, path), { recursive: true });
    }
    await symlink(join(root, 'node_modules'), join(project.directory, 'node_modules'));
    await project.write('a.ts', 'export const a: number = 1;');
    await project.write('deep/b.ts', `export { a } from '../a.js';`);
    return project;
  }

  /** @param path below src/ of the application, or of this workspace */
  async write(path: string, text: string, workspace = '.'): Promise<void> {
    const file = join(this.directory, workspace, 'src', path);
    await mkdir(resolve(file, '..'), { recursive: true });
    await writeFile(file, text);
  }

  /** Runs the build. @returns the names of the targets that it has built */
  async build(...targets: string[]) {
    return (await this.run('build', ...targets)).match(/(?<=^Built )\w+/gm) ?? [];
  }

  /** Runs a script and returns its output. */
  async run(script: string, ...args: string[]): Promise<string> {
    const path = join(this.directory, 'scripts', `${script}.mjs`);
    return (await run(process.execPath, [path, ...args])).stdout;
  }

  /** The path of a file in dist/. */
  pathOf(path: string, workspace = '.') {
    return join(this.directory, workspace, 'dist', path);
  }

  output(path: string, workspace = '.'): Promise<string> {
    return readFile(this.pathOf(path, workspace), 'utf8');
  }

  exists(path: string) {
    return existsSync(this.pathOf(path));
  }
}

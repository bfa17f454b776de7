import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '../..');
/** Each file violates the rule that it is named after. */
const violations = join(import.meta.dirname, 'lint-violations');
const FOLDERS = ['src', 'packages/client/src', 'web/src', 'test'];

describe('the linter', () => {
  let project: string;
  beforeAll(() => {
    project = mkdtempSync(join(tmpdir(), 'millrace-lint-'));
    for (const path of ['.oxlintrc.json', 'tsconfig.json', 'web/tsconfig.json'])
      cpSync(join(root, path), join(project, path));
    symlinkSync(join(root, 'node_modules'), join(project, 'node_modules'), 'junction');
    for (const folder of FOLDERS) cpSync(violations, join(project, folder), { recursive: true });
  });
  afterAll(() => rmSync(project, { recursive: true, force: true }));

  it('fails for each rule that needs types, in each part of the project', () => {
    const oxlint = join(root, 'node_modules/oxlint/bin/oxlint');
    const { status, stdout } = spawnSync(process.execPath, [oxlint, '--format=json', ...FOLDERS], {
      cwd: project,
      encoding: 'utf8',
    });
    const { diagnostics } = JSON.parse(stdout) as { diagnostics: Record<string, string>[] };
    const found = diagnostics.map(
      ({ filename, severity, code }) => `${filename} ${severity} ${code}`,
    );
    const expected = FOLDERS.flatMap((folder) =>
      readdirSync(violations).map(
        (name) => `${folder}/${name} error typescript(${basename(name, '.ts')})`,
      ),
    );
    expect(found.sort()).toEqual(expected.sort());
    expect(status).toBe(1);
  });
});

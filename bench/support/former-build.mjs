/** Another commit of this repository, ready to run beside the present code. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { PACKAGES } from '../../scripts/build/targets.mjs';

const root = join(import.meta.dirname, '../..');
const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' });

/**
 * Builds a checkout's server and packages, so that no build runs beside a measurement.
 * @param flags those of Node under which the server will run
 */
export function buildCheckout(folder, flags = []) {
  const run = (...args) => execFileSync(process.execPath, args, { cwd: folder });
  run('scripts/build.mjs', 'bundle', ...PACKAGES);
  if (existsSync(join(folder, 'scripts/bundle-code.mjs')))
    return void run(...flags, 'scripts/bundle-code.mjs');
  // Up to 0.5.0, the first script only compiled.
  run(...flags, 'scripts/bundle.mjs');
  run('scripts/packages.mjs', '--build');
}

/**
 * Checks the commit out into a temporary folder. It shares the installed packages if it has the same
 * lock file, and installs its own otherwise. Linux only.
 * @param commit or the folder of a checkout that is installed already; it stays
 * @returns its folder, and a function that removes it
 */
export async function checkOut(commit) {
  if (existsSync(join(commit, 'node_modules'))) return { folder: resolve(commit), remove() {} };
  const folder = await mkdtemp(join(tmpdir(), 'millrace-former-'));
  git('worktree', 'add', '--force', '--detach', folder, commit);
  const isSame = git('diff', '--name-only', commit, '--', 'package-lock.json') === '';
  // Hard links: with a symbolic one, some packages are loaded twice and fail.
  if (isSame) execFileSync('cp', ['-al', join(root, 'node_modules'), folder]);
  else spawnSync('npm', ['ci', '--no-audit', '--no-fund'], { cwd: folder, stdio: 'inherit' });
  spawnSync(process.execPath, ['scripts/build.mjs'], { cwd: folder, stdio: 'inherit' });
  return {
    folder,
    remove: async () => {
      git('worktree', 'remove', '--force', folder);
      await rm(folder, { recursive: true, force: true });
    },
  };
}

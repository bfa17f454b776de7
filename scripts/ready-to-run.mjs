/** Prepares a checkout for the scripts that run its code. */
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
// An older Node lacks some of its names, and must get as far as the check of its version.
import nodeModule from 'node:module';
import { join } from 'node:path';
import { hasBundlers, isUpToDate, MODULES, PACKAGES, root } from './build/targets.mjs';
import { checkNodeVersion } from './node-version.mjs';

const BUILD = join(import.meta.dirname, 'build.mjs');

/**
 * Builds the targets that are out of date, in a separate process, so that this one does not keep the
 * compiler's memory. Ends this process if that fails.
 * @param notes where the build's standard output goes
 */
export async function bringUpToDate(targets, notes = 'inherit') {
  checkNodeVersion();
  const stale = targets.filter((name) => !isUpToDate(name));
  if (stale.length === 0) return;
  const build = spawn(process.execPath, [BUILD, ...stale], { stdio: ['ignore', notes, 'inherit'] });
  const [status] = await once(build, 'exit');
  if (status !== 0) process.exit(status ?? 1);
}

/** Builds the client, the command line, the package for Nest and the test kit. */
export const buildPackages = () => bringUpToDate(PACKAGES, 'ignore');

/** Builds all packages with the command line, since its first user will soon import the client. */
export async function buildCommandLine() {
  checkNodeVersion();
  if (!isUpToDate('cli')) await buildPackages();
}

/** Builds a target in another process, which ends with this one. Millrace works without it. */
export function buildInBackground(target, onBuilt) {
  const report = ({ message }) =>
    process.stderr.write(`The target ${target} was not built. ${message}\n`);
  try {
    if (!hasBundlers() || isUpToDate(target)) return;
    const stdio = ['ignore', 'ignore', 'inherit', 'ipc'];
    fork(BUILD, [target], { execArgv: [], stdio })
      .on('error', report)
      .on('exit', (status) => status === 0 && onBuilt?.());
  } catch (error) {
    report(error);
  }
}

/** Compiles the changed files. Call it before importing from dist/. */
export async function getReadyToRun({ notes } = {}) {
  await bringUpToDate(MODULES, notes);
  process.setSourceMapsEnabled(true);
  nodeModule.enableCompileCache(join(root, 'node_modules/.cache/millrace'));
}

/** Ends the process if it has arguments: `npm start -- --port 9000` would ignore them. */
export function refuseArguments() {
  if (process.argv.length <= 2) return;
  process.stderr.write(
    'millrace: This command takes no options. Set the variables of docs/reference/settings.md, or use `npx millrace serve`.\n',
  );
  process.exit(2);
}

/** Path of a program in dist/ by its name: `platform/split`. */
export const programPath = (name) => join(root, 'dist', `${name}.js`);

/** Finds out whether web/dist is up to date, and starts its build. See docs/design/start.md. */
import { fork } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { filesIn } from './compile.mjs';

const root = resolve(import.meta.dirname, '..');
export const web = join(root, 'web');
export const output = join(web, 'dist');
/** Contains the hash of the sources of the last complete build. */
export const stampPath = join(output, '.built');

const builder = join(import.meta.dirname, 'console.mjs');
const isSource = (path) => !/^(?:dist|node_modules)[\\/]|\.(?:spec\.tsx?|tsbuildinfo)$/.test(path);

/** False after `npm ci --omit=dev`. */
export const canBuild = () => existsSync(web) && existsSync(join(root, 'node_modules/vite'));

/** A hash of everything that a build depends on. */
export async function hashOfSources() {
  const paths = [builder, join(root, 'package-lock.json')];
  for (const folder of [web, join(root, 'packages/client/src')])
    paths.push(...(await filesIn(folder, isSource)).sort().map((path) => join(folder, path)));
  const hash = createHash('sha256');
  for (const path of paths) hash.update(path.slice(root.length)).update(await readFile(path));
  return hash.digest('hex');
}

/** Whether web/dist was built from the sources with this hash. */
export const isBuilt = async (hash) =>
  existsSync(stampPath) &&
  existsSync(join(output, 'index.html')) &&
  (await readFile(stampPath, 'utf8')) === hash;

/** Millrace works without its console, so a failure must not end it. */
const report = (error) => process.stderr.write(`The console was not built: ${error.message}\n`);

/** Builds a stale console in another process, which ends with this one. Does not wait for it. */
export async function buildInBackground() {
  try {
    if (!canBuild() || (await isBuilt(await hashOfSources()))) return;
    const stdio = ['ignore', 'ignore', 'inherit', 'ipc'];
    fork(builder, { execArgv: [], stdio }).on('error', report);
  } catch (error) {
    report(error);
  }
}

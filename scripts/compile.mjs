/**
 * Compiles the changed files of src/ to dist/ with swc, for the application and for the workspaces
 * that it runs. Each dist/.compiled.json stores their state at the last run. `npm test` checks types.
 */
import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join, relative, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '..');
/** The workspaces that the application needs at run time. */
export const WORKSPACES = ['packages/kafka-protocol', 'packages/broker'];
/** The folders that have a src/ and a dist/. */
export const PACKAGES = ['.', ...WORKSPACES];
export const MANIFEST = 'dist/.compiled.json';

const isForTests = (path) => path.endsWith('.spec.ts') || /(^|[\\/])testing[\\/]/.test(path);
/** Whether a file of a src/ is production code. */
export const isCompiled = (path) =>
  path.endsWith('.ts') && !path.endsWith('.d.ts') && !isForTests(path);
const outputOf = (path) => path.replace(/\.ts$/, '.js');

/** Relative paths of the matching files in a folder. */
export async function filesIn(directory, wanted) {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true }).catch(
    () => [],
  );
  return entries
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath ?? entry.path, entry.name)))
    .filter(wanted);
}

/** A hash of everything that requires a full rebuild: compiler, options and kind of module. */
async function configuration() {
  const hash = createHash('sha256');
  const swc = createRequire(import.meta.url).resolve('@swc/core/package.json');
  for (const path of [join(root, '.swcrc'), import.meta.filename])
    hash.update(await readFile(path));
  hash.update(JSON.parse(await readFile(swc, 'utf8')).version);
  hash.update(String(JSON.parse(await readFile(join(root, 'package.json'), 'utf8')).type));
  return hash.digest('hex');
}

async function readManifest(folder) {
  try {
    return JSON.parse(await readFile(join(root, folder, MANIFEST), 'utf8'));
  } catch {
    return { configuration: '', files: {} };
  }
}

async function stampOf(path) {
  const { mtimeMs, size } = await stat(path);
  return { mtimeMs, size };
}

const hashOf = async (path) =>
  createHash('sha256')
    .update(await readFile(path))
    .digest('hex');

/** The file's entry for the manifest, and whether it must be compiled. */
async function inspect(source, path, known, outputs) {
  const stamp = await stampOf(join(source, path));
  const same = known?.mtimeMs === stamp.mtimeMs && known.size === stamp.size;
  const hash = same ? known.hash : await hashOf(join(source, path));
  return {
    path,
    entry: { ...stamp, hash },
    touched: !same,
    changed: known?.hash !== hash || !outputs.has(outputOf(path)),
  };
}

/** Finds the files to compile and the outputs to remove, and creates the new manifest. */
async function plan(folder) {
  const source = join(root, folder, 'src');
  const [kept, current, paths, outputs] = await Promise.all([
    readManifest(folder),
    configuration(),
    filesIn(source, isCompiled),
    filesIn(join(root, folder, 'dist'), (path) => path.endsWith('.js') || path.endsWith('.js.map')),
  ]);
  const known = kept.configuration === current ? kept.files : {};
  const there = new Set(outputs);
  const seen = await Promise.all(paths.map((path) => inspect(source, path, known[path], there)));
  const wanted = new Set(paths.map(outputOf));
  return {
    toCompile: seen.filter(({ changed }) => changed).map(({ path }) => path),
    toRemove: outputs.filter((path) => !wanted.has(path.replace(/\.map$/, ''))),
    manifestChanged: kept.configuration !== current || seen.some(({ touched }) => touched),
    manifest: {
      configuration: current,
      files: Object.fromEntries(seen.map(({ path, entry }) => [path, entry])),
    },
  };
}

/** Replaces a file atomically, because two starts may compile at the same time. */
export async function replaceFile(path, content, options) {
  const draft = `${path}.${process.pid}`;
  try {
    await writeFile(draft, content, options);
    await rename(draft, path);
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
}

async function compileFile(swc, folder, path) {
  const from = join(root, folder, 'src', path);
  const to = join(root, folder, 'dist', outputOf(path));
  await mkdir(dirname(to), { recursive: true });
  const { code, map } = await swc.transformFile(from, {
    cwd: root,
    configFile: join(root, '.swcrc'),
    swcrc: false,
    sourceMaps: true,
    sourceFileName: relative(dirname(to), from),
  });
  const name = `${outputOf(path).split('/').at(-1)}.map`;
  await replaceFile(`${to}.map`, map);
  await replaceFile(to, `${code}\n//# sourceMappingURL=${name}\n`);
}

async function compilePackage(folder) {
  const output = join(root, folder, 'dist');
  const { toCompile, toRemove, manifest, manifestChanged } = await plan(folder);
  if (toCompile.length > 0) {
    const { default: swc } = await import('@swc/core');
    await Promise.all(toCompile.map((path) => compileFile(swc, folder, path)));
  }
  await Promise.all(toRemove.map((path) => rm(join(output, path), { force: true })));
  if (toCompile.length > 0 || toRemove.length > 0 || manifestChanged) {
    await mkdir(output, { recursive: true });
    await replaceFile(join(root, folder, MANIFEST), JSON.stringify(manifest));
  }
  return toCompile.length;
}

/** Updates the dist/ of these packages, and returns the number of compiled files. */
export async function compile(folders = PACKAGES) {
  const counts = await Promise.all(folders.map(compilePackage));
  return counts.reduce((sum, count) => sum + count);
}

/** Whether every dist/ has exactly the output of its sources. */
export async function isUpToDate() {
  const plans = await Promise.all(PACKAGES.map(plan));
  return plans.every(({ toCompile, toRemove }) => toCompile.length + toRemove.length === 0);
}

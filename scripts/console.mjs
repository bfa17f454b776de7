/**
 * `npm run build:console`: builds the console and the portal into web/dist, unless that is done. Any
 * number of builds may run at once, also while Millrace serves the folder. See
 * docs/design/start.md.
 */
import { mkdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, gzip } from 'node:zlib';
import { filesIn, replaceFile } from './compile.mjs';
import { canBuild, hashOfSources, isBuilt, output, stampPath, web } from './console-state.mjs';

/** Vite's configurations, with their folders in web/dist. */
const ENTRIES = { 'vite.config.ts': '.', 'vite.portal.config.ts': 'portal' };
const isPage = (name) => basename(name) === 'index.html';

/** All files by their paths. They stay in memory, so a failed build changes nothing. */
async function bundle() {
  // With any other value, Vite takes React's development build.
  process.env.NODE_ENV = 'production';
  const { build } = await import('vite');
  const files = new Map();
  for (const [config, folder] of Object.entries(ENTRIES)) {
    const configFile = join(web, config);
    const built = await build({ configFile, logLevel: 'error', build: { write: false } });
    for (const file of built.output)
      files.set(join(folder, file.fileName), file.code ?? file.source);
  }
  return files;
}

async function store(name, content) {
  const path = join(output, name);
  await mkdir(dirname(path), { recursive: true });
  await replaceFile(`${path}.br`, await promisify(brotliCompress)(content));
  await replaceFile(`${path}.gz`, await promisify(gzip)(content, { level: 9 }));
  await replaceFile(path, content);
}

/** Keeps the drafts of other builds, whose names end with a process id. */
async function removeOld(files) {
  const isOld = (path) =>
    !files.has(path.replace(/\.(?:br|gz)$/, '')) && !/\.(?:\d+|built)$/.test(path);
  for (const path of await filesIn(output, isOld)) await rm(join(output, path), { force: true });
}

/** Stores the pages after their assets, so that they never refer to a missing one. */
async function publish(files, hash) {
  await rm(stampPath, { force: true });
  const assets = [...files].filter(([name]) => !isPage(name));
  await Promise.all(assets.map(([name, content]) => store(name, content)));
  for (const [name, content] of files) if (isPage(name)) await store(name, content);
  await removeOld(files);
  await replaceFile(stampPath, hash);
}

async function bringUpToDate() {
  const hash = await hashOfSources();
  if (await isBuilt(hash)) return;
  if (!canBuild())
    throw new Error('The development dependencies are missing. Run: npm ci --include=dev');
  const files = await bundle();
  // Meanwhile the sources may have changed, or another build may be done.
  if (hash !== (await hashOfSources())) return bringUpToDate();
  if (!(await isBuilt(hash))) await publish(files, hash);
  process.stdout.write(`Built the console in ${process.uptime().toFixed(1)} s\n`);
}

// A build in the background ends with the Millrace that started it, even after a `kill -9`.
if (process.connected === false) process.exit(1);
process.once('disconnect', () => process.exit(1));
process.channel?.unref();
try {
  await bringUpToDate();
} catch (error) {
  process.stderr.write(`The console was not built. ${error.message}\n`);
  process.exitCode = 1;
}

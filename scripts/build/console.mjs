/** Builds the console and the portal with Vite. */
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, gzip } from 'node:zlib';
import { hasBundlers, root } from './targets.mjs';

/** Vite's configurations, with their folders in web/dist. */
const ENTRIES = { 'vite.config.ts': '.', 'vite.portal.config.ts': 'portal' };

const withCompressed = async ([name, content]) => [
  [`${name}.br`, await promisify(brotliCompress)(content)],
  [`${name}.gz`, await promisify(gzip)(content, { level: 9 })],
  [name, content],
];

/** The pages come after their assets, so that they never refer to a missing one. */
export async function build() {
  if (!hasBundlers())
    throw new Error('The development dependencies are missing. Run: npm ci --include=dev');
  // With any other value, Vite takes React's development build.
  process.env.NODE_ENV = 'production';
  const vite = await import('vite');
  const files = [];
  for (const [config, folder] of Object.entries(ENTRIES)) {
    const configFile = join(root, 'web', config);
    const { output } = await vite.build({ configFile, logLevel: 'error', build: { write: false } });
    files.push(...output.map((file) => [join(folder, file.fileName), file.code ?? file.source]));
  }
  const all = (await Promise.all(files.map(withCompressed))).flat();
  const isPage = ([name]) => basename(name).startsWith('index.html');
  return [all.filter((file) => !isPage(file)), all.filter(isPage)];
}

/**
 * Builds the package: the broker in a few files, its declarations, and its command. `npm pack` and
 * `npm publish` run this first. With a folder as its argument, it builds the package there instead.
 */
import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { compile, planCompilation } from '../../scripts/compile.mjs';
import { declarations } from '../../scripts/declarations.mjs';

const here = import.meta.dirname;
const root = resolve(here, '../..');
const target = resolve(process.argv[2] ?? here);
/** The same place as in Millrace's own dist/: the command and the version are found from there. */
const BROKER = 'dist/kafka/broker';

async function bundle() {
  const build = await rolldown({
    input: ['index', 'main'].map((name) => join(root, BROKER, `${name}.js`)),
    platform: 'node',
    external: ['@node-rs/crc32'],
  });
  await build.write({ dir: join(target, BROKER), chunkFileNames: '[name].js' });
  await build.close();
}

await compile(await planCompilation());
await rm(join(target, 'dist'), { recursive: true, force: true });
await bundle();
for (const [path, text] of declarations(join(here, 'tsconfig.json'))) {
  const file = join(target, relative(here, path));
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}
await cp(join(root, 'scripts/run-broker.mjs'), join(target, 'bin/millrace-broker.mjs'));
await cp(join(root, 'LICENSE'), join(target, 'LICENSE'));
if (target !== here)
  for (const path of ['package.json', 'README.md', 'examples'])
    await cp(join(here, path), join(target, path), { recursive: true });

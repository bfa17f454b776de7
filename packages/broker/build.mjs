/**
 * Builds the package: the broker in a few files, and its declarations. `npm pack` and
 * `npm publish` run this first. With a folder as its argument, it builds the package there instead.
 */
import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { rolldown } from 'rolldown';
import { declarations } from '../../scripts/declarations.mjs';
import { bringUpToDate } from '../../scripts/ready-to-run.mjs';

const here = import.meta.dirname;
const root = resolve(here, '../..');
const target = resolve(process.argv[2] ?? here);

/** The broker with the protocol, as `[path, code]`. */
async function bundle() {
  const build = await rolldown({
    input: ['index', 'main'].map((name) => join(here, 'dist', `${name}.js`)),
    platform: 'node',
    external: ['@node-rs/crc32'],
  });
  const { output } = await build.generate({ chunkFileNames: '[name].js' });
  await build.close();
  return output.map(({ fileName, code }) => [join(here, 'dist', fileName), code]);
}

/** The protocol is not published, so the package brings the declarations that it needs of it. */
function withOwnProtocol(path, text) {
  const protocol = relative(dirname(path), join(here, 'dist/types/kafka-protocol/src'));
  return text.replaceAll('@millrace/kafka-protocol', protocol.replaceAll(sep, '/'));
}

await bringUpToDate(['protocol', 'broker'], 'ignore');
const files = [...(await bundle()), ...declarations(join(here, 'tsconfig.json'), withOwnProtocol)];
// In the workspace, the next start misses the compiled files, and compiles them again.
await rm(join(target, 'dist'), { recursive: true, force: true });
for (const [path, text] of files) {
  const file = join(target, relative(here, path));
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}
await cp(join(root, 'LICENSE'), join(target, 'LICENSE'));
if (target !== here)
  for (const path of ['package.json', 'README.md', 'bin', 'examples'])
    await cp(join(here, path), join(target, path), { recursive: true });

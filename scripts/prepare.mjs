/**
 * npm's script `prepare`. For an install from a git URL, it builds what `files` in package.json
 * lists. npm also runs it after `npm ci`, where it does nothing, because a start builds what it needs.
 */
import { realpathSync, writeFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { root } from './build/targets.mjs';
import { bringUpToDate } from './ready-to-run.mjs';

/** Only when npm is about to pack a folder does this name it by its path. */
const packed = process.env.npm_package_resolved;
if (packed && isAbsolute(packed) && realpathSync(packed) === root) {
  const targets = ['bundle', 'console', 'client', 'cli', 'testing'];
  await bringUpToDate(targets);
  const [{ declare }, { licensesOf }] = await Promise.all([
    import('./declarations.mjs'),
    import('./licenses.mjs'),
  ]);
  for (const name of ['client', 'testing']) declare(name, join(root, 'packages', name));
  writeFileSync(join(root, 'dist/THIRD-PARTY-LICENSES'), licensesOf(targets));
}

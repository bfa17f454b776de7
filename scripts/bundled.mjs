/** Loads the bundle that bundle.mjs has written. See docs/design/start.md. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { MANIFEST, PACKAGES } from './compile.mjs';

const root = resolve(import.meta.dirname, '..');
const INPUTS = [
  ...PACKAGES.map((folder) => join(folder, MANIFEST)),
  'node_modules/.package-lock.json',
  'scripts/bundle.mjs',
];

/**
 * The path contains a hash of the compiled sources, the installed packages and the bundler.
 * Undefined: a bundle cannot run here. It needs npm's list of packages.
 */
export function bundlePath() {
  if (!INPUTS.every((path) => existsSync(join(root, path)))) return undefined;
  const hash = createHash('sha256');
  for (const path of INPUTS) hash.update(readFileSync(join(root, path)));
  return join(root, 'dist/bundle', `main-${hash.digest('hex').slice(0, 16)}.cjs`);
}

/** The path of V8's compiled code for a bundle. Only the same V8 with the same flags can use it. */
export const codePath = (path) => `${path}.${process.arch}-${cachedDataVersionTag()}`;

/** Compiles a bundle, or reads its compiled code. */
export function compileBundle(path) {
  const compiled = codePath(path);
  return new Script(Module.wrap(readFileSync(path, 'utf8')), {
    filename: path,
    cachedData: existsSync(compiled) ? readFileSync(compiled) : undefined,
  });
}

/** Runs a compiled bundle as a CommonJS module, and returns its exports. */
export function runBundle(script, path) {
  const module = new Module(path);
  // Node reads the source map of a module, but not that of a script.
  module._compile(`//# sourceMappingURL=${basename(path)}.map`, path);
  const require = createRequire(path);
  require.cache[path] = module;
  const wrapper = script.runInThisContext();
  wrapper.call(module.exports, module.exports, require, module, path, dirname(path));
  return module.exports;
}

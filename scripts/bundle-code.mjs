/**
 * Loads the bundle with V8's compiled code. As a program, it stores that code for the flags under
 * which it runs. See docs/design/start.md.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { dirname, join } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { replaceFile } from './build/replace-file.mjs';
import { root, TARGETS } from './build/targets.mjs';

const BUNDLE = join(root, TARGETS.bundle.output, 'main.cjs');
/** Only the same V8 with the same flags can use the code. */
const CODE = `${BUNDLE}.${process.arch}-${cachedDataVersionTag()}`;

/** V8 checks its code neither for damage nor against the source, so the file begins with this. */
const checksumOf = (source, code) => crc32(code, crc32(source)).toString(16).padStart(8);

/** Node reads the source map of a module, but not that of a script. So it gets an empty module. */
function registerSourceMap(require) {
  const source = '//# sourceMappingURL=main.cjs.map';
  const hooks = registerHooks({ load: () => ({ format: 'commonjs', source, shortCircuit: true }) });
  process.setSourceMapsEnabled(true);
  require(BUNDLE);
  hooks.deregister();
}

function compile() {
  const source = readFileSync(BUNDLE);
  const stored = existsSync(CODE) ? readFileSync(CODE) : Buffer.alloc(0);
  const code = stored.subarray(8);
  const hasCode = stored.toString('latin1', 0, 8) === checksumOf(source, code);
  const wrapped = `(function (exports, require, __filename, __dirname) {${source}\n})`;
  const script = new Script(wrapped, { filename: BUNDLE, cachedData: hasCode ? code : undefined });
  return { source, script, hasCode: hasCode && !script.cachedDataRejected };
}

function run(script) {
  const [exports, require] = [{}, createRequire(BUNDLE)];
  registerSourceMap(require);
  script.runInThisContext()(exports, require, BUNDLE, dirname(BUNDLE));
  return exports;
}

/** Loads the bundle as it is. @returns its exports, and whether it had compiled code */
export function loadBundle() {
  const { script, hasCode } = compile();
  return { ...run(script), hasCode };
}

/** Without the code, the next start only takes longer. That is no reason to end this one. */
export function storeCodeInBackground() {
  const report = (reason) => process.stderr.write(`The bundle was not compiled. ${reason}\n`);
  spawn(process.execPath, [...process.execArgv, import.meta.filename], { stdio: 'ignore' })
    .on('error', ({ message }) => report(message))
    .on('exit', (status) => status > 0 && report('`node scripts/bundle-code.mjs` shows why.'))
    .unref();
}

if (import.meta.main) {
  const { source, script, hasCode } = compile();
  if (!hasCode) {
    await run(script).load();
    const code = script.createCachedData();
    await replaceFile(CODE, Buffer.concat([Buffer.from(checksumOf(source, code)), code]));
  }
}

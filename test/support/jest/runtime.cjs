/** Lets Node load the modules of a test, so that a worker's files share them. See docs/adr/0111. */
const { register } = require('node:module');
const { pathToFileURL } = require('node:url');
const { default: SandboxRuntime } = require('jest-runtime');
const { optimiseLate } = require('../optimise-late.cjs');

optimiseLate();

let filesRun = 0;

/** Falls back to Jest's own loader for a file in a sandbox: see environment.mjs. */
module.exports = class Runtime extends SandboxRuntime {
  constructor(...args) {
    super(...args);
    if (this.#isSandbox) return;
    if (filesRun === 0) {
      process.setSourceMapsEnabled(true);
      register('./loader.mjs', pathToFileURL(__filename));
    }
    filesRun += 1;
  }

  get #isSandbox() {
    return this._environment.global !== globalThis;
  }

  /** Loads Jest's test framework, which keeps state, again for each file. */
  requireInternalModule(path, ...rest) {
    if (this.#isSandbox) return super.requireInternalModule(path, ...rest);
    delete require.cache[path];
    return require(path);
  }

  async unstable_importModule(path, ...rest) {
    if (this.#isSandbox) return super.unstable_importModule(path, ...rest);
    const { useJestObject } = await import('./globals.mjs');
    useJestObject(this.jestGlobals.jestObjectFor(path));
    const kind = this._testPath.endsWith('.spec.ts') ? 'spec' : 'test';
    return import(`${pathToFileURL(path).href}?${kind}=${filesRun}`);
  }

  /** Jest would replace `process.getBuiltinModule`, which belongs to the whole worker here. */
  installGetBuiltinModule() {
    if (this._environment.global !== globalThis) super.installGetBuiltinModule();
  }
};

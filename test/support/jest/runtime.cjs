/** Loads a test outside Jest's sandbox, so that a worker's files share code. See docs/design/tests.md. */
const { default: SandboxRuntime } = require('jest-runtime');

/** Falls back to Jest's own loader for a file in a sandbox: see environment.mjs. */
module.exports = class Runtime extends SandboxRuntime {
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
    const { importForTest } = await import('./loader.mjs');
    return importForTest(path, this.jestGlobals.jestObjectFor(path));
  }

  /** Jest would replace `process.getBuiltinModule`, which belongs to the whole worker here. */
  installGetBuiltinModule() {
    if (this._environment.global !== globalThis) super.installGetBuiltinModule();
  }
};

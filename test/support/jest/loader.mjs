/**
 * Loads the TypeScript sources of a test into the worker's own realm. Node loads everything else.
 * Node's module hooks could do this too, but they ask another thread about every import, and that
 * took a third of a module test's processor time. See docs/design/tests.md.
 */
import { transformSync } from '@swc/core';
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import vm from 'node:vm';

import { sourceOf, swcOptions } from './sources.mjs';

const root = join(import.meta.dirname, '../../..');

/** The sources that each spec, and each other test, loads again. A worker shares the rest. */
const PER_FILE = {
  // Helpers register hooks, and keep the state of one file.
  spec: /(^|\/)test(ing)?\//,
  // The application finds its state tables in the code that is loaded, so modules must load alone.
  test: /(^|\/)test(ing)?\/|^src\//,
};

/** Calls `compute` once for each first argument. */
function memoize(compute) {
  const results = new Map();
  return (key, ...more) => {
    if (!results.has(key)) results.set(key, compute(key, ...more));
    return results.get(key);
  };
}

const compile = (filename, sourceMaps) =>
  transformSync(readFileSync(filename, 'utf8'), { ...swcOptions, filename, sourceMaps });
const codeOf = memoize((path) => compile(path, false).code);
const sourceMapOf = memoize((path) => new SourceMap(JSON.parse(compile(path, true).map)));
const exists = memoize(existsSync);
const nameOf = memoize((path) => relative(root, path).replaceAll(sep, '/'));

/** The TypeScript file that an import names, if there is one. The console omits the extension. */
function findSource(specifier, parent) {
  const alias = sourceOf(specifier);
  if (!alias && !specifier.startsWith('.') && !isAbsolute(specifier)) return undefined;
  const path = alias ? join(root, alias) : resolve(parent, '..', specifier);
  const source = `${path.replace(/\.[jt]s$/, '')}.ts`;
  return exists(source) ? source : undefined;
}

/** How this file has to spell an import of `parent`. */
const specifierForNode = (specifier, parent) =>
  specifier.startsWith('.') ? new URL(specifier, pathToFileURL(parent)).href : specifier;

/** Wraps exports in a module that a source can link to. */
function moduleOf(exports) {
  const module = new vm.SyntheticModule(Object.keys(exports), () => {
    for (const [name, value] of Object.entries(exports)) module.setExport(name, value);
  });
  return module;
}

/** A package or a JavaScript file. */
const nativeModule = memoize(async (specifier, attributes) =>
  moduleOf(await import(specifier, { with: attributes })),
);

let lastLink = Promise.resolve();

/** A set of loaded sources: those of one test file, or those that the worker's files share. */
class Registry {
  /**
   * @param owns whether a source belongs here, and not to the shared registry
   * @param globals what its sources import as `@jest/globals`
   */
  constructor(owns, globals = {}) {
    this.owns = owns;
    this.globals = globals;
  }

  sourceModule = memoize(
    (path) =>
      new vm.SourceTextModule(codeOf(path), {
        identifier: path,
        initializeImportMeta: (meta) =>
          Object.assign(meta, {
            url: pathToFileURL(path).href,
            filename: path,
            dirname: dirname(path),
            resolve: (specifier) => import.meta.resolve(specifierForNode(specifier, path)),
          }),
        importModuleDynamically: async (specifier, _, attributes) =>
          this.evaluate(await this.resolve(specifier, path, attributes)),
      }),
  );

  resolve(specifier, parent, attributes) {
    if (specifier === '@jest/globals') return moduleOf(this.globals);
    const source = findSource(specifier, parent);
    if (!source) return nativeModule(specifierForNode(specifier, parent), attributes);
    return (this.owns(parent) && this.owns(source) ? this : shared).sourceModule(source);
  }

  async evaluate(module) {
    const linker = (specifier, { identifier }, { attributes }) =>
      this.resolve(specifier, identifier, attributes);
    const link = () => (module.status === 'unlinked' ? module.link(linker) : undefined);
    // One at a time, because Node does not wait for a module that another import is linking.
    lastLink = lastLink.then(link, link);
    await lastLink;
    await module.evaluate();
    return module;
  }
}

const shared = new Registry(() => true);

/**
 * Runs a test file, or a file that sets one up.
 * @param kind `spec` or `test`: see PER_FILE
 * @param jest the `jest` object of the test file
 */
export async function importForTest(path, kind, jest) {
  const owns = (source) => source === path || PER_FILE[kind].test(nameOf(source));
  const own = new Registry(owns, { jest });
  return (await own.evaluate(own.sourceModule(path))).namespace;
}

function formatCall(call) {
  const [path, line, column] = [call.getFileName(), call.getLineNumber(), call.getColumnNumber()];
  if (!path?.endsWith('.ts') || !exists(path)) return String(call);
  const { lineNumber = line, columnNumber = column } = sourceMapOf(path).findOrigin(line, column);
  return String(call).replace(`:${line}:${column}`, `:${lineNumber}:${columnNumber}`);
}

/** For `Error.prepareStackTrace`: the usual stack trace, with the lines of the sources. */
export const formatStack = (error, calls) =>
  [Error.prototype.toString.call(error), ...calls.map(formatCall)].join('\n    at ');

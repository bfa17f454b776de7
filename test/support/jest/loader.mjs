/**
 * Lets Node import the TypeScript sources, so that the test files of a worker share them. Only the
 * helpers load again for each file. See docs/design/tests.md.
 */
import { transformSync } from '@swc/core';
import { existsSync, readFileSync } from 'node:fs';
import { registerHooks, SourceMap } from 'node:module';
import { isAbsolute } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { sourceOf, swcOptions } from './sources.mjs';

const ROOT = new URL('../../../', import.meta.url).href;
/** Helpers register hooks, and keep the state of one file. */
const HELPER = /(^|\/)test(ing)?\//;
const GLOBALS = 'jest:globals';

const isSource = (url) => url.startsWith(ROOT) && /\.ts(\?|$)/.test(url);
const compile = (url, sourceMaps) => {
  const filename = fileURLToPath(url);
  return transformSync(readFileSync(filename, 'utf8'), { ...swcOptions, filename, sourceMaps });
};
const [codes, maps, lines] = [new Map(), new Map(), new Map()];

/** The URL of the TypeScript file that an import names, if any. The console omits the extension. */
function findSource(specifier, parentURL) {
  const alias = sourceOf(specifier);
  if (!alias && !specifier.startsWith('.') && !isAbsolute(specifier)) return undefined;
  const { href } = alias ? new URL(alias, ROOT) : new URL(specifier, parentURL);
  const url = `${href.replace(/\.[jt]s$/, '')}.ts`;
  return codes.has(url) || existsSync(new URL(url)) ? url : undefined;
}

registerHooks({
  resolve(specifier, context, next) {
    const { parentURL = '' } = context;
    if (!isSource(parentURL)) return next(specifier, context);
    // Node loads a module once for each URL. The query names the test file that a copy belongs to.
    const { search } = new URL(parentURL);
    if (specifier === '@jest/globals') return { url: GLOBALS + search, shortCircuit: true };
    const url = findSource(specifier, parentURL);
    if (!url) return next(specifier, context);
    return { url: HELPER.test(url.slice(ROOT.length)) ? url + search : url, shortCircuit: true };
  },
  load(url, context, next) {
    const module = (source) => ({ format: 'module', source, shortCircuit: true });
    if (url.startsWith(GLOBALS)) return module('export const jest = globalThis.jestOfFile;');
    if (!isSource(url)) return next(url, context);
    return module(
      codes.getOrInsertComputed(url.split('?')[0], (file) => compile(file, false).code),
    );
  },
});

let imports = 0;

/**
 * Runs a test file, or a file that sets one up.
 * @param jest the `jest` object of the test file
 */
export function importForTest(path, jest) {
  globalThis.jestOfFile = jest;
  return import(`${pathToFileURL(path).href}?${(imports += 1)}`);
}

/** Node's own support of source maps would read each map when its file loads. */
function formatCall(call) {
  const [url, line, column] = [call.getFileName(), call.getLineNumber(), call.getColumnNumber()];
  if (!isSource(url ?? '')) return String(call);
  const path = fileURLToPath(url);
  const map = maps.getOrInsertComputed(
    path,
    () => new SourceMap(JSON.parse(compile(url, true).map)),
  );
  const { lineNumber = line, columnNumber = column } = map.findOrigin(line, column);
  return String(call).replace(`${url}:${line}:${column}`, `${path}:${lineNumber}:${columnNumber}`);
}

/** For `Error.prepareStackTrace`: the usual stack trace, with the lines of the sources. */
export const formatStack = (error, calls) =>
  [
    Error.prototype.toString.call(error),
    ...calls.map((call) => lines.getOrInsertComputed(String(call), () => formatCall(call))),
  ].join('\n    at ');

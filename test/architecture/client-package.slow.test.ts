import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { readPages } from '../docs/support/blocks.js';
import { codesIn } from './support/error-codes.js';
import { readSources } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** A page that watches a stream, as in docs/streams/browsers.md. */
const PAGE = `
  import { Millrace } from '@millrace/client';
  const millrace = new Millrace({ url: location.origin });
  const token = async () => (await fetch('/token')).text();
  for await (const { event } of millrace.watch('live', { token })) console.log(event);
`;

/** Prints that page as its bundler would ship it: with its imports, tree-shaken and minified. */
const BUNDLE_PAGE = `
  import { build } from 'rolldown';
  const page = {
    name: 'page',
    resolveId: (id) => (id === 'page' ? id : null),
    load: (id) => (id === 'page' ? ${JSON.stringify(PAGE)} : null),
  };
  const { output } = await build({
    input: 'page',
    plugins: [page],
    platform: 'browser',
    resolve: { alias: { '@millrace/client': ${JSON.stringify(join(root, 'packages/client/src/index.ts'))} } },
    write: false,
    output: { minify: true },
  });
  for (const { code } of output) console.log(code);
`;

/**
 * About one and a half times the page's size. It should catch an accident, such as a large
 * dependency. If features reach it, raise it: never shorten code or messages to fit.
 */
const MAX_PAGE_BYTES = 90_000;

/** The source files in a folder, without installed and built ones. */
const programsIn = (folder: string): string[] =>
  readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !/^(node_modules$|dist$|\.)/.test(name))
    .flatMap((entry) =>
      entry.isDirectory() ? programsIn(join(folder, entry.name)) : join(folder, entry.name),
    )
    .filter((path) => /\.([cm]?[jt]s|html|md)$/.test(path));

describe('@millrace/client', () => {
  it('stays small in the bundle of a page', () => {
    const code = execFileSync(process.execPath, ['--input-type=module', '-e', BUNDLE_PAGE], {
      cwd: root,
    });
    expect(code.includes('CLIENT.TOKEN_FAILED')).toBe(true);
    expect(code.length).toBeLessThan(MAX_PAGE_BYTES);
  });

  it('exports what its report says; `npm run generate` updates it', () => {
    const surface = execFileSync(process.execPath, ['scripts/client-surface.mjs'], { cwd: root });
    expect(surface.toString()).toBe(read('packages/client/surface.txt'));
  });

  it('has at most two dependencies', () => {
    const { dependencies } = JSON.parse(read('packages/client/package.json'));
    expect(Object.keys(dependencies).length).toBeLessThanOrEqual(2);
  });

  it('has a method for all that tutorials and examples do, so none calls request()', () => {
    const samples = [
      ...readPages().flatMap(({ blocks }) => blocks),
      ...programsIn('examples').map((location) => ({ location, code: read(location) })),
    ];
    const callers = samples.filter(({ code }) =>
      /\.request\(\s*('[A-Z]+',\s*['`]\/v1|method\b)/.test(code),
    );
    expect(callers.map(({ location }) => location)).toEqual([]);
  });

  it('documents its own error codes', () => {
    const used = [...codesIn(readSources(root, 'packages/client/src'))];
    const documented = read('docs/reference/node.md').match(/(?<=^\| `)CLIENT\.\w+/gm);
    expect(documented).toEqual(used.filter((code) => code.startsWith('CLIENT.')).sort());
  });
});

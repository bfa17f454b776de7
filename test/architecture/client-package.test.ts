import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { readPages } from '../docs/support/blocks.js';
import { codesIn } from './support/error-codes.js';
import { readSources } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Prints the code of all entry points, as an application's bundler would minify it. */
const MINIFY = `
  import { build } from 'rolldown';
  import { inputOf } from './scripts/bundle-packages.mjs';
  const { output } = await build({ ...inputOf('client'), write: false, output: { minify: true } });
  for (const { code } of output) console.log(code);
`;

/** The source files in a folder, without installed and built ones. */
const programsIn = (folder: string): string[] =>
  readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !/^(node_modules$|dist$|\.)/.test(name))
    .flatMap((entry) =>
      entry.isDirectory() ? programsIn(join(folder, entry.name)) : join(folder, entry.name),
    )
    .filter((path) => /\.([cm]?[jt]s|html|md)$/.test(path));

describe('@millrace/client', () => {
  it('has less than 80 kB of minified code', () => {
    const code = execFileSync(process.execPath, ['--input-type=module', '-e', MINIFY], {
      cwd: root,
    });
    expect(code.includes('CLIENT.BUFFER_FULL')).toBe(true);
    expect(code.length).toBeLessThan(80_000);
  });

  it('exports what its report says; `npm run client:surface` updates it', () => {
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
    const documented = read('docs/reference/client-details.md').match(/(?<=^\| `)CLIENT\.\w+/gm);
    expect(documented).toEqual(used.filter((code) => code.startsWith('CLIENT.')).sort());
  });
});

import { resolve } from 'node:path';

import { readSources, type Source } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
const sources = readSources(root, 'src/modules', 'src/kits', 'src/engine');
const violations = readSources(resolve(import.meta.dirname, 'support/one-layout'), 'src');

/** The suffixes of Nest that each entry folder may have. The first one is for `@Controller`. */
const SUFFIXES: Readonly<Record<string, readonly string[]>> = {
  http: ['controller', 'dto', 'pipe', 'guard', 'filter', 'interceptor', 'decorator'],
  kafka: ['handlers'],
};

/** Files in http/ and kafka/ with a wrong suffix. A helper has none. */
function misnamed(files: readonly Source[]): readonly string[] {
  const isMisnamed = ({ path, text }: Source): boolean => {
    const [folder = '', name = ''] = path.split('/').slice(-2);
    const allowed = SUFFIXES[folder];
    if (allowed === undefined) return false;
    const [, suffix] = name.replace(/(\.spec)?\.ts$/, '').split('.');
    if (/^\s*@Controller\(/m.test(text)) return suffix !== allowed[0];
    return suffix !== undefined && !allowed.includes(suffix);
  };
  return files
    .filter(isMisnamed)
    .map(({ path }) => path)
    .sort();
}

const LAYERS = ['http', 'kafka', 'use-cases', 'domain', 'persistence'];

/** These modules have several features. Each feature's folder is laid out like a module. */
const WITH_FEATURES = ['activity'];

/** Modules or features with more than one folder beside the layers, or with a layer inside another folder. */
function folderFaults(files: readonly Source[]): readonly string[] {
  const machinery = new Map<string, Set<string>>();
  const faults = new Set<string>();
  for (const { path } of files.filter((file) => file.path.startsWith('src/modules/'))) {
    const folders = path.split('/').slice(2, -1);
    const hasFeature = WITH_FEATURES.includes(folders[0]!) && !LAYERS.includes(folders[1]!);
    const module = folders.splice(0, hasFeature ? 2 : 1).join('/');
    const [folder, ...inner] = folders;
    if (folder !== undefined && !LAYERS.includes(folder))
      machinery.set(module, (machinery.get(module) ?? new Set<string>()).add(folder));
    const nested = inner.find((name) => LAYERS.includes(name));
    if (nested !== undefined) faults.add(`${module}: ${nested}/ is inside ${folder}/`);
  }
  for (const [module, folders] of machinery)
    if (folders.size > 1) faults.add(`${module}: has ${[...folders].sort().join(' and ')}`);
  return [...faults].sort();
}

describe('a module', () => {
  it('has the five layers, and at most one folder for its machinery', () => {
    expect(folderFaults(sources)).toEqual([]);
  });

  it('is found if it has a second such folder, or layers of a feature', () => {
    expect(folderFaults(violations)).toEqual([
      'shop: domain/ is inside refunds/',
      'shop: has helpers and refunds',
    ]);
  });
});

describe('entry files', () => {
  it("have Nest's suffixes", () => {
    expect(misnamed(sources)).toEqual([]);
  });

  it('are found if they have another suffix, or a controller has none', () => {
    expect(misnamed(violations)).toEqual([
      'src/modules/shop/http/order.view.ts',
      'src/modules/shop/kafka/order-commands.ts',
    ]);
  });
});

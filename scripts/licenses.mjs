/** The licenses of other people's packages, which a bundle of their code must bring along. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { lastBuild, root } from './build/targets.mjs';

/** The bundler writes a comment with the path before the code of each file. */
const PACKAGE_FOLDER = /^\/\/ ((?:\S*\/)?node_modules\/(?:@[^/]+\/)?[^/]+)\/\S+$/gm;
/** In code after `from`; in a style sheet, a font after `url(`. */
const IMPORTED_PACKAGE = /\b(?:from '|url\('(?=@))(?!@millrace\/|node:)((?:@[\w-]+\/)?\w[\w-]*)/g;

const manifestOf = (folder) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

/** The folders of the packages whose code a bundled target contains. */
const packagesOfBundle = (target) =>
  Object.keys(lastBuild(target).outputs)
    .filter((path) => /\.c?js$/.test(path))
    .flatMap((path) => [...readFileSync(join(root, path), 'utf8').matchAll(PACKAGE_FOLDER)])
    .map(([, folder]) => join(root, folder));

/** The folders of the packages that the console imports, and of their dependencies. */
function packagesOfConsole() {
  const source = join(root, 'web/src');
  const imported = readdirSync(source, { recursive: true })
    .filter((path) => /(?<!\.spec)\.(?:tsx?|css)$/.test(path))
    .flatMap((path) => [...readFileSync(join(source, path), 'utf8').matchAll(IMPORTED_PACKAGE)]);
  const folders = new Set(imported.map(([, name]) => join(root, 'node_modules', name)));
  // The loop also visits what it adds.
  for (const folder of folders)
    for (const name of Object.keys(manifestOf(folder).dependencies ?? {}))
      folders.add([folder, root].map((each) => join(each, 'node_modules', name)).find(existsSync));
  return [...folders];
}

function sectionOf(folder) {
  const { name, version, license = 'see below' } = manifestOf(folder);
  const texts = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && /^(?:licen[cs]e|copying|notice)/i.test(entry.name))
    .map((entry) => readFileSync(join(folder, entry.name), 'utf8').trim());
  return [`=== ${name}@${version} (${license})`, ...texts].join('\n\n');
}

/** One text with the name, version and license of each package that these targets contain. */
export function licensesOf(targets) {
  const folders = targets.flatMap((name) =>
    name === 'console' ? packagesOfConsole() : packagesOfBundle(name),
  );
  const sections = [...new Set([...new Set(folders)].map(sectionOf))].sort();
  return `Millrace contains code of these packages.\n\n${sections.join('\n\n')}\n`;
}

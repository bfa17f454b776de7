/** What can be built, from what, and whether it is up to date. See docs/design/start.md. */
import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

export const root = resolve(import.meta.dirname, '../..');

/** The targets that Node can run file by file, without a bundle. */
export const MODULES = ['protocol', 'broker', 'application'];
/** The targets that users import or run beside the server. */
export const PACKAGES = ['client', 'cli', 'nest', 'testing'];

/** npm's list of what is installed, which may differ from the lockfile. */
const INSTALLED = 'node_modules/.package-lock.json';
/** For targets that must stay up to date after `npm prune --omit=dev`, which removes their builders. */
const LOCKED = 'package-lock.json';
const SERVER = ['src', 'packages/kafka-protocol/src', 'packages/broker/src'];

/** The server's files that the command line and the console use too. */
const SHARED = ['json/long-numbers', 'json/exact-numbers', 'files/strict-text'].map(
  (name) => `src/lib/${name}.ts`,
);

const modules = (folder) => ({
  builder: 'modules',
  folder,
  output: join(folder, 'dist'),
  inputs: [join(folder, 'src'), '.swcrc', INSTALLED],
});
const library = (...names) => ({
  builder: 'package',
  output: `packages/${names[0]}/dist`,
  inputs: [
    ...names.map((name) => `packages/${name}/src`),
    ...(names.includes('cli') ? SHARED : []),
    'tsconfig.json',
    LOCKED,
  ],
});

/** A target's `builder` is a file of this folder. Its files go to the folder `output`. */
export const TARGETS = {
  protocol: modules('packages/kafka-protocol'),
  broker: modules('packages/broker'),
  application: modules('.'),
  bundle: {
    builder: 'bundle',
    output: 'dist/bundle',
    needs: MODULES,
    inputs: [...SERVER, '.swcrc', INSTALLED, 'scripts/build/modules.mjs'],
  },
  client: library('client'),
  cli: library('cli', 'client'),
  nest: library('nest'),
  testing: library('testing', 'cli', 'client'),
  console: {
    builder: 'console',
    output: 'web/dist',
    inputs: ['web', 'packages/client/src', ...SHARED, LOCKED],
  },
};

/** Editors and file managers leave hidden files, and links that lead nowhere. */
const NO_SOURCE = /^(\..*|.*[~#]|dist|node_modules|testing|.*\.(spec\.tsx?|tsbuildinfo|md))$/;

/** The production code in a folder, as paths from the root. */
export const sourcesIn = (folder) =>
  readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !NO_SOURCE.test(name))
    .flatMap((entry) => {
      const path = `${folder}/${entry.name}`;
      if (entry.isDirectory()) return sourcesIn(path);
      return entry.isFile() ? path : [];
    });

const statOf = (path) => statSync(join(root, path), { throwIfNoEntry: false });

/** The hash of each file that a target is made from, by path. */
export function inputsOf(name) {
  const { inputs, builder } = TARGETS[name];
  const paths = [...inputs, `scripts/build/${builder}.mjs`]
    .filter(statOf)
    .flatMap((path) => (statOf(path).isDirectory() ? sourcesIn(path) : path));
  return Object.fromEntries(
    paths.map((path) => [path, hash('sha1', readFileSync(`${root}/${path}`), 'base64')]),
  );
}

/** The file that records a target's last build. */
export const recordPath = (name) => join(root, TARGETS[name].output, '.built.json');

/**
 * A target's last build: the hashes of its `inputs` and the sizes of its `outputs`, by path. If an
 * output is missing or cut off, it has no inputs, so all of them count as changed.
 */
export function lastBuild(name) {
  const text = existsSync(recordPath(name)) && readFileSync(recordPath(name), 'utf8');
  // A power failure can leave the record empty.
  const { inputs = {}, outputs = {} } = JSON.parse(text || '{}');
  const isWhole = Object.entries(outputs).every(([path, size]) => statOf(path)?.size === size);
  return { inputs: isWhole ? inputs : {}, outputs };
}

/** Whether a target's outputs are those of the present sources. */
export const isUpToDate = (name) => isDeepStrictEqual(lastBuild(name).inputs, inputsOf(name));

/** False after `npm ci --omit=dev`, which leaves only the compiler of the modules. */
export const hasBundlers = () => statOf('node_modules/vite') !== undefined;

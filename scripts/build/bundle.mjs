/**
 * Links the compiled modules into three programs: Millrace, its broker and its encoder's thread. Each
 * contains the packages that it imports. See docs/design/start.md.
 */
import { decode, encode } from '@jridgewell/sourcemap-codec';
import { readFile } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { rolldown } from 'rolldown';
import { MODULES, root, TARGETS } from './targets.mjs';

/** Whether a path lies in `src` or `dist` of the application or of a workspace. */
const isIn = (folder, path) =>
  MODULES.some((name) => path.startsWith(join(root, TARGETS[name].folder, folder, sep)));
const directory = join(root, TARGETS.bundle.output);

/** An expression for a file's URL. It is relative, because the project's folder may move. */
const urlOf = (path) => {
  const way = relative(directory, path).replaceAll(sep, '/');
  return `new URL(${JSON.stringify(way)}, import.meta.url)`;
};
const pathOf = (path) => `require('node:url').fileURLToPath(${urlOf(path)})`;

/** What modules write to find the files beside them, and what it becomes in the bundle. */
const origins = {
  'import.meta.url': (id) => `${urlOf(id)}.href`,
  __filename: (id) => pathOf(id),
  __dirname: (id) => pathOf(dirname(id)),
  // With its own `require`, a module would load a second copy of a package that is bundled.
  'const require = createRequire(import.meta.url);': () => '',
  "import.meta.resolve('millrace-broker/main')": () => urlOf(join(directory, 'broker.cjs')),
  "'./encoder-thread.js'": () => urlOf(join(directory, 'encoder-thread.cjs')),
  "'../dist/native.wasm'": () => urlOf(join(directory, 'native.wasm')),
};
const ORIGINS =
  /^const require = createRequire\(import\.meta\.url\);$|import\.meta\.resolve\('millrace-broker\/main'\)|'\.\/encoder-thread\.js'|'\.\.\/dist\/native\.wasm'|\bimport\.meta\.url\b|(?<![\w$.])__(?:dirname|filename)\b/gm;

const keepOrigins = {
  name: 'keep-origins',
  transform: {
    filter: { code: ORIGINS },
    handler: (code, id) => code.replaceAll(ORIGINS, (found) => origins[found](id)),
  },
};

/** Maps Millrace's own code to src/ instead of dist/. */
const readSourceMaps = {
  name: 'read-source-maps',
  load: async (id) =>
    isIn('dist', id)
      ? { code: await readFile(id, 'utf8'), map: await readFile(`${id}.map`, 'utf8') }
      : undefined,
};

/**
 * Keeps only the positions where a line of Millrace's own code begins: Node reads the whole map at
 * the first stack trace, and a complete one would take 100 MB.
 */
function thinOut({ mappings, ...map }) {
  const isOwn = map.sources.map((path) => isIn('src', resolve(directory, path)));
  let last;
  const isNew = ([, file, line]) => {
    const origin = isOwn[file] ? `${file}:${line}` : 'package';
    return origin !== last && (last = origin);
  };
  const lines = decode(mappings).map((line) =>
    line.filter(isNew).map((segment) => (isOwn[segment[1]] ? segment.slice(0, 4) : [segment[0]])),
  );
  return { ...map, names: [], sourcesContent: undefined, mappings: encode(lines) };
}

/** `load` loads all code and starts nothing, so that V8 compiles what each start needs. */
const ENTRY = `
  export const start = async () => (await import('./dist/main.js')).started;
  export const backup = () => import('./dist/platform/backup/commands.js');
  export const load = async () => {
    const { moduleNames } = await import('./dist/model/module-names.js');
    await import('kafkajs');
    const { AppModule } = await import('./dist/app.module.js');
    await Promise.all([import('./dist/platform/application.js'), AppModule.compose({ modules: moduleNames })]);
  };
`;
const entry = {
  name: 'entry',
  resolveId: (id) => (id === 'entry' ? id : undefined),
  load: (id) => (id === 'entry' ? ENTRY : undefined),
};

async function link(input, name) {
  await using bundle = await rolldown({
    cwd: root,
    input,
    platform: 'node',
    plugins: [entry, readSourceMaps, keepOrigins],
    // Nest imports optional packages that are not installed.
    logLevel: 'silent',
  });
  const { output: chunks } = await bundle.generate({
    file: join(directory, name),
    format: 'cjs',
    codeSplitting: false,
    dynamicImportInCjs: false,
    keepNames: true,
    comments: false,
    // V8 keeps the source. With one character beyond Latin-1, it would take two bytes for each.
    minify: {
      compress: false,
      mangle: false,
      codegen: { removeWhitespace: false, asciiOnly: true },
    },
    sourcemap: true,
  });
  return [
    [name, chunks[0].code],
    [`${name}.map`, JSON.stringify(thinOut(chunks[0].map))],
  ];
}

export async function build() {
  // The codecs of `@platformatic/kafka`. The package `millrace` lacks the original.
  const wasm = await readFile(join(root, 'node_modules/@platformatic/wasm-utils/dist/native.wasm'));
  const programs = await Promise.all([
    link('entry', 'main.cjs'),
    link('./packages/broker/dist/main.js', 'broker.cjs'),
    link('./dist/modules/batches/pipeline/spool/encoder-thread.js', 'encoder-thread.cjs'),
  ]);
  return [[...programs.flat(), ['native.wasm', wasm]]];
}

/** Builds the JavaScript of the client, the command line, the package for Nest or the test kit. */
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { root } from './targets.mjs';

/** What users import. Each exists as ESM and as CommonJS, and leaves other packages outside. */
export const ENTRIES = {
  client: ['index', 'webhooks', 'outbox', 'inbox', 'kafka'],
  nest: ['index', 'kafka'],
  testing: ['index', 'supervisor-process'],
};
/** What runs as a process. It contains all that it imports, so it needs no other package. */
const PROGRAMS = { cli: 'main', testing: 'supervisor/main' };
const EXTENSIONS = { esm: 'js', cjs: 'cjs' };

/** A package's own files, and the bundler's helpers for decorators. */
const INSIDE = /^(\.|@oxc-project\/runtime\/)/;

const sourceOf = (name, entry) => join(root, 'packages', name, 'src', `${entry}.ts`);

/** The bundler's input for the entry points of a package. */
export const inputOf = (name, entries = ENTRIES[name]) => ({
  cwd: join(root, 'packages', name),
  input: entries.map((entry) => sourceOf(name, entry)),
  // Only for Node does the bundler translate `import.meta.url` into CommonJS.
  platform: name === 'testing' ? 'node' : 'neutral',
  external: (id, importer, resolved) => Boolean(importer) && !resolved && !INSIDE.test(id),
});

async function library(name) {
  await using bundle = await rolldown(inputOf(name));
  const chunks = [];
  for (const [format, extension] of Object.entries(EXTENSIONS)) {
    const { output } = await bundle.generate({
      format,
      entryFileNames: `[name].${extension}`,
      chunkFileNames: `[name].${extension}`,
      comments: false,
      dynamicImportInCjs: false,
    });
    chunks.push(...output);
  }
  return chunks;
}

async function program(name) {
  await using bundle = await rolldown({
    cwd: root,
    input: sourceOf(name, PROGRAMS[name]),
    platform: 'node',
    resolve: { alias: { '@millrace/client': sourceOf('client', 'index') } },
    // The bundler only warns of an import that it cannot find, which the package would then lack.
    onLog: (level, log, handle) => handle(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log),
  });
  return (await bundle.generate({ codeSplitting: false, comments: false })).output;
}

export async function build({ name }) {
  const chunks = [
    ...(name in ENTRIES ? await library(name) : []),
    ...(name in PROGRAMS ? await program(name) : []),
  ];
  return [chunks.map(({ fileName, code }) => [fileName, code])];
}

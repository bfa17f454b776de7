/** Lets the generators read the project's TypeScript. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';

/** The repository. */
export const ROOT = join(import.meta.dirname, '../..');

/** Calls `use` with a temporary folder, and removes that afterwards. */
export async function inTemporaryFolder(use) {
  const folder = await mkdtemp(join(tmpdir(), 'millrace-reference-'));
  try {
    return await use(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Imports a TypeScript file by its path from the root, without a build of the whole project. */
export const importSource = (path) =>
  inTemporaryFolder(async (folder) => {
    const input = join(ROOT, path);
    const file = join(folder, 'source.mjs');
    await build({
      input,
      platform: 'node',
      tsconfig: join(ROOT, 'tsconfig.json'),
      transform: { define: { 'import.meta.url': JSON.stringify(pathToFileURL(input)) } },
      output: { file, codeSplitting: false },
    });
    return import(pathToFileURL(file).href);
  });

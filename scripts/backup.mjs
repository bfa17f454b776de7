/** The server's part of `millrace backup`, `restore` and `migrate`. The package `millrace` contains this file. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { checkNodeVersion } from './node-version.mjs';

async function load() {
  checkNodeVersion();
  // Only a checkout has the script that compiles.
  if (!existsSync(new URL('ready-to-run.mjs', import.meta.url)))
    return createRequire(import.meta.url)('../dist/bundle/main.cjs').backup();
  // Standard output may carry the archive.
  await (await import('./ready-to-run.mjs')).getReadyToRun({ notes: process.stderr.fd });
  return import('../dist/platform/backup/commands.js');
}

export const { commands } = await load();

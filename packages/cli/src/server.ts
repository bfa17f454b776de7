import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';

import { Failure } from './failure.js';

/**
 * The URL of the program that runs the server. The package `millrace` finds its own. So does
 * `@millrace/cli` beside it, because either of the two may have got the command's name.
 * @throws Failure if there is no server
 */
export function findServer(): string {
  // Only a checkout has the sources.
  if (existsSync(new URL('../src/main.ts', import.meta.url)))
    return new URL('../../../scripts/serve.mjs', import.meta.url).href;
  try {
    return pathToFileURL(createRequire(import.meta.url).resolve('millrace/serve')).href;
  } catch {
    throw new Failure(
      'usage',
      'The server is not in @millrace/cli: for `millrace serve`, install the tarball of the package `millrace` instead.',
    );
  }
}

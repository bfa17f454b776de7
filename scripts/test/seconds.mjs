/** How long each test file took on two cores. See test/README.md. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../build/targets.mjs';

const FILE = join(root, 'test/seconds.json');
/** A new file may be a long one, so it starts early. */
const UNKNOWN_SECONDS = 60;

const stored = JSON.parse(readFileSync(FILE, 'utf8'));

/** The seconds that a file will probably take. Its path begins at the repository's root. */
export const secondsOf = (path) => stored[path] ?? UNKNOWN_SECONDS;

/** Stores new measurements, by path, and forgets the files that are gone. */
export function storeSeconds(measured) {
  for (const [path, seconds] of measured) stored[path] = Math.round(seconds);
  const paths = Object.keys(stored).filter((path) => existsSync(join(root, path)));
  writeFileSync(FILE, `${JSON.stringify(stored, paths.sort(), 2)}\n`);
}

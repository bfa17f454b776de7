import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The flags of Node's that `npm start` runs Millrace with, in the checkout `root`. */
export function startArguments(root = join(import.meta.dirname, '../..')) {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return scripts.start.split(' ').filter((word) => word.startsWith('--'));
}

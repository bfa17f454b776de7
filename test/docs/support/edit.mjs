/** `edit.mjs FILE DIFF`: applies a diff without line numbers. A line `@@` separates its hunks. */
import { readFileSync, writeFileSync } from 'node:fs';

const [path, diff] = process.argv.slice(2);
const without = (hunk, sign) =>
  `\n${hunk.replaceAll(new RegExp(`^[${sign}].*\n`, 'gm'), '').replaceAll(/^./gm, '')}`;

let text = readFileSync(path, 'utf8');
for (const hunk of readFileSync(diff, 'utf8').split(/^@@\n/m)) {
  const parts = text.split(without(hunk, '+'));
  if (parts.length !== 2) throw new Error(`${path} fits ${parts.length - 1} times:\n${hunk}`);
  text = parts.join(without(hunk, '-'));
}
writeFileSync(path, text);

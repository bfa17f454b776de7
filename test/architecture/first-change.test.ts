import { readFileSync } from 'node:fs';

const read = (path: string): string =>
  readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

/** A `diff` block, and the file that the paragraph before it names. */
const EDIT = /`(src\/\S+\.ts)`.*\n\n```diff\n([^`]+)```/g;

it("CONTRIBUTING.md's exercise changes lines that exist", () => {
  const edits = [...read('CONTRIBUTING.md').matchAll(EDIT)];
  expect(edits).toHaveLength(2);
  for (const [, path, diff] of edits)
    expect(read(path!)).toContain(diff!.match(/(?<=^-).*/gm)!.join('\n'));
});

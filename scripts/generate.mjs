/**
 * `npm run generate [-- PART…]` writes every file that is made from other files. A test fails while
 * one of them is stale. Later parts read what earlier ones have written.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const ROOT = join(import.meta.dirname, '..');
const read = (path) => readFileSync(join(ROOT, path), 'utf8');
const write = (path, text) => writeFileSync(join(ROOT, path), text);
const run = (program, args, options) =>
  execFileSync(program, args, { cwd: ROOT, stdio: 'inherit', ...options });
const node = (script, options) => run(process.execPath, [`scripts/${script}`], options);

/** These tests write the file that they otherwise compare. */
const updateBy = (test) =>
  run(process.execPath, ['scripts/test/main.mjs', `test/architecture/${test}.test.ts`], {
    env: { ...process.env, UPDATE_SNAPSHOT: '1' },
  });

/** Keeps the introduction of llms.txt, and replaces its lists by those of the manual's index. */
function writeLlmsText() {
  const [introduction] = read('llms.txt').split(/^## /m);
  const [, ...sections] = read('docs/README.md').split(/^## /m);
  const lists = sections.flatMap((section) => {
    const entries = [...section.matchAll(/^- (\[.+?\])\((.+?)\)(.*)/gm)].map(
      ([, name, file, notes]) => `- ${name}(${posix.join('docs', file)})${notes}\n`,
    );
    return entries.length === 0 ? [] : `## ${section.split('\n')[0]}\n\n${entries.join('')}`;
  });
  write('llms.txt', introduction + lists.join('\n'));
}

const PARTS = {
  'client-types': () => node('client-types.mjs'),
  'nest-types': () => node('nest-types.mjs'),
  surface: () =>
    write(
      'packages/client/surface.txt',
      node('client-surface.mjs', { stdio: ['ignore', 'pipe', 'inherit'] }),
    ),
  'cli-schema': () => updateBy('definitions-schema'),
  mark: () => updateBy('mark'),
  modules: () => updateBy('module-lists'),
  contracts: () => updateBy('public-contracts'),
  reference: () => {
    const quietly = ['--no-save', '--prefer-offline', '--no-audit', '--no-fund'];
    run('npm', ['--prefix', 'site', 'install', ...quietly]);
    node('reference/main.mjs');
  },
  llms: writeLlmsText,
};

const asked = process.argv.slice(2);
if (asked.some((part) => !Object.hasOwn(PARTS, part))) {
  console.error(`The parts are ${Object.keys(PARTS).join(', ')}.`);
  process.exit(2);
}
for (const [part, generate] of Object.entries(PARTS)) {
  if (asked.length > 0 && !asked.includes(part)) continue;
  console.log(`Generating ${part}`);
  generate();
}

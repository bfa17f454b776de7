import { execSync, spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';

import { fileReaders, hasPython } from '../kafka/cached-tools.mjs';
import { emptyInstallation } from '../support/empty-installation.js';
import { KAFKA_PAGE, readPages, ROOT, START_SCRIPT, type Block } from './support/blocks.js';
import { runPage } from './support/run-page.js';

const PAGE_MS = 1_500_000;
const isPythonHere = await hasPython();

/** An older `pg_dump` refuses the embedded Postgres. `initdb` shows that the server is there too. */
const hasPostgres18 = (): boolean =>
  ['pg_dump', 'initdb'].every((program) => {
    const { stdout } = spawnSync(program, ['--version'], { encoding: 'utf8' });
    return Number(/\d+/.exec(stdout ?? '')?.[0]) >= 18;
  });

function canRun({ notes: { needs } }: Block): boolean {
  if (needs === 'python') return isPythonHere;
  if (needs === 'postgres-18') return hasPostgres18();
  return needs === undefined || spawnSync('sh', ['-c', `command -v ${needs}`]).status === 0;
}

async function variablesFor(blocks: readonly Block[]): Promise<Record<string, string>> {
  const usesPython = blocks.some(({ notes }) => notes['needs'] === 'python');
  const python = usesPython ? [join(await fileReaders(), 'bin')] : [];
  return {
    PATH: [...python, process.env['PATH']].join(delimiter),
    EMPTY_INSTALLATION: await emptyInstallation(),
  };
}

// `npm start` bundles in the background. Most pages end earlier, so each would start slowly.
beforeAll(() => {
  execSync(START_SCRIPT.replace('start.mjs', 'bundle.mjs'), { cwd: ROOT });
}, PAGE_MS);

describe.each(readPages().filter(({ path }) => path !== KAFKA_PAGE))('$path', ({ blocks }) => {
  const runnable = blocks.filter(canRun);

  it(
    'works as written',
    async () => {
      await expect(runPage(runnable, await variablesFor(runnable))).resolves.toBeUndefined();
    },
    PAGE_MS,
  );

  for (const { location, notes } of blocks.filter((block) => !runnable.includes(block)))
    // oxlint-disable-next-line jest/no-disabled-tests, jest/expect-expect -- it reports a missing program
    it.skip(`${location} needs ${notes['needs']}`, () => undefined);
});

import { execSync, spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';

import {
  fileReaders,
  hasMicromamba,
  hasPython,
  postgres18,
  sqsPython,
} from '../kafka/cached-tools.mjs';
import { emptyInstallation } from '../support/empty-installation.js';
import { KAFKA_PAGE, readPages, ROOT, START_SCRIPT, type Block } from './support/blocks.js';
import { runPage } from './support/run-page.js';

const PAGE_MS = 1_500_000;
/** These pages show a first start, so their `npm start` and their first `npx` go through npm. */
const FIRST_STARTS = ['README.md', 'docs/guide.md', 'docs/own-servers.md'];
const isPythonHere = await hasPython();
const isMicromambaHere = await hasMicromamba();

function canRun({ notes: { needs } }: Block): boolean {
  if (needs === 'python' || needs === 'boto3') return isPythonHere;
  if (needs === 'postgres-18') return isMicromambaHere;
  return needs === undefined || spawnSync('sh', ['-c', `command -v ${needs}`]).status === 0;
}

async function variablesFor(
  path: string,
  blocks: readonly Block[],
): Promise<Record<string, string>> {
  const uses = (program: string) => blocks.some(({ notes }) => notes['needs'] === program);
  const python = uses('python') ? [join(await fileReaders(), 'bin')] : [];
  if (uses('boto3')) python.push(join(await sqsPython(), 'bin'));
  const postgres = uses('postgres-18') ? [await postgres18()] : [];
  return {
    PATH: [...python, ...postgres, process.env['PATH']].join(delimiter),
    EMPTY_INSTALLATION: await emptyInstallation(),
    SPARE_NPM: FIRST_STARTS.includes(path) ? '' : 'true',
  };
}

// `npm start` bundles in the background. Most pages end earlier, so each would start slowly.
beforeAll(() => {
  execSync(START_SCRIPT.replace('start.mjs', 'bundle.mjs'), { cwd: ROOT });
}, PAGE_MS);

describe.each(readPages().filter(({ path }) => path !== KAFKA_PAGE))(
  '$path',
  ({ path, blocks }) => {
    const runnable = blocks.filter(canRun);

    it(
      'works as written',
      async () => {
        await expect(
          runPage(runnable, await variablesFor(path, runnable)),
        ).resolves.toBeUndefined();
      },
      PAGE_MS,
    );

    for (const { location, notes } of blocks.filter((block) => !runnable.includes(block)))
      // oxlint-disable-next-line jest/no-disabled-tests, jest/expect-expect -- it reports a missing program
      it.skip(`${location} needs ${notes['needs']}`, () => undefined);
  },
);

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';

import { blocksIn, isCommand, MODULES_PAGE, ROOT, type Block } from '../docs/support/blocks.js';
import { runPage } from '../docs/support/run-page.js';
import { freshDatabase, newDatabaseName } from '../support/fresh-database.js';
import { notificationsTopicOf } from '../support/notifications.js';
import { hasNginx } from './support/nginx.js';

const STEPS_MS = 600_000;

/** The blocks of one section of docs/operations/modules.md. */
function stepsUnder(heading: string): readonly Block[] {
  const page = readFileSync(join(ROOT, MODULES_PAGE), 'utf8');
  const [before, rest] = page.split(`\n## ${heading}\n`) as [string, string];
  // Empty lines keep the locations right.
  const section = `${before.replaceAll(/./g, '')}\n\n${rest.split('\n## ')[0]}`;
  const blocks = blocksIn(MODULES_PAGE, section);
  const isRun = (block: Block) =>
    isCommand(block) || 'file' in block.notes || 'edit' in block.notes;
  expect(blocks.filter((block) => !isRun(block))).toEqual([]);
  return blocks.filter(({ notes }) => notes['needs'] !== 'nginx' || hasNginx);
}

const command = (code: string, notes: Block['notes'] = {}): Block => ({
  location: 'steps.slow.test.ts',
  language: 'sh',
  code,
  notes,
});

function onSharedKafka(): Record<string, string> {
  const prefix = `millrace.${newDatabaseName()}.`;
  return {
    ROOT,
    KAFKA_BROKERS: process.env['MILLRACE_TEST_KAFKA']!,
    MILLRACE_KAFKA_PREFIX: prefix,
    MILLRACE_NOTIFICATIONS_TOPIC: notificationsTopicOf(prefix),
  };
}

/** The embedded Postgres has no `pg_dump`, and an older `pg_dump` refuses it. */
const postgresPrograms = spawnSync('pg_config', ['--bindir'], { encoding: 'utf8' }).stdout?.trim();
const hasPostgres = ['initdb', 'pg_dump'].every((name) =>
  existsSync(join(postgresPrograms ?? '', name)),
);

describe('the steps of docs/operations/modules.md', () => {
  it(
    'add a module that handles a domain event',
    async () => {
      const copy = command(
        `rm scripts; mkdir dist
         cp -Rp "$ROOT"/{.swcrc,deploy,docker-compose.yml,scripts,src} .
         tar -C "$ROOT" --exclude=dist/bundle -cf - dist | tar -xf -`,
      );
      const database = await freshDatabase();
      const steps = [copy, ...stepsUnder('Add a module')];
      const run = runPage(steps, { ...onSharedKafka(), DATABASE_URL: database.url });
      await expect(run.finally(database.drop)).resolves.toBeUndefined();
    },
    STEPS_MS,
  );
});

(hasPostgres ? describe : describe.skip)(
  "the steps of docs/operations/modules.md, with Postgres's programs",
  () => {
    it(
      'move a module with its data to a database of its own',
      async () => {
        const steps = [
          // The bundle starts sooner than dist/main.js.
          command(`cp -R "$ROOT/deploy" .; mkdir dist
          ln -s "$ROOT/test/support/run-millrace.mjs" dist/main.js
          export DATABASE_URL=postgres://millrace@127.0.0.1:5432/postgres`),
          command('bash "$DOCS/fixtures/own-postgres.sh" 127.0.0.1:5432', {
            background: 'postgres',
            prints: 'ready to accept connections',
          }),
          ...stepsUnder('Move a module into its own service'),
          command('stop queues; stop millrace'),
        ];
        const PATH = [postgresPrograms, process.env['PATH']].join(delimiter);
        await expect(runPage(steps, { ...onSharedKafka(), PATH })).resolves.toBeUndefined();
      },
      STEPS_MS,
    );
  },
);

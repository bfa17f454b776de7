import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { FIRST_MIGRATION } from '#platform/data-format.js';
import { createScratchDatabase } from '../modules/database/scratch-database.js';
import { MillraceProcess, withDataDir, withInstallation } from './millrace-process.js';
import { askPostgres } from './support/embedded-postgres.js';

const ONE_SENTENCE =
  /^millrace: The data in \S+ has a format that this Millrace cannot read, so it is left unchanged: [^\n]+\.\n$/;

/** Starts Millrace until it ends. @returns its exit code, its output and the files that it added */
async function startOn(dataDir: string, more: Record<string, string> = {}) {
  const before = await readdir(dataDir, { recursive: true });
  const millrace = MillraceProcess.spawn(dataDir, more);
  const exitCode = await millrace.exitCode();
  const after = await readdir(dataDir, { recursive: true });
  return { exitCode, text: millrace.text, added: after.filter((file) => !before.includes(file)) };
}

const refused = { exitCode: 1, text: expect.stringMatching(ONE_SENTENCE), added: [] };
const PASS_THROUGH = expect.stringContaining('start and stop Millrace 0.4.0 on it first');

describe('a data directory of an earlier release', () => {
  it.each([5, 6])('gets a format that the release with %i refuses', (format) =>
    withInstallation(async (dataDir) => {
      await writeFile(join(dataDir, 'format'), `${format}\n`);
      await (await MillraceProcess.start(dataDir)).end();
      expect(await readFile(join(dataDir, 'format'), 'utf8')).toBe('7\n');
    }),
  );

  it('keeps its format if 0.4.0 has not finished its migrations, so that it still can', () =>
    withInstallation(async (dataDir) => {
      const millrace = await MillraceProcess.start(dataDir);
      await askPostgres(
        dataDir,
        `UPDATE queues.migrations SET timestamp = 4 WHERE timestamp IN (5, 6)`,
      );
      await millrace.end();
      await writeFile(join(dataDir, 'format'), '5\n');
      expect(await startOn(dataDir)).toMatchObject({ exitCode: 1, text: PASS_THROUGH });
      expect(await readFile(join(dataDir, 'format'), 'utf8')).toBe('5\n');
    }));
});

describe('data from before 0.4.0', () => {
  it('is refused in a data directory, with the way to upgrade it', () =>
    withDataDir(async (dataDir) => {
      await writeFile(join(dataDir, 'format'), '4\n');
      expect(await startOn(dataDir)).toEqual({ ...refused, text: PASS_THROUGH });
    }));

  it.each([
    ['all tables of 0.4.0, but not its mark', [3, 1, 11, 80, 90]],
    ['the mark of 0.4.0, but not its last migration', [4, 1, 11, 80]],
  ])('is refused in a schema with %s', (_, [mark, ...numbers]) =>
    withDataDir(async (dataDir) => {
      const database = await createScratchDatabase();
      const timestamps = [mark, ...numbers.map((number) => FIRST_MIGRATION + number)];
      try {
        await database.query(`CREATE SCHEMA catalog;
          CREATE TABLE catalog.migrations AS SELECT unnest('{${timestamps}}'::bigint[]) AS timestamp`);
        const outcome = await startOn(dataDir, { DATABASE_URL: database.url });
        expect(outcome).toEqual({ ...refused, text: PASS_THROUGH });
      } finally {
        await database.drop();
      }
    }),
  );
});

describe('data in another format', () => {
  it.each(['postgres', 'kafka'])('is refused in the folder %s of a data directory', (folder) =>
    withDataDir(async (dataDir) => {
      await mkdir(join(dataDir, folder));
      expect(await startOn(dataDir)).toEqual(refused);
    }),
  );

  it.each([1, 8])('is refused in a data directory that names the format %i', (format) =>
    withDataDir(async (dataDir) => {
      await writeFile(join(dataDir, 'format'), `${format}\n`);
      expect(await startOn(dataDir)).toEqual(refused);
    }),
  );

  it.each([1798228800002, 7])(
    'is refused in the schema of a module that does not run: %i',
    (mark) =>
      withDataDir(async (dataDir) => {
        const database = await createScratchDatabase();
        try {
          await database.query(`CREATE SCHEMA webhooks`);
          await database.query(
            `CREATE TABLE webhooks.migrations AS SELECT ${mark}::bigint AS timestamp`,
          );
          expect(
            await startOn(dataDir, { DATABASE_URL: database.url, MILLRACE_MODULES: 'catalog' }),
          ).toEqual(refused);
          expect(
            await database.query(`SELECT FROM pg_namespace WHERE nspname = 'catalog'`),
          ).toEqual([]);
        } finally {
          await database.drop();
        }
      }),
  );
});

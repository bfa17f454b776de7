import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createScratchDatabase } from '../modules/database/scratch-database.js';
import { MillraceProcess, withDataDir } from './millrace-process.js';

const ONE_SENTENCE =
  /^millrace: The data in \S+ has a format that this Millrace cannot read, so it is left unchanged: [^.\n]+\.\n$/;

/** Starts Millrace until it ends. @returns its exit code, its output and the files that it added */
async function startOn(dataDir: string, more: Record<string, string> = {}) {
  const before = await readdir(dataDir, { recursive: true });
  const millrace = MillraceProcess.spawn(dataDir, more);
  const exitCode = await millrace.exitCode();
  const after = await readdir(dataDir, { recursive: true });
  return { exitCode, text: millrace.text, added: after.filter((file) => !before.includes(file)) };
}

const refused = { exitCode: 1, text: expect.stringMatching(ONE_SENTENCE), added: [] };

describe('data in another format', () => {
  it.each(['postgres', 'kafka'])('is refused in the folder %s of a data directory', (folder) =>
    withDataDir(async (dataDir) => {
      await mkdir(join(dataDir, folder));
      expect(await startOn(dataDir)).toEqual(refused);
    }),
  );

  it('is refused in a data directory that names another format', () =>
    withDataDir(async (dataDir) => {
      await writeFile(join(dataDir, 'format'), '1\n');
      expect(await startOn(dataDir)).toEqual(refused);
    }));

  it('is refused in the schema of a module that does not run', () =>
    withDataDir(async (dataDir) => {
      const database = await createScratchDatabase();
      try {
        await database.query(`CREATE SCHEMA webhooks`);
        await database.query(
          `CREATE TABLE webhooks.migrations AS SELECT 1798228800002 AS timestamp`,
        );
        expect(
          await startOn(dataDir, { DATABASE_URL: database.url, MILLRACE_MODULES: 'catalog' }),
        ).toEqual(refused);
        expect(await database.query(`SELECT FROM pg_namespace WHERE nspname = 'catalog'`)).toEqual(
          [],
        );
      } finally {
        await database.drop();
      }
    }));
});

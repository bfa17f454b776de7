import { freshDatabase, type TestDatabase } from '../../../../test/support/fresh-database.js';
import { startInstallation, type Installation } from '../../../../test/support/installation.js';

export { eventually } from '../../../../test/support/eventually.js';

/**
 * Gives the test an empty Millrace and an empty database, in the variables that the service reads.
 * Only this file depends on Millrace's repository. Your project sets the same variables to a
 * Millrace from `npm start` or Docker, and to its own Postgres.
 */
export function useServers(): void {
  let installation: Installation | undefined;
  let database: TestDatabase | undefined;

  beforeAll(async () => {
    installation = await startInstallation('together');
    database = await freshDatabase();
    process.env['MILLRACE_URL'] = installation.url('GET', '/');
    process.env['MILLRACE_API_KEY'] = installation.adminKey;
    process.env['DATABASE_URL'] = database.url;
  });

  afterAll(() => Promise.all([installation?.stop(), database?.drop()]));
}

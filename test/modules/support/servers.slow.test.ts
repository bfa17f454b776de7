import { chmod, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { startTestPostgres } from '../../support/servers.mjs';

describe('the Postgres of the tests', () => {
  let folder: string;

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'millrace-test-servers-'));
  });
  afterEach(async () => {
    await chmod(folder, 0o700);
    await rm(folder, { recursive: true });
  });

  it('says why it does not start in a folder that its user may not use', async () => {
    // Root may use any folder, but Postgres then runs as another user.
    await chmod(folder, process.getuid?.() === 0 ? 0o700 : 0o500);
    await expect(startTestPostgres({ folder })).rejects.toThrow(/permission denied/i);
    expect(await readdir(folder)).toEqual([]);
  });

  it('says why the server ended at its start', async () => {
    await chmod(folder, 0o755);
    const start = startTestPostgres({ folder, settings: ['port=none'] });
    await expect(start).rejects.toThrow('invalid value for parameter "port"');
    expect(await readdir(folder)).toEqual([]);
  });
});

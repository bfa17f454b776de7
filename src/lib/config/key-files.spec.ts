import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadInstallationKeys } from './key-files.js';
import { StartRefused } from './start-refused.js';

describe("an installation's keys", () => {
  let dataDir: string;

  beforeEach(async () => {
    dataDir = await mkdtemp(join(tmpdir(), 'millrace-keys-'));
  });

  afterEach(() => rm(dataDir, { recursive: true }));

  it('are created at the first start and reused at the second', async () => {
    const first = await loadInstallationKeys(dataDir, {});
    const second = await loadInstallationKeys(dataDir, {});
    expect(first.adminKeyCreated).toBe(true);
    expect(first.adminKey).toMatch(/^mr_[A-Za-z0-9_-]{32}$/);
    expect(first.encryptionKey).toHaveLength(32);
    expect(second).toEqual({ ...first, adminKeyCreated: false, encryptionKeyCreated: false });
  });

  it('have an encryption key on each line, of which the first writes', async () => {
    const [first, second] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
    const lines = `${first.toString('hex')}\r\n${second.toString('base64')}\n`;
    await writeFile(join(dataDir, 'encryption.key'), lines);
    expect(await loadInstallationKeys(dataDir, {})).toMatchObject({
      encryptionKey: first,
      acceptedKeys: [second],
    });
  });

  it('are readable only by their owner', async () => {
    await loadInstallationKeys(dataDir, {});
    for (const name of ['admin.key', 'encryption.key']) {
      expect((await stat(join(dataDir, name))).mode & 0o777).toBe(0o600);
    }
  });

  it('are the same for all processes that start at once, and leave no temporary files', async () => {
    const all = await Promise.all(
      Array.from({ length: 20 }, () => loadInstallationKeys(dataDir, {})),
    );
    expect(new Set(all.map(({ adminKey }) => adminKey)).size).toBe(1);
    expect(new Set(all.map(({ encryptionKey }) => encryptionKey.toString('hex'))).size).toBe(1);
    expect(all.filter(({ adminKeyCreated }) => adminKeyCreated)).toHaveLength(1);
    expect((await readdir(dataDir)).toSorted()).toEqual(['admin.key', 'encryption.key']);
  });

  it('are not stored if the environment sets them', async () => {
    const given = { adminKey: `mr_${'k'.repeat(20)}`, encryptionKey: Buffer.alloc(32, 1) };
    expect(await loadInstallationKeys(dataDir, given)).toEqual({
      ...given,
      adminKeyCreated: false,
      encryptionKeyCreated: false,
    });
    expect(await readdir(dataDir)).toEqual([]);
  });

  it('are never replaced if a file is damaged', async () => {
    const path = join(dataDir, 'encryption.key');
    await writeFile(path, 'half a k');
    await chmod(path, 0o600);
    await expect(loadInstallationKeys(dataDir, {})).rejects.toThrow(StartRefused);
    expect(await readFile(path, 'utf8')).toBe('half a k');
  });
});

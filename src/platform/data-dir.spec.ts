import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dataDirFailure, makeDataDir } from './data-dir.js';

const denied = (where: object): Error =>
  Object.assign(new Error('permission denied'), { code: 'EACCES', ...where });

describe('the data directory', () => {
  it('hides from Git, but only under its default name', async () => {
    const project = await mkdtemp(join(tmpdir(), 'millrace-project-'));
    const warnings: string[] = [];
    try {
      for (const name of ['.', '.millrace', '.millrace'])
        await makeDataDir(join(project, name), { warn: (line) => warnings.push(line) });
      expect(await readdir(project)).toEqual(['.millrace']);
      expect(await readFile(join(project, '.millrace/.gitignore'), 'utf8')).toBe('*\n');
      expect(warnings).toEqual([]);
    } finally {
      await rm(project, { recursive: true });
    }
  });
});

describe('a failure of the start', () => {
  it('names the setting if a file is in the way of the data directory', async () => {
    const dataDir = join(process.execPath, 'data');
    const error = await mkdir(dataDir, { recursive: true }).catch((thrown: unknown) => thrown);
    expect(String(dataDirFailure(error, dataDir))).toMatch(/^StartRefused: .*MILLRACE_DATA_DIR/);
  });

  it.each([{ path: '/srv' }, { path: '/srv/data/admin.key' }, { address: '/srv/data/lock' }])(
    'blames the data directory for %o',
    (where) => {
      expect(String(dataDirFailure(denied(where), '/srv/data'))).toContain('directory /srv/data');
    },
  );

  it.each([{ path: '/srv/data2' }, { address: '10.0.0.1' }, { path: '/srv/data', code: 'EIO' }])(
    'stays as it is for %o',
    (where) => {
      const error = denied(where);
      expect(dataDirFailure(error, '/srv/data')).toBe(error);
    },
  );
});

import { jest } from '@jest/globals';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Gzip } from 'node:zlib';

import { RESTORING } from '../data-format.js';

const fsync = jest.fn<(fd: number, done: fs.NoParamCallback) => void>();
jest.unstable_mockModule('node:fs', () => ({ ...fs, fsync }));
const { backUp } = await import('./back-up.js');
const { restore } = await import('./restore.js');

const FILES = Array.from({ length: 100 }, (_, at) => `postgres/${at}`);
const watch = { signal: new AbortController().signal, onProgress: () => undefined };

let [root, file, target] = ['', '', ''];
let gzipWrites = 0;

beforeAll(async () => {
  root = fs.mkdtempSync(join(tmpdir(), 'millrace-small-files-'));
  const dataDir = join(root, 'data');
  [file, target] = [join(root, 'one.tar.gz'), join(root, 'new')];
  for (const name of ['postgres', 'kafka']) fs.mkdirSync(join(dataDir, name), { recursive: true });
  for (const path of ['format', ...FILES]) fs.writeFileSync(join(dataDir, path), '5\n');
  const write = jest.spyOn(Gzip.prototype, 'write');
  await backUp(file, { dataDir, reserveBytes: 0 }, watch);
  gzipWrites = write.mock.calls.length;
  write.mockRestore();
});
afterEach(() => fs.rmSync(target, { recursive: true, force: true }));
afterAll(() => fs.rmSync(root, { recursive: true }));

describe('many small files', () => {
  it('reach gzip in one chunk', () => {
    expect(gzipWrites).toBe(1);
  });

  it('are synced 17 at once, and all before a restore allows a start', async () => {
    const syncedInTime = new Set<number>();
    const held: (() => void)[] = [];
    let most = 0;
    fsync.mockImplementation((fd, done) => {
      held.push(() => {
        const isRefusing = fs.readFileSync(join(target, 'format'), 'utf8') === RESTORING;
        if (isRefusing) syncedInTime.add(fs.fstatSync(fd).ino);
        done(null);
      });
      most = Math.max(most, held.length);
      // A sync ends only when the restore has to wait for it.
      if (held.length === 17) setImmediate(() => held.shift()!());
      if (fs.existsSync(join(target, 'format.new')))
        setImmediate(() => held.splice(0).forEach((end) => end()));
    });
    await restore(file, target, watch);
    const inodes = [...FILES, 'restored', 'format'].map(
      (path) => fs.statSync(join(target, path)).ino,
    );
    expect([most, syncedInTime]).toEqual([17, new Set(inodes)]);
  });

  it.each([1, FILES.length + 2])('fail a restore if sync %i fails', async (failing) => {
    const error = Object.assign(new Error('The disk has failed.'), { syscall: 'fsync' });
    let count = 0;
    fsync.mockImplementation((_, done) => setImmediate(done, ++count === failing ? error : null));
    await expect(restore(file, target, watch)).rejects.toBe(error);
    expect(fs.existsSync(target)).toBe(false);
  });
});

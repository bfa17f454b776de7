import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DataSource } from 'typeorm';

import { newUid } from '#lib/entities/ids.js';
import { forgetMarkers, MarkerStore } from '#modules/batches/persistence/marker.store.js';
import { CreateBatches1798588800015 } from '#modules/batches/persistence/migrations/1798588800015-create-batches.js';
import {
  DirectoryFolder,
  type Markers,
} from '#modules/batches/pipeline/destinations/directory-folder.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';
import { localFiles } from './support/local-files.js';

const { fileWith, newPath } = localFiles();
const file = fileWith('first');

describe('a directory as destination', () => {
  let database: TestDatabase;
  let dataSource: DataSource;
  let markers: MarkerStore;
  let root: string;
  let uid: string;

  beforeAll(async () => {
    database = await freshDatabase();
    const migrations = [CreateBatches1798588800015];
    dataSource = new DataSource({
      type: 'postgres',
      url: database.url,
      migrations,
      migrationsRun: true,
    });
    markers = new MarkerStore(await dataSource.initialize());
  });
  beforeEach(() => {
    [root, uid] = [newPath(), newUid()];
  });
  afterAll(async () => {
    await dataSource.destroy();
    await database.drop();
  });

  const open = (at = root, store: Markers = markers) =>
    new DirectoryFolder(store, at, { uid, id: 'o' }, 'file:lake');
  const path = (name = '') => join(root, 'lake/o', name);
  const own = async () => (await readdir(path('_millrace'))).toSorted();
  const marker = expect.stringMatching(/^marker-/);
  const failsWith = (code: string, work: Promise<unknown>) =>
    expect(work).rejects.toMatchObject({ code: `FILES.${code}` });

  it('keeps one whole file of all that processes write under a name', async () => {
    const name = 'date=1/hour=2/a';
    const sizes = await Promise.all(
      [1, 2, 3, 4].map((each) => open().write(name, fileWith(`${each}`.repeat(each * 100_000)))),
    );
    sizes.push(await open().write(name, file));
    const text = await readFile(fileURLToPath(open().urlOf(name)), 'utf8');
    expect(text).toBe(text[0]!.repeat(Number(text[0]) * 100_000));
    expect(new Set(sizes)).toEqual(new Set([text.length]));
    expect(await own()).toEqual([marker]);
  });

  it('leaves nothing of a failed write', async () => {
    await failsWith('DIRECTORY_UNWRITABLE', open().write('a', { ...file, bytes: 6 }));
    await failsWith('DIRECTORY_UNWRITABLE', open().write('a', { ...file, path: newPath() }));
    await expect(open().write('a', file, AbortSignal.abort())).rejects.toThrow('aborted');
    expect([await readdir(path()), await own()]).toEqual([['_millrace'], [marker]]);
  });

  it("removes the leftovers of crashes, but not another writer's temporary file", async () => {
    await open().probe();
    const ofName = `.${createHash('sha256').update('a').digest('hex').slice(0, 32)}-1.tmp`;
    await writeFile(path('_millrace/.old.tmp'), '');
    for (const name of await own()) await utimes(path(`_millrace/${name}`), 0, 0);
    for (const name of [ofName, '.busy.tmp']) await writeFile(path(`_millrace/${name}`), '');
    await open().write('a', file);
    expect(await own()).toEqual(['.busy.tmp', marker, 'probe']);
  });

  it('lets only one process write if each has its own disk', async () => {
    const atOnce: Markers = { find: async () => undefined, record: markers.record.bind(markers) };
    await open(root, atOnce).probe();
    await failsWith('MARKER_MISSING', open(newPath(), atOnce).write('a', file));
    const later = newPath();
    await failsWith('MARKER_MISSING', open(later).probe());
    await expect(readdir(later)).rejects.toMatchObject({ code: 'ENOENT' });
    await forgetMarkers(dataSource.manager, uid);
    expect(await open(later).write('a', file)).toBe(5);
  });

  it('stops when the marker disappears, and resumes when it is back', async () => {
    const destination = open();
    await destination.write('a', null);
    const markerPath = path(`_millrace/${(await own())[0]}`);
    await rm(markerPath);
    await failsWith('MARKER_MISSING', destination.write('day/b', file));
    expect((await readdir(path())).toSorted()).toEqual(['_millrace', 'a']);
    await writeFile(markerPath, '');
    expect(await destination.write('day/b', file)).toBe(5);
  });

  it('survives a crash between the marker and its record', async () => {
    const dying = { find: async () => undefined, record: () => Promise.reject(new Error('died')) };
    await expect(open(root, dying).probe()).rejects.toThrow('died');
    expect(await open().write('a', file)).toBe(5);
  });

  it.each(['..', '.', '_millrace', 'day'])('follows no symbolic link at %s', async (name) => {
    await open().write('day/a', file);
    const outside = newPath();
    await rename(path(name), outside);
    await symlink(outside, path(name));
    const before = await readdir(outside, { recursive: true });
    await failsWith('PATH_OUTSIDE_ROOT', open().write('day/hour/b', file));
    uid = newUid();
    await failsWith('PATH_OUTSIDE_ROOT', open().write('day/hour/b', file));
    expect(await readdir(outside, { recursive: true })).toEqual(before);
  });

  it('accepts a root that is a link, but does not count a link as a written file', async () => {
    const real = newPath();
    await mkdir(real);
    await symlink(real, root);
    await open().probe();
    await symlink(file.path, path('a'));
    await expect(open().write('a', file)).rejects.toThrow('is not a file');
  });

  it('names the missing setting in a process without a root', async () => {
    const destination = new DirectoryFolder(markers, undefined, { uid, id: 'o' }, 'file:lake');
    await expect(destination.probe()).rejects.toThrow('needs MILLRACE_FILES_DIR');
  });
});

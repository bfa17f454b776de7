import { linkSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ignoreMissing } from '../ignore-missing.js';

/** The folder of the data directory that has the snapshots. */
export const SNAPSHOTS = 'snapshots';
/** The file of the data directory that has the port for snapshots. */
export const PORT_FILE = 'snapshot.port';

const NO_DATA = [SNAPSHOTS, PORT_FILE, 'broker.lock'];
/** A mounted disk has this folder, and only root may read it. */
const LOST_AND_FOUND = 'lost+found';
/** Recovery would remove these files, and their writers change them in place. */
const UNFINISHED = /\.(?:tmp|cleaned)$/;

/** A file of the data directory at the moment of a snapshot. Paths are relative to that directory. */
export interface SnapshotFile {
  readonly path: string;
  /** A hard link to it, which outlives its removal or replacement. */
  readonly link: string;
  /** Later appends also reach the link, so only this many bytes belong to the snapshot. */
  readonly sizeBytes: number;
}

/** Other threads may replace or remove a file meanwhile. A replaced one is there at the second try. */
function unlessGone<T>(work: () => T): T | undefined {
  for (let tries = 0; tries < 2; tries += 1) {
    try {
      return work();
    } catch (error) {
      ignoreMissing(error);
    }
  }
  return undefined;
}

function* filesBelow(dataDir: string, folder: string): Generator<string> {
  const list = () => readdirSync(join(dataDir, folder), { withFileTypes: true });
  for (const entry of unlessGone(list) ?? []) {
    if (entry.name === LOST_AND_FOUND) continue;
    const path = join(folder, entry.name);
    if (NO_DATA.some((name) => path.startsWith(name)) || UNFINISHED.test(path)) continue;
    const found = entry.isSymbolicLink() ? statSync(join(dataDir, path)) : entry;
    if (found.isDirectory()) yield* filesBelow(dataDir, path);
    else if (found.isFile()) yield path;
  }
}

/**
 * Links every file of a running broker into a new folder. It is synchronous, so it sees what a
 * `kill -9` would leave, and recovery accepts that. The broker only appends to its files, replaces
 * them or removes them, so retention and compaction cannot change the snapshot.
 * @throws what the file system throws; the caller removes the folder
 */
export function takeSnapshot(dataDir: string, folder: string): readonly SnapshotFile[] {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const files: SnapshotFile[] = [];
  const links = relative(dataDir, folder);
  for (const path of filesBelow(dataDir, '')) {
    const link = join(links, String(files.length));
    unlessGone(() => {
      linkSync(join(dataDir, path), join(dataDir, link));
      files.push({ path, link, sizeBytes: statSync(join(dataDir, link)).size });
    });
  }
  // Otherwise, files that could not be linked would count as removed ones.
  statSync(folder);
  return files;
}

/**
 * The data folder of a Millrace that has started once, kept for each build. It is one file, so a
 * rename publishes all of it, and no cleaner of temporary files can remove a part
 * (docs/design/tests.md#the-test-kit).
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';

/** A folder, or a file without the zeros at its end. */
interface Entry {
  readonly path: string;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly content?: Buffer;
}

/** The content of a data folder. */
export interface PreparedData {
  /** Names the encryption key that it ran with. The key itself is kept nowhere. */
  readonly fingerprint: string;
  readonly entries: readonly Entry[];
}

const USER = process.getuid?.();
const HOME = join(tmpdir(), `millrace-testing-${USER ?? 'user'}`);
const KEPT_BUILDS = 4;
/** A folder of this age was left by a power failure, or by a kill of its supervisor. */
const ABANDONED_MS = 3 * 86_400_000;
const NOT_KEPT = /^(logs|postgres-programs)\b/;
const ZEROS = Buffer.alloc(8_192);

/** Removes a file or a folder, in which a dying server may still write. */
export const remove = (path: string): void =>
  fs.rmSync(path, { recursive: true, force: true, maxRetries: 10 });

/** Makes an empty data folder. @throws if other users could read or plant prepared data */
export function makeFolder(): string {
  fs.mkdirSync(HOME, { recursive: true, mode: 0o700 });
  const { uid, mode } = fs.lstatSync(HOME);
  if (USER !== undefined && (uid !== USER || mode & 0o077))
    throw new Error(`${HOME} is not private to this user. Remove it, or set TMPDIR.`);
  const found = fs.readdirSync(HOME).map((name) => {
    const stats = fs.statSync(join(HOME, name), { throwIfNoEntry: false });
    return { name, age: stats ? Date.now() - stats.mtimeMs : 0 };
  });
  let builds = 0;
  for (const { name, age } of found.sort((one, other) => one.age - other.age))
    if (name.startsWith('run-') ? age > ABANDONED_MS : ++builds > KEPT_BUILDS)
      remove(join(HOME, name));
  return fs.mkdtempSync(join(HOME, 'run-'));
}

/** The path of the prepared data for these programs, on this Node. */
export function fileFor(programs: readonly string[]): string {
  const hash = createHash('sha1').update(`${process.version} ${process.arch}`);
  for (const path of programs) hash.update(fs.readFileSync(path));
  return join(HOME, `prepared-${hash.digest('hex')}`);
}

/** Undefined: the file is missing or damaged. For both, the remedy is to prepare it. */
export function load(file: string): PreparedData | undefined {
  try {
    return deserialize(fs.readFileSync(file)) as PreparedData;
  } catch {
    return undefined;
  }
}

function entryOf(folder: string, path: string): Entry {
  const stats = fs.statSync(join(folder, path));
  let content = stats.isFile() ? fs.readFileSync(join(folder, path)) : undefined;
  while (content && ZEROS.equals(content.subarray(-ZEROS.length)))
    content = content.subarray(0, -ZEROS.length);
  return { path, uid: stats.uid, gid: stats.gid, size: stats.size, content };
}

/** Keeps the folder of a stopped Millrace. Of several processes that do so, the last one wins. */
export function save(file: string, folder: string, fingerprint: string): void {
  const paths = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  const entries = paths.filter((path) => !NOT_KEPT.test(path)).map((path) => entryOf(folder, path));
  const draft = join(folder, 'draft');
  fs.writeFileSync(draft, serialize({ fingerprint, entries }), { mode: 0o600, flush: true });
  fs.renameSync(draft, file);
}

/** Writes entries into a data folder. */
export function unpack(entries: readonly Entry[], folder: string): void {
  for (const { path, uid, gid, size, content } of entries) {
    const target = join(folder, path);
    if (content) fs.writeFileSync(target, content, { mode: 0o600 });
    else fs.mkdirSync(target, { mode: 0o700 });
    if (content && content.length < size) fs.truncateSync(target, size);
    // Under root, Postgres runs as another user.
    if (USER === 0 && uid !== 0) fs.chownSync(target, uid, gid);
  }
}

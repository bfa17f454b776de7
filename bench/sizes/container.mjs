/**
 * Shows a Millrace the files of a cgroup with a memory limit, in a mount namespace of its own. Node
 * and Millrace read them as in a container. Nothing enforces the limit, so an excess can be measured.
 */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const MIB = 1024 ** 2;

export class Container {
  #root = mkdtempSync(join(tmpdir(), 'millrace-cgroup-'));

  constructor(megabytes) {
    const groups = readFileSync('/proc/self/cgroup', 'utf8');
    const inVersion1 = /^\d+:memory:(.*)/m.exec(groups)?.[1];
    const own = inVersion1 ? join('memory', inVersion1) : /^0::(.*)/m.exec(groups)[1];
    this.folder = join(this.#root, own);
    this.bytes = megabytes * MIB;
    mkdirSync(this.folder, { recursive: true });
    const limits = inVersion1 ? ['limit_in_bytes', 'soft_limit_in_bytes'] : ['max', 'high'];
    for (const name of limits)
      writeFileSync(join(this.folder, `memory.${name}`), `${this.bytes}\n`);
    this.report(0);
  }

  /** The command that runs its further arguments inside. It keeps the process id. */
  get launcher() {
    const user = process.getuid() === 0 ? [] : ['--map-current-user', '--keep-caps'];
    const script = 'mount --bind "$0" /sys/fs/cgroup && exec "$@"';
    return ['unshare', '--mount', ...user, 'sh', '-c', script, this.#root];
  }

  /** Sets the memory in use, without the page cache. */
  report(megabytes) {
    const used = Math.round(megabytes * MIB);
    const path = join(this.folder, 'memory.stat');
    const stat = `anon ${used}\ntotal_rss ${used}\nhierarchical_memory_limit ${this.bytes}\n`;
    writeFileSync(`${path}.new`, stat);
    renameSync(`${path}.new`, path);
  }

  remove() {
    rmSync(this.#root, { recursive: true });
  }
}
